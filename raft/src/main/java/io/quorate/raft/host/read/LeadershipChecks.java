package io.quorate.raft.host.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.raft.mailbox.BatchEnd;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Starts the ReadIndex rounds of a store's groups together: one check of leadership is in progress
 * at a time, and all reads that arrive meanwhile, of any group, share the next one. Owned by the
 * host. Thread-safe.
 */
/*
 * Without it each group would start a round as soon as it had a read. The rounds of many groups then drift apart, and each message
 * and each wake-up serves few reads, which keeps them apart. Here groups meet at every check, whatever the load was before.
 *
 * A group that no majority answers must not hold up the others: after some time its round is not waited for, nor are its next ones
 * until one is confirmed.
 */
public final class LeadershipChecks {
  /** Checks take less than a millisecond. */
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The reads of one group. */
  interface Rounds {
    /**
     * Starts a round for the reads that wait. Returns whether it did; the group then reports the
     * round's end, perhaps at once.
     */
    boolean start();
  }

  private final ReentrantLock lock = new ReentrantLock();
  private final Runnable start = this::start;

  @GuardedBy("lock")
  private Set<Rounds> waiting = new LinkedHashSet<>();
  /** Groups whose rounds the current check waits for. */
  @GuardedBy("lock")
  private final Set<Rounds> open = new HashSet<>();

  @GuardedBy("lock")
  private final Set<Rounds> slow = new HashSet<>();

  @GuardedBy("lock")
  private long startedNanos;

  /** The group has reads that wait for a round. */
  void request(Rounds group) {
    boolean idle;
    lock.lock();
    try {
      waiting.add(group);
      idle = open.isEmpty();
    } finally {
      lock.unlock();
    }
    if (idle) {
      // The batch at hand may bring reads of other groups.
      BatchEnd.run(start);
    }
  }

  /** The group's round ended. */
  void ended(Rounds group, boolean confirmed) {
    lock.lock();
    try {
      if (confirmed) {
        slow.remove(group);
      }
      if (!open.remove(group) || !open.isEmpty()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    BatchEnd.run(start);
  }

  /** The group serves no more. */
  void forget(Rounds group) {
    lock.lock();
    try {
      waiting.remove(group);
      slow.remove(group);
    } finally {
      lock.unlock();
    }
    ended(group, false);
  }

  /** Stops waiting for rounds that take long; called now and then. */
  public void expire(long nowNanos) {
    lock.lock();
    try {
      if (open.isEmpty() || nowNanos - startedNanos < LATE_NANOS) {
        return;
      }
      slow.addAll(open);
      open.clear();
    } finally {
      lock.unlock();
    }
    start();
  }

  private void start() {
    Set<Rounds> groups;
    lock.lock();
    try {
      if (!open.isEmpty() || waiting.isEmpty()) {
        return;
      }
      groups = waiting;
      waiting = new LinkedHashSet<>();
      for (Rounds group : groups) {
        if (!slow.contains(group)) {
          open.add(group);
        }
      }
      startedNanos = System.nanoTime();
    } finally {
      lock.unlock();
    }
    // One message to each store for all of them.
    BatchEnd.after(() -> {
      for (Rounds group : groups) {
        if (!group.start()) {
          ended(group, false);
        }
      }
    });
  }
}
