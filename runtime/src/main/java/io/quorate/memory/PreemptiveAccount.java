package io.quorate.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Grants the memory of a pool to work that needs it in several steps. When the pool is full, older
 * work preempts the newest. Otherwise all could hold a part, and none become complete. Thread-safe;
 * never blocks.
 *
 * @hidden
 */
@Internal
public final class PreemptiveAccount {
  /** Holds memory of one account, whose lock guards its fields. */
  public abstract static class Holder {
    private final long rank;
    private long sequence;
    private long bytes;

    /** @param rank lower for older work; 0: the holder neither preempts nor is preempted */
    protected Holder(long rank) {
      this.rank = rank;
    }

    public final long rank() {
      return rank;
    }

    /** Called on the thread of another reservation, after all its memory was released. */
    protected abstract void onPreempted();
  }

  private final MemoryPool pool;

  @GuardedBy("this")
  private final NavigableSet<Holder> holders =
      new TreeSet<>(Comparator.<Holder>comparingLong(holder -> holder.rank)
          .thenComparingLong(holder -> holder.sequence));

  @GuardedBy("this")
  private long lastSequence;

  /** @param pool no reservation may wait for it */
  public PreemptiveAccount(MemoryPool pool) {
    this.pool = pool;
  }

  /** Adds to a holder's memory. Returns false if there is too little without newer holders, too. */
  public boolean tryReserve(Holder holder, long bytes) {
    List<Holder> preempted = new ArrayList<>();
    boolean granted = take(holder, bytes, preempted);
    if (!granted || !preempted.isEmpty()) {
      pool.refused();
    }
    preempted.forEach(Holder::onPreempted);
    return granted;
  }

  private synchronized boolean take(Holder holder, long bytes, List<Holder> preempted) {
    while (!pool.tryTake(bytes, /* passes= */ false)) {
      if (holder.rank == 0
          || holder.bytes + bytes > pool.limit()
          || holders.isEmpty()
          || holders.last().rank <= holder.rank) {
        return false;
      }
      preempted.add(holders.last());
      release(holders.last());
    }
    if (holder.rank != 0 && holder.sequence == 0) {
      holder.sequence = ++lastSequence;
      holders.add(holder);
    }
    holder.bytes += bytes;
    return true;
  }

  /** Releases all memory of a holder. Idempotent. */
  public synchronized void release(Holder holder) {
    holders.remove(holder);
    pool.release(holder.bytes);
    holder.sequence = 0;
    holder.bytes = 0;
  }
}
