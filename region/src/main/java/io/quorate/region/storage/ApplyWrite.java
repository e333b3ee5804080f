package io.quorate.region.storage;

import io.quorate.raft.storage.SharedWrite;
import io.quorate.raft.storage.WriteBatchEncoder;
import java.util.function.Consumer;

/**
 * Writes the effects of applied entries, alone or together with other regions. The replica keeps the ownership of its
 * range from before the write until its state in memory is updated. Not thread-safe.
 */
final class ApplyWrite implements SharedWrite {
  private final RegionStore region;
  private final WriteBatchEncoder records;
  private final Consumer<WriteBatchEncoder> addLast;
  private final Runnable updateMemory;

  /** @param addLast adds records when the write begins */
  ApplyWrite(
      RegionStore region,
      WriteBatchEncoder records,
      Consumer<WriteBatchEncoder> addLast,
      Runnable updateMemory) {
    this.addLast = addLast;
    this.region = region;
    this.records = records;
    this.updateMemory = updateMemory;
  }

  /**
   * Makes a write of its own, unless the replica was merged or destroyed.
   *
   * @param write writes the records; runs under the lock of the ownership
   */
  void writeAlone(Consumer<WriteBatchEncoder> write) {
    if (!begin(region.ownership().acquire())) {
      return;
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
  public boolean tryBegin() {
    return begin(region.ownership().tryAcquire());
  }

  private boolean begin(boolean owned) {
    if (owned) {
      addLast.accept(records);
      region.sequence().begin();
    }
    return owned;
  }

  @Override
  public void end(boolean written) {
    try {
      if (written) {
        updateMemory.run();
      }
      region.sequence().end();
    } finally {
      region.ownership().release();
    }
  }
}
