package io.quorate.raft.host.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** Notifies waiters when an index is applied. One per group. Thread-safe. */
public final class AppliedWait {
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final TreeMap<Long, List<Consumer<Boolean>>> waiting = new TreeMap<>();

  private volatile boolean empty = true;
  private volatile long applied;

  @GuardedBy("lock")
  private boolean ended;

  public long applied() {
    return applied;
  }

  /**
   * Calls the waiter with true when the index is applied, immediately if it already is. Calls it
   * with false if the group ends first.
   */
  public void await(long index, Consumer<Boolean> waiter) {
    boolean now;
    lock.lock();
    try {
      now = ended || applied >= index;
      if (!now) {
        waiting.computeIfAbsent(index, at -> new ArrayList<>(2)).add(waiter);
        empty = false;
        // {@code applied} changes without the lock, so a concurrent advance() may have missed this
        // waiter. Check again.
        now = applied >= index && remove(index, waiter);
      }
    } finally {
      lock.unlock();
    }
    if (now) {
      waiter.accept(applied >= index);
    }
  }

  /** Called only by the apply stage. */
  public void advance(long index) {
    if (index <= applied) {
      return;
    }
    applied = index;
    if (!empty) {
      release(index).forEach(waiter -> waiter.accept(true));
    }
  }

  /** Ends all waits, since no more entries will be applied. */
  public void end() {
    lock.lock();
    try {
      ended = true;
    } finally {
      lock.unlock();
    }
    release(Long.MAX_VALUE).forEach(waiter -> waiter.accept(false));
  }

  private List<Consumer<Boolean>> release(long index) {
    List<Consumer<Boolean>> released = new ArrayList<>();
    lock.lock();
    try {
      var due = waiting.headMap(index, true);
      due.values().forEach(released::addAll);
      due.clear();
      empty = waiting.isEmpty();
    } finally {
      lock.unlock();
    }
    return released;
  }

  @GuardedBy("lock")
  private boolean remove(long index, Consumer<Boolean> waiter) {
    List<Consumer<Boolean>> at = waiting.get(index);
    if (at == null || !at.remove(waiter)) {
      return false;
    }
    if (at.isEmpty()) {
      waiting.remove(index);
      empty = waiting.isEmpty();
    }
    return true;
  }
}
