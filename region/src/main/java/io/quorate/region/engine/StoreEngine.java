package io.quorate.region.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.BatchCounter;
import io.quorate.memory.Spool;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.RequestLimits;
import io.quorate.model.StoreId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.MemtableFlush;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.MergeState;
import io.quorate.region.history.GcLimits;
import io.quorate.region.history.GcLoop;
import io.quorate.region.history.GcReplica;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.merge.MergeLoop;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.replica.RegionCreator;
import io.quorate.region.replica.ReplicaLifecycle;
import io.quorate.region.replica.ReplicaRecovery;
import io.quorate.region.replica.SplitElectionMetrics;
import io.quorate.region.replica.SplitRegionStarter;
import io.quorate.region.serve.ActiveRegions;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.serve.StoreServices;
import io.quorate.region.serve.lease.SharedLeaseContext;
import io.quorate.region.serve.watch.IdleRegions;
import io.quorate.region.serve.watch.ResolvedRevisionLoop;
import io.quorate.region.serve.watch.ResolvedRevisionTransport;
import io.quorate.region.serve.watch.WatchRouter;
import io.quorate.region.split.SplitPreparationLoop;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.StoreFamilies;
import io.quorate.region.transaction.RollbackBudget;
import io.quorate.region.watch.WatchConnection;
import io.quorate.region.watch.WatchFactory;
import io.quorate.region.watch.WatchSink;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All regions of one store, and the database, Raft host and threads that they share.
 *
 * <p>Thread-safe. {@link #createRegion}, {@link #start} and {@link #close} block on disk I/O.
 */
public final class StoreEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreEngine.class);
  private static final int TICKS_TO_LIMIT_ROLLBACKS = 40;

  private final StoreId self;
  private final RaftDatabase database;
  private final RaftHost raft;
  private final SharedStore store;
  private final EngineThreads threads;
  private final StoreServices services;
  private final ReplicaLifecycle life;

  @GuardedBy("this")
  private final Map<RegionId, RegionStore> found;

  private final ConcurrentSkipListMap<RegionId, RegionHost> hosts = new ConcurrentSkipListMap<>();
  private final SplitRegionStarter splits;
  private final SplitPreparationLoop splitPreparation;
  private final CompactionHost compactions;
  private final GcLoop history;
  private final ThrottleLoop throttle;
  private final MergeLoop merges;

  private final MergedRegions merged = new MergedRegions();
  private final RegionCreator creator;
  private final WatchFactory watchFactory;
  private final BatchCounter readRounds = new BatchCounter();
  private final BackgroundBudget background =
      new BackgroundBudget(Runtime.getRuntime().availableProcessors());
  private final long ticksToResolve;

  /** Confined to the tick thread. */
  private long ticks;

  private boolean started;
  private boolean closed;

  private StoreEngine(
      StoreEngineConfig config,
      StoreId self,
      RaftDatabase database,
      SharedStore store,
      RaftHost raft,
      Map<RegionId, RegionStore> found,
      EngineParts parts) {
    this.self = self;
    this.database = database;
    this.store = store;
    this.raft = raft;
    this.found = found;
    this.creator = new RegionCreator(self, database, raft, store);
    this.threads = new EngineThreads(config, parts.metrics());
    this.watchFactory =
        new WatchFactory(config.watch(), parts.metrics(), Spool.in(database.directory()));
    SplitElectionMetrics leaders =
        new SplitElectionMetrics(parts.listener(), parts.metrics(), System::nanoTime);
    this.splits = new SplitRegionStarter(self, raft, leaders, this::startSplitRegion);
    this.splitPreparation = splitPreparationLoop();
    StoreMerges replicas = new StoreMerges(self, hosts, raft, database);
    this.merges = new MergeLoop(replicas, config.merges(), threads.merges(), System::nanoTime);
    this.life = new ReplicaLifecycle(
        config.moves(),
        self,
        database,
        raft,
        store,
        new RegionStateMachine.Parts(splits, new MergeCallbacks(), threads.checks(), watchFactory),
        background,
        new LifecycleCallbacks(),
        this);
    this.throttle = new ThrottleLoop(store, parts.metrics());
    Oracle oracle = parts.oracle().apply(highest(found.values()));
    this.services = new StoreServices(
        config.region(),
        config.moves(),
        oracle,
        threads.regions(),
        threads.readers(),
        threads.scans(),
        System::nanoTime,
        threads::after,
        leaders,
        new SharedLeaseContext(config.leases(), System.nanoTime()),
        resolvedRevisions(oracle),
        parts.space(),
        readRounds,
        throttle.throttle(),
        background,
        new ActiveRegions());
    this.ticksToResolve = Math.max(1, config.resolveEvery().dividedBy(config.tick()));
    this.compactions = new CompactionHost(store, database, parts.space(), background);
    this.history = gcLoop(config.gcLimits());
    services.leases().times().connect((to, message) -> raft.sendStoreMessage(to.value(), message));
  }

  private SplitPreparationLoop splitPreparationLoop() {
    return new SplitPreparationLoop(
        self,
        time -> MemtableFlush.aheadOfLoggedWrites(database, time),
        (to, message) -> raft.sendStoreMessage(to.value(), message));
  }

  private GcLoop gcLoop(GcLimits limits) {
    return new GcLoop(
        limits, this::gcReplicas, compactions, background, Optional.of(store.counting()));
  }

  private List<GcReplica> gcReplicas() {
    return hosts.values().stream().map(RegionHost::history).toList();
  }

  private ResolvedRevisionLoop resolvedRevisions(Oracle oracle) {
    BiConsumer<StoreId, byte[]> sender =
        (to, message) -> raft.sendStoreMessage(to.value(), message);
    return new ResolvedRevisionLoop(
        oracle,
        new ResolvedRevisionTransport(this::region, sender, threads.merges()),
        new IdleRegions(oracle, this::region, sender, new SecureRandom()));
  }

  /**
   * Opens the store's data. The regions in it start with {@link #start}.
   *
   * @param self id of this store, as in its data directory and in PD
   * @param directory database directory; created if missing, and locked by the database
   * @throws IllegalStateException with a one-line message, if the data is in use or corrupt
   */
  public static StoreEngine open(
      StoreEngineConfig config, StoreId self, Path directory, EngineParts parts) {
    FullDiskStart.freeLogs(directory, config.store().database());
    RaftDatabase database =
        RaftDatabase.open(directory, StoreFamilies.all(), config.store().database());
    RaftHost raft = null;
    try {
      SharedStore store = SharedStore.on(database, config.store(), parts.memory());
      Map<RegionId, RegionStore> found = new HashMap<>();
      raft = parts.raft().apply(database);
      ReplicaRecovery.recover(store, database, raft);
      for (RegionDescriptor region : store.regions()) {
        if (!isCorrupt(store, region.id())) {
          found.put(region.id(), store.open(region.id()));
        }
      }
      store.useNewestFormats(database);
      return new StoreEngine(config, self, database, store, raft, found, parts);
    } catch (RuntimeException | Error e) {
      if (raft != null) {
        raft.close();
      }
      database.close();
      throw e;
    }
  }

  private static boolean isCorrupt(SharedStore store, RegionId region) {
    return store
        .replica(region)
        .filter(record -> record.state() == ReplicaRecord.State.CORRUPT)
        .isPresent();
  }

  private static long highest(Collection<RegionStore> stores) {
    return stores.stream().mapToLong(RegionStore::lastRevision).max().orElse(0);
  }

  /** Starts the regions found on disk. Must be called once. */
  public synchronized void start() {
    if (started) {
      throw new IllegalStateException("the engine was already started");
    }
    started = true;
    found.forEach((id, region) -> life.start(region));
    life.startEmpty();
    raft.setStoreMessageListener(new StoreMessages(List.of(
        services.resolved()::onStoreMessage,
        splitPreparation::onStoreMessage,
        leases().times()::onStoreMessage,
        merges::onStoreMessage))::receive);
    threads.everyTick(this::tick);
    history.start();
    compactions.start();
    throttle.start();
    LOG.info("store engine started: store={} regions={}", self, hosts.size());
  }

  /** The periodic work of the regions. Runs on the tick thread. */
  private void tick() {
    // A mailbox that waits for a stalled disk cannot report its work.
    Collection<RegionHost> due = raft.diskStall().isEmpty() ? active() : hosts.values();
    due.forEach(RegionHost::tick);
    if (due.stream().anyMatch(host -> host.mergeState().isUnderWay())) {
      merges.wake();
    }
    services.leases().times().tick(services.clock().getAsLong());
    services.resolved().idle().tick();
    if (++ticks % ticksToResolve == 0) {
      services.resolved().wantAll(hosts.values());
    }
    if (ticks % TICKS_TO_LIMIT_ROLLBACKS == 0) {
      limitRollbacks(RollbackBudget.ofHeap(Runtime.getRuntime().maxMemory()));
    }
  }

  /** Lets the regions that are led here remove their share of the oldest rollback records. */
  void limitRollbacks(RollbackBudget budget) {
    budget
        .excess(hosts.values().stream().map(RegionHost::lockTable).toList())
        .ifPresent(start -> led().forEach(region -> region.forgetRollbacks(start)));
  }

  /** Returns the replicas that have work or a deadline. */
  private List<RegionHost> active() {
    return services.active().current().stream()
        .map(hosts::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Opens a connection for watches of this store's regions. The caller must close it. */
  public WatchConnection connect(WatchSink sink) {
    WatchRouter all = new WatchRouter(services.oracle(), id -> region(id).map(RegionHost::watches));
    WatchRouter own = all.in(sink.namespace());
    return watchFactory.connect(
        sink, threads.watches(), () -> own.oracle().newestKnown().compacted(), own);
  }

  /**
   * Creates this store's empty replica of a new region. Durable when the method returns. Returns an
   * existing replica unchanged.
   *
   * @param region at its first epoch, with a peer on this store
   * @param campaign whether this replica campaigns for leadership immediately
   * @return the replica; empty if it was permanently removed before, or if its leader was faster
   *     and sends a snapshot
   * @throws IllegalArgumentException if the region has no peer on this store, or overlaps another
   *     region of this store
   */
  public synchronized Optional<RegionHost> createRegion(RegionDescriptor region, boolean campaign) {
    if (!started || closed) {
      throw new IllegalStateException("the engine is not running");
    }
    RegionHost existing = hosts.get(region.id());
    if (existing != null) {
      return Optional.of(existing);
    }
    long replica = creator.selfIn(region).replica();
    boolean removed = store
        .tombstone(region.id())
        .filter(tombstone -> tombstone.replica() >= replica)
        .isPresent();
    if (removed || life.has(region.id())) {
      return Optional.empty();
    }
    life.claims().claim(region.id(), region.range()).ifPresent(reason -> {
      throw new IllegalArgumentException(region + " cannot be created on this store: " + reason);
    });
    try {
      return Optional.of(create(region, campaign));
    } finally {
      life.claims().release(region.id());
    }
  }

  private RegionHost create(RegionDescriptor region, boolean campaign) {
    life.start(creator.create(region));
    RegionHost host = region(region.id()).orElseThrow();
    if (campaign) {
      host.campaign();
    }
    LOG.info("region created: region={} epoch={}", region.id(), region.epoch());
    return host;
  }

  /**
   * Runs a task that destroys the region's replica later, when it need not wait for a flush under
   * the engine's lock. Drops the task if there is no such replica, or if another one is queued for
   * it. Does not block.
   */
  public void queueRemoval(RegionId region, Runnable removal) {
    life.queueRemoval(region, removal);
  }

  /**
   * Destroys a replica that its region no longer lists, with all its data. A tombstone prevents its
   * recreation.
   *
   * @param membership epoch of the region that proves the removal; a replica that knows a later
   *     epoch is kept
   * @return whether the replica is gone
   */
  public boolean destroy(RegionId region, long replica, long membership) {
    return life.destroy(region, replica, membership);
  }

  /**
   * Destroys the remaining replica of a region that was merged into its left neighbour. Keeps it if
   * the neighbour's replica on this store has not applied the merge yet.
   *
   * @return whether the replica is gone
   */
  public boolean destroyMerged(RegionId region, long replica) {
    return life.destroyMerged(region, replica);
  }

  /** Returns the regions whose replica here is empty and knows no leader. */
  public List<RegionId> emptyWithoutLeader() {
    return life.emptyWithoutLeader();
  }

  /** See {@link ReplicaLifecycle#stopEmpty}. */
  public boolean stopEmpty(RegionId region) {
    return life.stopEmpty(region);
  }

  /** Callbacks from the lifecycle of replicas. Called under the engine's lock. */
  private final class LifecycleCallbacks implements ReplicaLifecycle.Engine {
    @Override
    public boolean running() {
      return started && !closed;
    }

    @Override
    public void serve(RegionStateMachine machine, ReplicatedLog<EntryResult> replica) {
      hosts.put(machine.descriptor().id(), RegionHost.start(services, machine, replica));
    }

    @Override
    public void drop(RegionId region) {
      RegionHost host = hosts.remove(region);
      if (host != null) {
        host.close();
      }
    }
  }

  /** Starts a region that a split has created. Its state was written with the split. */
  private synchronized void startSplitRegion(RegionStore child, boolean campaign) {
    if (closed || child.isOver() || hosts.containsKey(child.descriptor().id())) {
      return;
    }
    life.start(child);
    RegionHost host = region(child.descriptor().id()).orElseThrow();
    if (campaign) {
      host.campaign();
    }
    services.listener().onChanged(host);
  }

  /** Callbacks from merges. */
  private final class MergeCallbacks implements MergeListener {
    @Override
    public void frozen(RegionId right, MergeState.Frozen by) {
      merges.frozen(right, by);
    }

    @Override
    public void ended(RegionId right, RegionDescriptor whole) {
      merged.add(right, whole.id());
      region(right).ifPresent(host -> host.onEnded(whole));
      life.ended(right);
    }
  }

  public StoreId self() {
    return self;
  }

  /** Returns the lease state that all regions share. It must be connected to the owner regions. */
  public SharedLeaseContext leases() {
    return services.leases();
  }

  /** Returns the Raft host, for its transport service. */
  public RaftHost raft() {
    return raft;
  }

  public RaftDatabase database() {
    return database;
  }

  /**
   * Starts to merge a region of this store with its right neighbour. The future completes when the
   * merge has started. The left region's log then commits or aborts it.
   *
   * @param expected epoch that the left region must have
   * @param right expected descriptor of the right region; its replicas must be on the same stores
   * @return merge state of the left region; fails with {@link io.quorate.raft.LogException}
   */
  public CompletableFuture<MergeState> merge(
      RegionId left, RegionEpoch expected, RegionDescriptor right) {
    return merges.begin(left, expected, right);
  }

  /**
   * Returns the region that contains the data of a merged region now; empty if this store knows no
   * merge of it.
   */
  public Optional<RegionDescriptor> partOf(RegionId region) {
    return merged.partOf(region).flatMap(this::region).map(RegionHost::descriptor);
  }

  public Optional<RegionHost> region(RegionId id) {
    return Optional.ofNullable(hosts.get(id));
  }

  /** Returns all replicas on this store, by region id. */
  public Collection<RegionHost> regions() {
    return Collections.unmodifiableCollection(hosts.values());
  }

  /**
   * Returns the ids of all replicas on this store by region, including those that wait for a
   * snapshot.
   */
  public Map<RegionId, Long> held() {
    return life.held();
  }

  boolean holds(RegionId region) {
    return life.has(region);
  }

  boolean wasRemoved(RegionId region) {
    return store.hasTombstone(region);
  }

  /** Returns the keys of which the region's replica has data, even if it is stopped or corrupt. */
  Optional<KeyRange> storedRange(RegionId region) {
    return region(region)
        .map(RegionHost::descriptor)
        .or(() -> store.has(region)
            ? store.regions().stream().filter(one -> one.id().equals(region)).findAny()
            : Optional.empty())
        .map(RegionDescriptor::range);
  }

  /** Returns the permanently stopped replicas on this store, with the reasons. */
  public Map<RegionId, String> failures() {
    Map<RegionId, String> failures = new TreeMap<>();
    life.corruptReplicas().forEach((region, corruption) -> failures.put(region, corruption.why()));
    hosts.forEach(
        (region, host) -> host.failure().ifPresent(reason -> failures.put(region, reason)));
    return failures;
  }

  /** Returns the ids of corrupt replicas on this store by region. They wait to be replaced. */
  public Map<RegionId, Long> corruptReplicas() {
    Map<RegionId, Long> corruptReplicas = new TreeMap<>();
    life.corruptReplicas()
        .forEach((region, corruption) -> corruptReplicas.put(region, corruption.replica()));
    return corruptReplicas;
  }

  /** Returns the replicas that are leaders, as far as they know. */
  public List<RegionHost> led() {
    return hosts.values().stream().filter(RegionHost::leading).toList();
  }

  /** Returns those of the leaders that have work or a deadline, such as locks or leases. */
  public List<RegionHost> activeLeaders() {
    return active().stream().filter(RegionHost::leading).toList();
  }

  /** Returns the regions with a permanently removed replica on this store. */
  public List<RegionId> tombstones() {
    return store.tombstones();
  }

  /** Returns the greatest revision that this store has seen, in its data or from the oracle. */
  public long highestRevision() {
    return hosts.values().stream()
        .mapToLong(RegionHost::lastRevision)
        .reduce(services.oracle().newestKnown().revision(), Math::max);
  }

  public RequestLimits requestLimits() {
    return services.config().requestLimits();
  }

  /** Rounds of reads that shared a confirmation of leadership, and the reads in them. */
  public BatchCounter readRounds() {
    return readRounds;
  }

  /** Returns the number of records that the regions have read from the database. */
  public long recordsRead() {
    return store.recordsRead();
  }

  public SplitPreparationLoop splitPreparation() {
    return splitPreparation;
  }

  /** Removes old versions; to be told how far it may. */
  public GcLoop history() {
    return history;
  }

  /** Frees the space of all removed versions. Reads and writes continue meanwhile. */
  public CompletableFuture<Void> defragment() {
    return compactions.defragment();
  }

  /** Stops the regions, the logs and the threads, and closes the database. */
  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    history.close();
    throttle.close();
    compactions.close();
    splitPreparation.close();
    splits.close();
    life.close();
    threads.stopTicks();
    raft.close();
    hosts.values().forEach(RegionHost::close);
    threads.close();
    database.close();
  }
}
