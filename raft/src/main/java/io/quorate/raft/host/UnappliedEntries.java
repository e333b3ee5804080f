package io.quorate.raft.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.memory.MemoryPool;
import java.util.ArrayDeque;

/**
 * Counts the entries that one follower has received and not applied yet, against a limit for all
 * groups of the store. Thread-safe.
 */
final class UnappliedEntries {
  private record Batch(long last, int bytes) {}

  private final MemoryPool store;

  // Guarded by this.
  @GuardedBy("this")
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean ended;

  /** @param store counts the entries of all groups */
  UnappliedEntries(MemoryPool store) {
    this.store = store;
  }

  /**
   * Reserves memory for entries that have arrived.
   *
   * @param applying whether the replica has committed entries to apply. Only then may the entries
   *     be refused: memory becomes free without further messages. Otherwise the replica may need
   *     just these entries to go on.
   */
  boolean tryReserve(int bytes, boolean applying) {
    if (applying) {
      return store.tryReserve(bytes);
    }
    store.add(bytes);
    return true;
  }

  /** Returns a reservation: the entries did not get into the log. */
  void refused(int bytes) {
    store.release(bytes);
  }

  /**
   * The entries, for which memory is reserved, are in the log, instead of all that it had from the
   * first index on.
   */
  synchronized void appended(long first, long last, int bytes) {
    for (Batch newest = batches.peekLast();
        newest != null && newest.last() >= first;
        newest = batches.peekLast()) {
      batches.removeLast();
      store.release(newest.bytes());
    }
    if (ended) {
      store.release(bytes);
    } else {
      batches.add(new Batch(last, bytes));
    }
  }

  /** All entries up to the index are applied, or replaced by a snapshot. */
  synchronized void applied(long index) {
    for (Batch oldest = batches.peek();
        oldest != null && oldest.last() <= index;
        oldest = batches.peek()) {
      batches.remove();
      store.release(oldest.bytes());
    }
  }

  /** The replica has stopped. */
  synchronized void end() {
    ended = true;
    applied(Long.MAX_VALUE);
  }
}
