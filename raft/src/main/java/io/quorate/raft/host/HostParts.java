package io.quorate.raft.host;

import io.quorate.memory.MemoryPool;
import io.quorate.raft.host.election.Participation;
import io.quorate.raft.host.read.LeadershipChecks;
import io.quorate.raft.host.snapshot.RangeSnapshotTransfer;
import io.quorate.raft.host.snapshot.StateSnapshotTransfer;
import io.quorate.raft.host.timer.HostTimers;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.transport.RaftTransport;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The parts that all groups of a host share. */
final class HostParts {
  private final RaftConfig config;
  private final RaftDatabase database;
  private final PeerIds peers;
  private final HostThreads threads;
  private final HostTimers timers;
  private final HostLoops loops;
  private final StateSnapshotTransfer states;
  private final RangeSnapshotTransfer ranges;
  private final RaftTransport transport;
  private final Participation participation;
  private final StoreLiveness liveness;
  private final RaftMetrics metrics;
  private final MemoryPool entries;
  private final UnsyncedEntries.Totals unsynced;
  private final AtomicInteger pendingProposals = new AtomicInteger();
  private final AtomicLong depositions = new AtomicLong();
  private final LeadershipChecks checks = new LeadershipChecks();
  private final Set<Group> rounds = ConcurrentHashMap.newKeySet();

  HostParts(
      RaftConfig config,
      RaftDatabase database,
      HostThreads threads,
      HostTimers timers,
      StateSnapshotTransfer states,
      RangeSnapshotTransfer ranges,
      RaftTransport transport,
      Participation participation,
      StoreLiveness liveness,
      RaftMetrics metrics) {
    this.config = config;
    this.database = database;
    this.peers = new PeerIds(config.clusterId());
    this.threads = threads;
    this.timers = timers;
    this.loops = HostLoops.of(config.loops(), database, threads);
    this.states = states;
    this.ranges = ranges;
    this.transport = transport;
    this.participation = participation;
    this.liveness = liveness;
    this.metrics = metrics;
    this.entries = new MemoryPool("Raft log entries", config.maxLogBytesInMemory(), Duration.ZERO);
    this.unsynced = new UnsyncedEntries.Totals(entries);
  }

  RaftConfig config() {
    return config;
  }

  /** Counts the leaderships that ended by an election, or for lack of a majority. */
  AtomicLong depositions() {
    return depositions;
  }

  RaftDatabase database() {
    return database;
  }

  PeerIds peers() {
    return peers;
  }

  HostLoops loops() {
    return loops;
  }

  HostTimers timers() {
    return timers;
  }

  StateSnapshotTransfer states() {
    return states;
  }

  RangeSnapshotTransfer ranges() {
    return ranges;
  }

  RaftTransport transport() {
    return transport;
  }

  Participation participation() {
    return participation;
  }

  StoreLiveness liveness() {
    return liveness;
  }

  RaftMetrics metrics() {
    return metrics;
  }

  /** Counts the log entries of all groups that are not yet both applied and synced. */
  MemoryPool entries() {
    return entries;
  }

  UnsyncedEntries.Totals unsynced() {
    return unsynced;
  }

  AtomicInteger pendingProposals() {
    return pendingProposals;
  }

  Executor elections() {
    return threads.elections();
  }

  Executor installs() {
    return threads.installs();
  }

  LeadershipChecks checks() {
    return checks;
  }

  void roundInProgress(Group group, boolean any) {
    if (any) {
      rounds.add(group);
    } else {
      rounds.remove(group);
    }
  }

  /** Returns whether any group has a read or a log entry in progress. */
  boolean isBusy() {
    return !rounds.isEmpty() || entries.used() > 0;
  }

  /** Fails ReadIndex rounds that were not confirmed in time. */
  void expireRounds() {
    long now = System.nanoTime();
    checks.expire(now);
    if (!rounds.isEmpty()) {
      rounds.forEach(group -> group.readIndexService().expire(now));
    }
  }
}
