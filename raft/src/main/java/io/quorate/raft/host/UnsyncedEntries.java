package io.quorate.raft.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.memory.MemoryPool;
import io.quorate.raft.LogEntry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Counts the entries that one replica has applied, and that still wait in memory for its disk.
 * Followers can commit without their leader, so its slow disk would fall ever further behind. A
 * follower needs no such limit, since its leader waits for its responses. Thread-safe.
 */
final class UnsyncedEntries {
  /** The sums over all replicas of a store. */
  static final class Totals {
    private final MemoryPool memory;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicInteger replicas = new AtomicInteger();

    /** @param memory also counts the entries that are not applied yet */
    Totals(MemoryPool memory) {
      this.memory = memory;
    }
  }

  private record Entry(long index, int bytes) {}

  private final Totals totals;
  private final LongSupplier syncedIndex;

  @GuardedBy("this")
  private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private boolean ended;

  /** @param syncedIndex returns the end of the log on disk, without blocking */
  UnsyncedEntries(Totals totals, LongSupplier syncedIndex) {
    this.totals = totals;
    this.syncedIndex = syncedIndex;
  }

  /** Takes over the memory of applied entries, before their earlier reservation ends. */
  synchronized void onApplied(List<LogEntry> applied) {
    long synced = syncedIndex.getAsLong();
    for (LogEntry entry : applied) {
      if (entry.index() > synced && !ended) {
        int length = entry.data().length();
        entries.add(new Entry(entry.index(), length));
        totals.memory.add(length);
        count(length);
      }
    }
  }

  /** Called after each append to the log on disk. */
  synchronized void onSynced() {
    releaseUpTo(syncedIndex.getAsLong());
  }

  /** Called when the replica has stopped. */
  synchronized void end() {
    ended = true;
    releaseUpTo(Long.MAX_VALUE);
  }

  /**
   * Returns whether further proposals should wait. Half of the memory is left for replicas that are
   * less far behind than the average.
   */
  synchronized boolean isFull() {
    long total = totals.bytes.get();
    return total >= totals.memory.limit() / 2 && bytes * totals.replicas.get() >= total;
  }

  @GuardedBy("this")
  private void releaseUpTo(long index) {
    while (!entries.isEmpty() && entries.element().index() <= index) {
      int length = entries.remove().bytes();
      totals.memory.release(length);
      count(-length);
    }
  }

  @GuardedBy("this")
  private void count(int difference) {
    totals.replicas.addAndGet(Long.signum(bytes + difference) - Long.signum(bytes));
    totals.bytes.addAndGet(difference);
    bytes += difference;
  }
}
