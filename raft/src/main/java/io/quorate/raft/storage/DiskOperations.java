package io.quorate.raft.storage;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * The disk operations of a database that are in progress. Their time is added by a watchdog, so an
 * operation reads no clock. Thread-safe.
 */
final class DiskOperations {
  private final Set<Operation> running = ConcurrentHashMap.newKeySet();
  private final DiskSaturation saturation = new DiskSaturation();
  private volatile LongConsumer syncListener = nanos -> {};

  /** An operation in progress. Closing it reports its end. */
  final class Operation implements AutoCloseable {
    /** Factor by which it may take longer than a write. */
    private final int slack;

    /** Confined to the watchdog. */
    private long waitedNanos;

    private Operation(int slack) {
      this.slack = slack;
      running.add(this);
    }

    @Override
    public void close() {
      running.remove(this);
    }
  }

  /** Begins a read, a write or a sync. */
  Operation begin() {
    return new Operation(1);
  }

  /** Begins a flush. It writes whole memtables, so it may take twice as long. */
  Operation beginFlush() {
    return new Operation(2);
  }

  /**
   * Adds time to all operations in progress. Only one thread at a time may call it.
   *
   * @return the longest wait of an operation, with half the time of a flush; 0 if there is none
   */
  long advance(long nanos) {
    long longest = 0;
    for (Operation operation : running) {
      operation.waitedNanos += nanos;
      longest = Math.max(longest, operation.waitedNanos / operation.slack);
    }
    return longest;
  }

  /** Sets the receiver of the durations of group commits. */
  void setSyncListener(LongConsumer listener) {
    syncListener = listener;
  }

  void onSynced(long nanos) {
    saturation.onSynced(nanos, System.nanoTime());
    syncListener.accept(nanos);
  }

  DiskSaturation saturation() {
    return saturation;
  }
}
