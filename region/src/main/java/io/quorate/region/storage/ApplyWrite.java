package io.quorate.region.storage;

import io.quorate.raft.storage.SharedWrite;
import io.quorate.raft.storage.WriteBatchEncoder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Writes the effects of applied entries, alone or together with other regions. The replica keeps
 * the ownership of its range from before the write until its state in memory is updated. Not
 * thread-safe.
 */
final class ApplyWrite implements SharedWrite {
  private final RegionStore region;
  private final WriteBatchEncoder records;
  private final BooleanSupplier valid;
  private final Runnable updateMemory;
  private final long resultBytes;

  /**
   * @param valid returns whether the records may still be written; called under the lock of the
   *     ownership
   * @param resultBytes size of the results that wait for the write
   */
  ApplyWrite(
      RegionStore region,
      WriteBatchEncoder records,
      BooleanSupplier valid,
      Runnable updateMemory,
      long resultBytes) {
    this.resultBytes = resultBytes;
    this.valid = valid;
    this.region = region;
    this.records = records;
    this.updateMemory = updateMemory;
  }

  /**
   * Makes a write of its own. The caller has held the ownership since before it created the
   * records.
   *
   * @param write writes the records
   */
  void writeAlone(Consumer<WriteBatchEncoder> write) {
    if (!tryBegin()) {
      throw new IllegalStateException("the write of " + region.descriptor() + " cannot begin");
    }
    boolean written = false;
    try {
      write.accept(records);
      written = true;
    } finally {
      end(written);
    }
  }

  @Override
  public WriteBatchEncoder records() {
    return records;
  }

  @Override
  public int bytes() {
    return (int) Math.min(Integer.MAX_VALUE, records.length() + resultBytes);
  }

  @Override
  public boolean tryBegin() {
    if (!region.guard().ownership().tryAcquire()) {
      return false;
    }
    if (!valid.getAsBoolean()) {
      region.guard().ownership().release();
      return false;
    }
    region.guard().sequence().begin();
    return true;
  }

  @Override
  public void end(boolean written) {
    try {
      if (written) {
        updateMemory.run();
      }
      region.guard().sequence().end();
    } finally {
      region.guard().ownership().release();
    }
  }
}
