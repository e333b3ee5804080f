package io.quorate.raft.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.raft.Membership;
import io.quorate.raft.jraft.JraftThreads;
import io.quorate.raft.sleep.OwnPauses;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.sleep.WakeOrder;
import io.quorate.raft.sleep.WakeReason;
import io.quorate.raft.transport.RaftTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends the store heartbeats of a host, and checks which of its replicas must sleep, wake, or
 * replace a silent leader. Thread-safe.
 */
final class SleepScanner {
  /**
   * Sleeping replicas are checked in every scan of this many, and as soon as the epoch of a store
   * has changed.
   */
  private static final int FULL_SCAN_EVERY = 5;

  /**
   * With more replicas awake, their heartbeats take a notable share of a core. Writes that are
   * spread over many regions would otherwise overload the store until its leaders are lost.
   */
  private static final int CROWDED = 128;

  private final long self;
  private final long electionMillis;
  private final Map<Long, Group> groups;
  private final StoreLiveness liveness;
  private final OwnPauses pauses;
  private final ReentrantLock scanning = new ReentrantLock();

  /**
   * Replicas that woke after their start, and when. They leave when they have a leader, or after a
   * failed election.
   */
  @GuardedBy("scanning")
  private final Map<Group, Long> firstElections = new HashMap<>();

  /** The epochs of the partners at the last scan. */
  @GuardedBy("scanning")
  private Map<Long, Long> epochs = Map.of();

  @GuardedBy("scanning")
  private int scansUntilFull;

  /** Replicas that were awake at the last scan. */
  @GuardedBy("scanning")
  private int awake;

  /** The other stores with a member of one of this host's groups. */
  private volatile Set<Long> partners = Set.of();

  /**
   * The further stores that lead an empty replica, which knows no members. Without store
   * heartbeats, a leader that fell asleep during a gap would not notice its end.
   */
  private volatile Set<Long> leadersOfEmpty = Set.of();

  SleepScanner(
      RaftConfig config, Map<Long, Group> groups, StoreLiveness liveness, OwnPauses pauses) {
    this.pauses = pauses;
    this.liveness = liveness;
    this.self = config.storeId();
    this.electionMillis =
        config.electionTimeout().plus(config.maxElectionDelay()).toMillis();
    this.groups = groups;
  }

  /**
   * Called once per heartbeat interval on the timer's thread. Does not wait for the scan, which
   * takes locks of jraft.
   */
  void tick(RaftTransport transport) {
    pauses.onTick(GroupSleep.now());
    partners.forEach(transport::sendStoreHeartbeat);
    leadersOfEmpty.forEach(transport::sendStoreHeartbeat);
    scanSoon();
  }

  Set<Long> partners() {
    return partners;
  }

  void scanSoon() {
    JraftThreads.callbacks().execute(() -> {
      if (scanning.tryLock()) {
        try {
          scan(GroupSleep.now());
        } finally {
          scanning.unlock();
        }
      }
    });
  }

  @GuardedBy("scanning")
  private void scan(long now) {
    List<WakeOrder.Due<Group>> due = new ArrayList<>();
    boolean full = isFullScanDue(now);
    Set<Long> stores = new HashSet<>(full ? Set.of() : partners);
    Set<Long> leaders = new HashSet<>();
    boolean crowded = awake > CROWDED;
    awake = 0;
    for (Group group : groups.values()) {
      boolean asleep = group.sleep().state().isAsleep();
      awake += asleep ? 0 : 1;
      if (group.ready() && (full || !asleep)) {
        Membership members = group.membership();
        members.voters().forEach(member -> stores.add(member.store()));
        members.learners().forEach(member -> stores.add(member.store()));
        if (!group.hasBase()) {
          group.leadership().lastFollowed().ifPresent(leader -> leaders.add(leader.store()));
        }
        group
            .sleep()
            .check(crowded, now)
            .ifPresent(reason -> due.add(new WakeOrder.Due<>(group, reason)));
      }
    }
    if (due.stream().anyMatch(one -> one.reason() != WakeReason.REFRESH)) {
      // One scan wakes only some of them.
      scansUntilFull = 0;
    }
    stores.remove(self);
    partners = stores;
    leaders.removeAll(stores);
    leadersOfEmpty = leaders;
    firstElections
        .entrySet()
        .removeIf(woken -> woken.getKey().leadership().leader().isPresent()
            || now - woken.getValue() > electionMillis);
    for (WakeOrder.Due<Group> next : WakeOrder.select(due, firstElections.size())) {
      if (next.reason().isStart()) {
        firstElections.put(next.replica(), now);
      }
      next.replica().elections().wake(next.reason());
    }
    replaceSilentLeaders(now);
  }

  @GuardedBy("scanning")
  private void replaceSilentLeaders(long now) {
    if (epochs.containsValue(StoreLiveness.DOWN) && pauses.hasRunSteadily(now)) {
      for (Group group : groups.values()) {
        if (group.ready() && !group.sleep().state().isAsleep()) {
          group.elections().checkLeaderSilence(now);
        }
      }
    }
  }

  @GuardedBy("scanning")
  private boolean isFullScanDue(long now) {
    Map<Long, Long> current = new HashMap<>();
    partners.forEach(store -> current.put(store, liveness.epoch(store, now)));
    boolean due = --scansUntilFull <= 0 || !current.equals(epochs);
    epochs = current;
    if (due) {
      scansUntilFull = FULL_SCAN_EVERY;
    }
    return due;
  }
}
