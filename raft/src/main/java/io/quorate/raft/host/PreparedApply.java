package io.quorate.raft.host;

import io.quorate.raft.LogEntry;
import io.quorate.raft.mailbox.StageLoop;
import io.quorate.raft.storage.WriteBatchEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * Evaluated entries of one group that share a database write with those of other groups. Not
 * thread-safe.
 */
final class PreparedApply<R> implements StageLoop.Write {
  private final BatchingStateMachine.Prepared<R> prepared;
  private final long lastIndex;
  private final long startNanos;
  private boolean written;

  /** Failure of the state machine after the write. It must stop only this group. */
  private @Nullable Throwable failure;

  PreparedApply(BatchingStateMachine.Prepared<R> prepared, long lastIndex, long startNanos) {
    this.prepared = prepared;
    this.lastIndex = lastIndex;
    this.startNanos = startNanos;
  }

  /** Writes the records of all groups that can begin now, as one batch. */
  static void writeAll(List<PreparedApply<?>> applies, Consumer<WriteBatch> database) {
    List<PreparedApply<?>> begun = new ArrayList<>(applies.size());
    List<WriteBatchEncoder> records = new ArrayList<>(applies.size());
    boolean success = false;
    try {
      for (PreparedApply<?> apply : applies) {
        if (apply.prepared.write().tryBegin()) {
          begun.add(apply);
          records.add(apply.prepared.write().records());
        }
      }
      try (WriteBatch batch = new WriteBatch(WriteBatchEncoder.toBatch(records))) {
        database.accept(batch);
      }
      success = true;
    } finally {
      for (PreparedApply<?> apply : begun) {
        apply.end(success);
      }
    }
  }

  private void end(boolean success) {
    written = success;
    try {
      prepared.write().end(success);
    } catch (RuntimeException | Error e) {
      failure = e;
    }
  }

  /** Returns the results after the write, for the entries that jraft delivers. */
  List<R> finish(List<LogEntry> entries) {
    if (failure != null) {
      throw new IllegalStateException(
          "the state machine failed after its write: " + failure, failure);
    }
    if (entries.get(entries.size() - 1).index() != lastIndex) {
      throw new IllegalStateException("the written entries end at index " + lastIndex);
    }
    return prepared.finish().get();
  }

  long startNanos() {
    return startNanos;
  }

  @Override
  public int bytes() {
    return prepared.write().bytes();
  }

  @Override
  public boolean isWritten() {
    return written;
  }
}
