package io.quorate.raft.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.raft.Membership;
import io.quorate.raft.jraft.JraftThreads;
import io.quorate.raft.sleep.WakeOrder;
import io.quorate.raft.transport.RaftTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** Sends the store heartbeats of a host, and checks which of its replicas must sleep or wake. Thread-safe. */
final class SleepScanner {
  private final long self;
  private final long electionMillis;
  private final Map<Long, Group> groups;
  private final ReentrantLock scanning = new ReentrantLock();

  /** Replicas that woke after their start, and when. They leave when they have a leader, or after a failed election. */
  @GuardedBy("scanning")
  private final Map<Group, Long> firstElections = new HashMap<>();

  /** The other stores with a member of one of this host's groups. */
  private volatile Set<Long> partners = Set.of();

  SleepScanner(RaftConfig config, Map<Long, Group> groups) {
    this.self = config.storeId();
    this.electionMillis =
        config.electionTimeout().plus(config.maxElectionDelay()).toMillis();
    this.groups = groups;
  }

  /** Called once per heartbeat interval on the timer's thread. Does not wait for the scan, which takes locks of jraft. */
  void tick(RaftTransport transport) {
    partners.forEach(transport::sendStoreHeartbeat);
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
    Set<Long> stores = new HashSet<>();
    for (Group group : groups.values()) {
      if (group.ready()) {
        Membership members = group.membership();
        members.voters().forEach(member -> stores.add(member.store()));
        members.learners().forEach(member -> stores.add(member.store()));
        group.sleep().check(now).ifPresent(reason -> due.add(new WakeOrder.Due<>(group, reason)));
      }
    }
    stores.remove(self);
    partners = stores;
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
  }
}
