package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.raft.LogEntry;
import io.quorate.raft.ReplicaId;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.GcPass;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Drives the state machine of one replica as its log does: with entries, or with a snapshot if the
 * leader has truncated them. Not thread-safe.
 */
final class SimReplica {
  final SimStore store;
  final ReplicaStateMachine machine;
  final ModelLog log;
  private final MoveCluster cluster;
  private long applied;
  private long votedTerm;
  private boolean running = true;
  private Optional<GcPass> pass = Optional.empty();
  private @Nullable RangeSnapshot offer;
  private @Nullable SimDownload download;

  SimReplica(MoveCluster cluster, SimStore store, ReplicaStateMachine machine) {
    this.cluster = cluster;
    this.store = store;
    this.machine = machine;
    this.log = cluster.log(machine.region());
    this.applied = machine.appliedIndex();
    log.received.put(id(), data().isEmpty() ? 0 : Math.max(applied, received()));
  }

  ReplicaId id() {
    return machine.self();
  }

  /** Returns the data; empty if the replica waits for a snapshot, or has ended. */
  Optional<RegionStore> data() {
    return machine.inner().map(RegionStateMachine::store).filter(data -> running && !data.isOver());
  }

  private long received() {
    return log.received.getOrDefault(id(), 0L);
  }

  /** Returns whether the leader's log reaches back to the end of this replica's. */
  boolean canFollow() {
    return data().isPresent() && received() >= log.truncated;
  }

  boolean isCaughtUp() {
    return data().isPresent() && applied == log.lastIndex();
  }

  boolean isDownloading() {
    return download != null;
  }

  void check() {
    data().ifPresent(data -> log.check(id(), data));
  }

  /** Takes the next step towards the leader's state. */
  void step() {
    if (!running) {
      return;
    }
    if (download != null) {
      continueDownload(download);
    } else if (applied < received()) {
      applyBatch();
    } else {
      cluster.leader(log).ifPresent(leader -> {
        if (canFollow()) {
          receive();
        } else if (log.members().contains(id())) {
          download = leader
              .offer()
              .flatMap(pinned -> SimDownload.begin(cluster, leader, pinned, this))
              .orElse(null);
        }
      });
    }
  }

  /** Appends all committed entries to the replica's log. */
  void receive() {
    if (votedTerm < log.term) {
      // The term is stored through the write-ahead log.
      store.disk.database().syncWal();
      votedTerm = log.term;
    }
    log.received.put(id(), log.lastIndexFor(id()));
  }

  void catchUp() {
    receive();
    while (applied < received()) {
      applyBatch();
    }
  }

  private void applyBatch() {
    List<LogEntry> batch = LongStream.rangeClosed(applied + 1, received())
        .limit(1 + cluster.random.nextInt(12))
        .mapToObj(log::entry)
        .takeWhile(entry -> entry.members().isEmpty())
        .map(ModelLog.Entry::logged)
        .toList();
    if (batch.isEmpty()) {
      ModelLog.Entry next = log.entry(++applied);
      machine.onMembership(applied, next.logged().term(), next.members().orElseThrow());
    } else {
      machine.apply(batch);
      applied += batch.size();
    }
    check();
  }

  /** Returns the state for another replica. It stays pinned for as long as it is of use. */
  private Optional<RangeSnapshot> offer() {
    if (offer != null
        && (offer.index() < log.truncated || !machine.suffices(offer.description()))) {
      if (cluster.replicas(log).stream().anyMatch(SimReplica::isDownloading)) {
        return Optional.empty();
      }
      withdrawOffer();
    }
    if (offer == null) {
      offer = (RangeSnapshot) machine.pin();
    }
    return Optional.of(offer);
  }

  boolean offers(RangeSnapshot pinned) {
    return pinned.equals(offer);
  }

  private void withdrawOffer() {
    if (offer != null) {
      offer.close();
      offer = null;
    }
  }

  private void continueDownload(SimDownload current) {
    if (!current.isComplete()) {
      download = current.step() ? current : null;
      return;
    }
    download = null;
    if (cluster.fault(0.1)) {
      // jraft does not tell the state machine.
      cluster.record(MoveEvent.DOWNLOAD_DROPPED, this);
    } else if (cluster.fault(0.15)) {
      failInstallation(current);
    } else {
      cluster.record(
          data().isEmpty() ? MoveEvent.EMPTY_REPLICA_FILLED : MoveEvent.DATA_REPLACED, this);
      assertThatCode(() -> current.install(batch -> {})).doesNotThrowAnyException();
      applied = machine.appliedIndex();
      log.received.put(id(), applied);
      store.replicas().forEach(SimReplica::check);
      store.checkRanges();
    }
  }

  /** Interrupts the installation before its last write, when all data has been replaced. */
  private void failInstallation(SimDownload complete) {
    RuntimeException fault = new IllegalStateException("simulated fault");
    assertThatThrownBy(() -> complete.install(batch -> {
          throw fault;
        }))
        .isSameAs(fault);
    running = false;
    if (cluster.random.nextBoolean()) {
      cluster.record(MoveEvent.CRASH_DURING_INSTALLATION, this);
      cluster.crash(store);
    } else {
      cluster.record(MoveEvent.INSTALLATION_FAILED, this);
      machine.onFailure("simulated fault");
    }
  }

  /** Takes a step of garbage collection, whose pass may outlive the data, and of the conversion. */
  void workInBackground() {
    pass = pass.or(() -> data().flatMap(RegionStore::clean))
        .filter(current -> !current.step(1 + cluster.random.nextInt(30)));
    data()
        .flatMap(RegionStore::indexHeads)
        .ifPresent(indexer -> indexer.step(1 + cluster.random.nextInt(30)));
  }

  /** Stops the log, which cancels its download. */
  void stop() {
    if (download != null && !download.isComplete()) {
      download.cancel();
    }
    kill();
  }

  /** Releases the replica's resources without a write. */
  void kill() {
    running = false;
    withdrawOffer();
    if (download != null) {
      download.close();
      download = null;
    }
  }

  @Override
  public String toString() {
    return "region=" + machine.region() + " replica=" + id() + " applied=" + applied;
  }
}
