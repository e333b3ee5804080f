package io.quorate.region.replica;

import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.Termination;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.MissingReplica;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.LostLogStore;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.EntryResult;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.Tombstone;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, fills and removes the replicas of one store: with their region, at a leader's request,
 * from snapshots, and after membership changes. Runs under the engine's lock. Blocking work runs on
 * a thread of its own.
 */
public final class ReplicaLifecycle
    implements ReplicaStateMachine.LifecycleListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaLifecycle.class);

  private static final int CLOSE_SECONDS = 10;

  /** Callbacks to the engine. Called under its lock. */
  public interface Engine {
    boolean running();

    /** Called when a replica with data is ready to serve. */
    void serve(RegionStateMachine machine, ReplicatedLog<EntryResult> replica);

    /** Called when a replica ends. Its log has been stopped. */
    void drop(RegionId region);
  }

  /** A replica with its log. */
  private record Running(ReplicaStateMachine machine, ReplicatedLog<EntryResult> log) {
    /** Returns the membership epoch, as far as the replica knows it. */
    long membership() {
      return machine
          .inner()
          .map(inner -> inner.descriptor().epoch().membership())
          .orElse(0L);
    }
  }

  private final MoveLimits limits;
  private final StoreId self;
  private final RaftDatabase database;
  private final RaftHost raft;
  private final ReplicaRunner runner;
  private final SharedStore store;
  private final RangeClaims claims;
  private final SnapshotInstaller install;
  private final ReplicaStateMachine.Shared shared;
  private final Engine engine;
  private final Object lock;
  private final ReplicaDeletion deletion;
  private final RemovalQueue removals;

  /** The replicas with a running log, including empty ones. Changed under the lock. */
  private final Map<RegionId, Running> running = new ConcurrentHashMap<>();

  private final Set<RegionId> requested = ConcurrentHashMap.newKeySet();
  private final CorruptReplicas corruptReplicas;
  /** Snapshot installation retries per region. Guarded by the lock. */
  private final Map<RegionId, Integer> refills = new HashMap<>();

  private final MissingReplicaRequests missingReplicaRequests;
  private final ExecutorService thread;

  /**
   * @param limits define how long a replica must be requested, and how often a snapshot
   *     installation is retried
   * @param lock the engine's lock
   */
  public ReplicaLifecycle(
      MoveLimits limits,
      StoreId self,
      RaftDatabase database,
      RaftHost raft,
      SharedStore store,
      RegionStateMachine.Parts parts,
      BackgroundBudget background,
      Engine engine,
      Object lock) {
    this(
        limits,
        self,
        database,
        raft,
        store,
        parts,
        background,
        engine,
        lock,
        ReplicaRunner.on(raft));
  }

  ReplicaLifecycle(
      MoveLimits limits,
      StoreId self,
      RaftDatabase database,
      RaftHost raft,
      SharedStore store,
      RegionStateMachine.Parts parts,
      BackgroundBudget background,
      Engine engine,
      Object lock,
      ReplicaRunner runner) {
    this.limits = limits;
    this.self = self;
    this.database = database;
    this.raft = raft;
    this.runner = runner;
    this.store = store;
    this.deletion = new ReplicaDeletion(store, database, raft);
    this.removals =
        new RemovalQueue(store, database, runner.newThread("store-" + self + "-removals"));
    this.corruptReplicas = new CorruptReplicas(store, database, deletion);
    this.claims = new RangeClaims(store);

    this.install = new SnapshotInstaller(store, database);
    this.shared = new ReplicaStateMachine.Shared(store, claims, install, parts, background, this);
    this.engine = engine;
    this.lock = lock;
    this.missingReplicaRequests = new MissingReplicaRequests(
        limits.requestsRemembered(), limits.missingReplicaDelay().toNanos());
    this.thread = runner.newThread("store-" + self + "-replicas");
  }

  public RangeClaims claims() {
    return claims;
  }

  // ------------------------------------------------------------------ start

  /** Starts the empty replicas that were found on disk. */
  public void startEmpty() {
    store.replicas().forEach((region, record) -> {
      if (record.state() == ReplicaRecord.State.EMPTY && !running.containsKey(region)) {
        beginEmpty(region, record.replica());
      }
    });
    raft.onMissing(new MissingReplica() {
      @Override
      public void wanted(GroupId group, ReplicaId replica) {
        RegionId region = new RegionId(group.value());
        if (missingReplicaRequests.isDue(region, System.nanoTime())) {
          queue(region, () -> make(region, replica.replica()));
        }
      }

      @Override
      public void voteRequested(GroupId group, ReplicaId replica) {
        RegionId region = new RegionId(group.value());
        queue(region, () -> {
          // Otherwise the new replica could not vote.
          if (new LostLogStore(database).isEnabled()) {
            make(region, replica.replica());
          }
        });
      }
    });
  }

  // ------------------------------------------------------------------ creation

  /** Starts a replica whose region has data on this store. Restarts one that a split has filled. */
  public void start(RegionStore region) {
    if (region.isOver()) {
      return;
    }
    RegionDescriptor descriptor = region.descriptor();
    long replica = store
        .replica(descriptor.id())
        .map(ReplicaRecord::replica)
        .or(() -> descriptor.peerOn(self).map(peer -> peer.replica()))
        .orElseThrow(
            () -> new IllegalArgumentException(descriptor + " has no replica on store " + self));
    if (machine(descriptor.id()).filter(machine -> machine.inner().isEmpty()).isPresent()) {
      stop(descriptor.id());
    }
    Running started = begin(descriptor.id(), replica, Optional.of(region));
    engine.serve(started.machine().inner().orElseThrow(), started.log());
  }

  /** Starts an empty replica, unless a split has filled it and is about to start it. */
  private void beginEmpty(RegionId region, long replica) {
    // The log must not find the state of a split that its state machine lacks.
    synchronized (store.arrivals()) {
      if (!store.has(region)) {
        begin(region, replica, Optional.empty());
      }
    }
  }

  private Running begin(RegionId region, long replica, Optional<RegionStore> whole) {
    ReplicaId id = new ReplicaId(self.value(), replica);
    ReplicaStateMachine machine = new ReplicaStateMachine(shared, region, id, whole);
    Running started = new Running(machine, runner.start(machine));
    running.put(region, started);
    missingReplicaRequests.onReplicaCreated(region);
    return started;
  }

  /** Returns the state machine of a running replica. */
  Optional<ReplicaStateMachine> machine(RegionId region) {
    return Optional.ofNullable(running.get(region)).map(Running::machine);
  }

  /** Returns the ids of all replicas on this store by region, including empty ones. */
  public Map<RegionId, Long> held() {
    Map<RegionId, Long> held = new TreeMap<>();
    running.forEach(
        (region, replica) -> held.put(region, replica.machine().self().replica()));
    corruptReplicas
        .all()
        .forEach((region, corruption) -> held.putIfAbsent(region, corruption.replica()));
    return held;
  }

  /** Returns the corrupt replicas, which wait to be destroyed. */
  public Map<RegionId, CorruptReplicas.Corruption> corruptReplicas() {
    return corruptReplicas.all();
  }

  /** Returns whether this store has a replica of the region, including an empty one. */
  public boolean has(RegionId region) {
    return running.containsKey(region) || corruptReplicas.all().containsKey(region);
  }

  /** Queues the creation of an empty replica. Thread-safe; does not block. */
  private void queue(RegionId region, Runnable creation) {
    if (requested.size() < limits.requestsRemembered() && requested.add(region)) {
      later(() -> {
        try {
          creation.run();
        } finally {
          requested.remove(region);
        }
      });
    }
  }

  /**
   * Creates the empty replica that a leader or candidate needs, unless it exists or was removed.
   */
  void make(RegionId region, long replica) {
    synchronized (lock) {
      if (!engine.running()) {
        return;
      }
      Optional<Tombstone> tombstone = store.tombstone(region);
      if (tombstone.isPresent() && tombstone.get().replica() >= replica) {
        LOG.debug(
            "replica creation ignored, it was removed before: region={} replica={}",
            region,
            replica);
        return;
      }
      resumeEmpty(region);
      Running older = running.get(region);
      if (older != null) {
        if (older.machine().self().replica() >= replica) {
          return;
        }
        // A store has at most one replica of a region. The sender knows a later one, so this one
        // was removed.
        destroy(older, older.membership());
      } else if (corruptReplicas.isHere(region, replica - 1)) {
        // The sender requests a later replica, so the corrupt one was removed.
        corruptReplicas.destroy(region, claims);
      } else if (corruptReplicas.all().containsKey(region)) {
        return;
      }
      // Exclude a split that may create the region meanwhile.
      synchronized (store.arrivals()) {
        if (store.has(region)) {
          // Created by a split, and about to start.
          return;
        }
        try (WriteBatch batch = new WriteBatch()) {
          store.record(batch, region, replica, ReplicaRecord.State.EMPTY);
          raft.createEmpty(batch, new GroupId(region.value()));
          // Independent: only logged writes create and delete replicas.
          database.writeIndependent(batch);
        }
      }
      database.syncWal();
      beginEmpty(region, replica);
      LOG.info(
          "empty replica created, waiting for a snapshot: region={} replica={}", region, replica);
    }
  }

  /** Starts an empty replica again that {@link #stopEmpty} has stopped. */
  private void resumeEmpty(RegionId region) {
    if (!has(region)) {
      store
          .replica(region)
          .filter(record -> record.state() == ReplicaRecord.State.EMPTY)
          .ifPresent(record -> beginEmpty(region, record.replica()));
    }
  }

  /** Returns the regions whose replica is empty and knows no leader. Thread-safe. */
  public List<RegionId> emptyWithoutLeader() {
    return running.values().stream()
        .filter(ReplicaLifecycle::isEmptyWithoutLeader)
        .map(replica -> replica.machine().region())
        .toList();
  }

  private static boolean isEmptyWithoutLeader(Running replica) {
    return replica.machine().inner().isEmpty()
        && replica.log().leadership().leader().isEmpty();
  }

  /**
   * Stops an empty replica without a leader, so that the store no longer holds it. Its term and
   * vote stay in place of a tombstone: it starts again if a leader or candidate asks for it.
   *
   * @return whether it was stopped
   */
  public boolean stopEmpty(RegionId region) {
    synchronized (lock) {
      Running empty = running.get(region);
      if (!engine.running()
          || empty == null
          || !isEmptyWithoutLeader(empty)
          || raft.downloadedBytes().containsKey(region.value())
          || store.has(region)) {
        return false;
      }
      long replica = empty.machine().self().replica();
      stop(region);
      // A snapshot or a split may have arrived meanwhile.
      if (empty.machine().inner().isPresent() || installMarker(region).isPresent()) {
        restart(empty);
        return false;
      }
      LOG.info(
          "empty replica stopped, its region does not exist: region={} replica={}",
          region,
          replica);
      return true;
    }
  }

  @Override
  public void filled(ReplicaStateMachine machine) {
    whileHere(machine, filled -> {
      engine.serve(machine.inner().orElseThrow(), filled.log());
      LOG.info(
          "replica installed from a snapshot: region={} epoch={} replica={}",
          machine.region(),
          machine.inner().orElseThrow().descriptor().epoch(),
          machine.self().replica());
    });
  }

  @Override
  public void onCorruption(ReplicaStateMachine machine, String reason) {
    whileHere(machine, bad -> {
      corruptReplicas.remember(machine.region(), machine.self().replica(), reason);
      // Its log is intact, but this replica must not be leader, neither now nor after a restart.
      runner.stop(machine.region());
    });
  }

  /**
   * Stops the replica's log, so that another replica becomes the leader. It starts again with the
   * store.
   */
  @Override
  public void broken(ReplicaStateMachine machine) {
    whileHere(machine, stopped -> runner.stop(machine.region()));
  }

  /** Runs the task later under the lock, unless the replica has ended or was replaced by then. */
  private void whileHere(ReplicaStateMachine machine, Consumer<Running> task) {
    later(() -> runIfHere(machine, task));
  }

  private void runIfHere(ReplicaStateMachine machine, Consumer<Running> task) {
    synchronized (lock) {
      Running here = running.get(machine.region());
      if (engine.running() && here != null && here.machine() == machine) {
        task.accept(here);
      }
    }
  }

  /**
   * Restarts the replica if the failure was that of a snapshot installation, like a restart of the
   * store.
   */
  @Override
  public void failed(ReplicaStateMachine machine) {
    whileHere(machine, failed -> {
      if ((installMarker(machine.region()).isPresent() || machine.installFailed())
          && mayRestart(machine)) {
        restart(failed);
      }
    });
  }

  private Optional<ReplicaRecord> installMarker(RegionId region) {
    return store.replica(region).filter(record -> record.state() == ReplicaRecord.State.INSTALLING);
  }

  private boolean mayRestart(ReplicaStateMachine machine) {
    boolean may = refills.merge(machine.region(), 1, Integer::sum) <= limits.installRetries();
    if (!may) {
      LOG.error(
          "snapshot installation failed too often, replica stays stopped until the store restarts: region={} replica={} attempts={}",
          machine.region(),
          machine.self(),
          limits.installRetries() + 1);
    }
    return may;
  }

  /** Starts the replica again. It is intact if its installation has left no marker. */
  private void restart(Running failed) {
    RegionId region = failed.machine().region();
    long replica = failed.machine().self().replica();
    stop(region);
    // Read only now: the stop cancels a download, which then removes its marker and frees its
    // range.
    Optional<ReplicaRecord> half = installMarker(region);
    if (half.isPresent()) {
      try (WriteBatch batch = new WriteBatch()) {
        ReplicaRecovery.wipe(batch, install, raft, region, half.get());
        database.write(batch);
      }
      database.sync();
    }
    if (half.isEmpty() && store.has(region)) {
      start(store.open(region));
    } else {
      beginEmpty(region, replica);
    }
  }

  // ------------------------------------------------------------------ removal

  /**
   * Called after the region was merged into its left neighbour. Its log is stopped and deleted
   * later. Thread-safe.
   */
  public void ended(RegionId region) {
    later(() -> {
      synchronized (lock) {
        if (engine.running()) {
          deleteMergedLog(region);
        }
      }
    });
  }

  /** Stops and deletes the log of a region that was merged into its left neighbour. */
  private void deleteMergedLog(RegionId region) {
    Running over = running.get(region);
    if (over != null
        && !over.machine().inner().map(machine -> machine.store().isOver()).orElse(true)) {
      return;
    }
    stop(region);
    deletion.deleteLog(region);
    LOG.info("log of merged region deleted: region={}", region);
  }

  @Override
  public void removed(ReplicaStateMachine machine, long membership) {
    removals.add(
        machine.region(), () -> runIfHere(machine, leaving -> destroy(leaving, membership)));
  }

  /** See {@link RemovalQueue#add}. Does nothing if the region has no replica here. Thread-safe. */
  public void queueRemoval(RegionId region, Runnable removal) {
    if (has(region)) {
      removals.add(region, removal);
    }
  }

  /**
   * Destroys a replica that its region no longer lists.
   *
   * @param membership epoch that proves the removal; a replica that knows a later epoch, or is a
   *     member at this one, is kept
   * @return whether the replica is gone now
   */
  public boolean destroy(RegionId region, long replica, long membership) {
    synchronized (lock) {
      Running toRemove = running.get(region);
      if (toRemove == null) {
        return corruptReplicas.destroyIfRemoved(region, replica, membership, claims);
      }
      Optional<RegionDescriptor> known =
          toRemove.machine().inner().map(RegionStateMachine::descriptor);
      boolean contradicts = known.isPresent()
          && (known.get().epoch().membership() > membership
              || (known.get().epoch().membership() == membership
                  && known.get().peers().stream().anyMatch(peer -> peer.replica() == replica)));
      if (toRemove.machine().self().replica() != replica || contradicts) {
        LOG.info(
            "replica not destroyed, another replica exists here: region={} replica={} existing={} descriptor={}",
            region,
            replica,
            toRemove.machine().self(),
            known);
        return false;
      }
      return destroy(toRemove, membership);
    }
  }

  /**
   * Destroys a replica of a region that no longer exists. Keeps it while its left neighbour on this
   * store may need it ({@link FrozenReplicas}).
   *
   * @return whether the replica is gone now
   */
  public boolean destroyMerged(RegionId region, long replica) {
    synchronized (lock) {
      Running over = running.get(region);
      if (over == null) {
        corruptReplicas.destroyOf(region, replica, claims);
        return !corruptReplicas.isHere(region, replica);
      }
      boolean awaited = over.machine()
          .inner()
          .flatMap(inner -> FrozenReplicas.awaitedBy(store, inner.store()))
          // An empty neighbour that was stopped keeps its record, but installs no snapshot.
          .filter(left -> has(left) || store.has(left))
          .isPresent();
      if (awaited || over.machine().self().replica() != replica) {
        return false;
      }
      return destroy(over, Long.MAX_VALUE);
    }
  }

  /**
   * Stops the replica, then deletes all its data in one write. Returns false for an empty replica
   * that a split has just filled: that one starts with its data, and can be destroyed then.
   */
  private boolean destroy(Running toRemove, long membership) {
    ReplicaStateMachine machine = toRemove.machine();
    RegionId region = machine.region();
    stop(region);
    Optional<KeyRange> range = machine.inner().map(held -> held.descriptor().range());
    Tombstone tombstone = new Tombstone(machine.self().replica(), membership);
    if (range.isPresent()) {
      deletion.destroy(region, range, tombstone);
    } else if (!destroyEmpty(region, tombstone)) {
      return false;
    }
    database.syncWal();
    corruptReplicas.forget(region);
    LOG.info("replica destroyed: region={} replica={}", region, machine.self().replica());
    return true;
  }

  private boolean destroyEmpty(RegionId region, Tombstone tombstone) {
    synchronized (store.arrivals()) {
      if (store.has(region)) {
        return false;
      }
      deletion.destroy(region, Optional.empty(), tombstone);
      return true;
    }
  }

  /**
   * Stops the replica's log, ends its service and releases its range. Blocks until the log has
   * stopped.
   */
  private void stop(RegionId region) {
    runner.stop(region);
    machine(region).ifPresent(ReplicaStateMachine::stopDownload);
    engine.drop(region);
    running.remove(region);
    claims.release(region);
  }

  private void later(Runnable task) {
    try {
      thread.execute(() -> {
        try {
          task.run();
        } catch (RuntimeException e) {
          // Catch all exceptions: the failure of one replica must not affect others.
          LOG.error("replica creation or deletion failed", e);
        }
      });
    } catch (RejectedExecutionException e) {
      LOG.debug("replica task rejected: store is stopping");
    }
  }

  /** Must be called before the Raft host is closed, without the engine's lock. */
  @Override
  public void close() {
    removals.close();
    if (!Termination.drain(thread, Duration.ofSeconds(CLOSE_SECONDS))) {
      LOG.warn("replica task is still running: store={}", self);
    }
  }
}
