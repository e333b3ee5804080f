package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.concurrent.BatchCounter;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimGroup;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.merge.MergeLimits;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.merge.MergeLoop;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import io.quorate.region.serve.lease.SharedLeaseContext;
import io.quorate.region.serve.watch.IdleRegions;
import io.quorate.region.serve.watch.ResolvedRevisionLoop;
import io.quorate.region.serve.watch.ResolvedRevisionTransport;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.RegionChecksum;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.TestStore;
import io.quorate.region.watch.WatchConnection;
import io.quorate.region.watch.WatchFactory;
import io.quorate.region.watch.WatchLimits;
import io.quorate.region.watch.WatchSink;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;

/**
 * A part of the keyspace on three stores. It starts as one region, which is then split and merged.
 * Logs and oracle are simulated.
 */
final class SimRegions {
  /**
   * Ids are part of keys, and so of the order in hash tables. They must not depend on the tests
   * that used other databases before.
   */
  private static final Map<RaftDatabase, AtomicLong> LAST_IDS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final long TICK_NANOS = 50_000_000;
  private static final int TICKS_TO_RESOLVE = 20;

  final SimScheduler scheduler;
  final SimOracle oracle;
  final Bytes prefix;
  final RegionDescriptor first;
  private final AtomicLong lastId;
  private SimFaults faults;
  private final List<SimDisk> disks;
  private final RegionHostConfig config;
  final Map<RegionId, SimGroup<EntryResult>> groups = new TreeMap<>();
  private final List<Map<RegionId, RegionHost>> running = new ArrayList<>();
  private final List<Integer> lives = new ArrayList<>();
  private final Map<RegionId, List<String>> evaluated = new HashMap<>();
  private final Map<RegionHost, RegionStateMachine> machines = new HashMap<>();
  /** One per life of a store. */
  private final Map<Integer, MergeLoop> merging = new HashMap<>();

  private final Map<Integer, ResolvedRevisionTransport> resolvedRevisions = new HashMap<>();
  private final Map<Integer, Map<RegionId, ResolvedRevisionLoop>> loops = new HashMap<>();

  private final Map<Integer, IdleRegions> idle = new HashMap<>();

  private final Map<Integer, SharedLeaseContext> leaseContexts = new TreeMap<>();

  /** The sizes of the messages about idle regions so far. */
  final List<Integer> idleMessages = new ArrayList<>();

  /** If set, these messages arrive once and in time, at the stores that pass the test. */
  @Nullable
  IntPredicate receivesIdleMessages;

  /** Whether all other messages between stores arrive once and in time. */
  boolean reliableMessages;

  /** Whether stores exchange resolved revisions. */
  boolean followers;

  /** Compacted revision: watches that start below it are refused. */
  long compacted;

  private int ticks;
  int splits;
  int mergesBegun;
  int merges;
  /** Small limits, so that queues overflow and slices end anywhere. */
  private final WatchFactory watchFactory = new WatchFactory(
      new WatchLimits(600, 2_000, 20_000, 1_500, 300, 7, 5, 1000, 1), new SimpleMeterRegistry());
  /** Client of the regions for the owner regions of leases. */
  LeaseOwnerClient ownerClient = LeaseOwnerClient.NONE;

  LeaseConfig leases = LeaseConfig.defaults();

  SimRegions(
      SimScheduler scheduler,
      SimOracle oracle,
      SimFaults faults,
      List<RaftDatabase> databases,
      RegionHostConfig config) {
    this.scheduler = scheduler;
    this.oracle = oracle;
    this.faults = faults;
    this.disks = databases.stream().map(SimDisk::new).toList();
    this.config = config;
    this.lastId = LAST_IDS.computeIfAbsent(databases.get(0), first -> new AtomicLong(1 << 20));
    RegionId id = newId();
    // Short, so that the range also contains lease ids, which have eight bytes.
    this.prefix =
        Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt((int) id.value()).array());
    List<Peer> peers = new ArrayList<>();
    for (int store = 1; store <= databases.size(); store++) {
      peers.add(Peer.voter(store, newId().value()));
    }
    this.first = new RegionDescriptor(id, KeyRange.prefix(prefix), RegionEpoch.FIRST, peers);
    List<ReplicaId> voters = peers.stream()
        .map(peer -> new ReplicaId(peer.store().value(), peer.replica()))
        .toList();
    groups.put(
        id,
        new SimGroup<>(
            scheduler,
            new GroupSeed(new GroupId(id.value()), 1, 1, Membership.ofVoters(voters)),
            faults));
    for (int store = 1; store <= databases.size(); store++) {
      running.add(new TreeMap<>());
      lives.add(0);
      try (WriteBatch batch = new WriteBatch()) {
        shared(store).create(batch, first, 1, 1);
        disks.get(store - 1).write(batch);
      }
      disks.get(store - 1).sync();
      start(store);
    }
    tick();
  }

  private RegionId newId() {
    return new RegionId(lastId.incrementAndGet());
  }

  /** Changes the faults of all logs. */
  void setFaults(SimFaults next) {
    faults = next;
    groups.values().forEach(group -> group.setFaults(next));
  }

  int stores() {
    return disks.size();
  }

  /** One per life of a store. All regions of the store share its cache, as in a real process. */
  private final Map<Integer, SharedStore> caches = new HashMap<>();

  private SharedStore shared(int store) {
    return caches.computeIfAbsent(store, one -> disks.get(one - 1).open());
  }

  SimGroup<EntryResult> group(RegionId id) {
    SimGroup<EntryResult> found = groups.get(id);
    if (found == null) {
      throw new AssertionError("no log was seeded for region " + id);
    }
    return found;
  }

  /** Returns the regions on the store's disk, in key order. */
  List<RegionDescriptor> onDisk(int store) {
    return shared(store).regions().stream()
        .filter(region -> region.range().start().startsWith(prefix))
        .sorted(Comparator.comparing(region -> region.range().start()))
        .toList();
  }

  void start(int store) {
    lives.set(store - 1, lives.get(store - 1) + 1);
    merging.put(store, newLoop(store));
    shared(store).replicas().forEach((region, record) -> {
      if (record.state() == ReplicaRecord.State.MERGED) {
        endLog(store, region);
      }
    });
    for (RegionDescriptor region : onDisk(store)) {
      startRegion(store, shared(store).open(region.id()));
    }
  }

  boolean isUp(int store) {
    return !running.get(store - 1).isEmpty();
  }

  private void startRegion(int store, RegionStore region) {
    RegionDescriptor descriptor = region.descriptor();
    ReplicaId self =
        new ReplicaId(store, descriptor.peerOn(new StoreId(store)).orElseThrow().replica());
    RegionStateMachine machine = new RegionStateMachine(
        region,
        new RegionStateMachine.Parts(
            new SimSplitListener(store),
            new SimEndings(store),
            inThisLife(store, task -> scheduler.after(1000, task)),
            watchFactory));
    SimOracle.Port port = oracle.port(machine.lastRevision());
    StoreServices around = new StoreServices(
        config,
        MoveLimits.defaults(),
        port,
        inThisLife(store, scheduler),
        inThisLife(store, task -> scheduler.after(scheduler.pick(0, 3_000_000), task)),
        inThisLife(store, task -> scheduler.after(scheduler.pick(0, 3_000_000), task)),
        scheduler::nanos,
        scheduler::after,
        new RegionListener() {
          @Override
          public void onChanged(RegionHost changed) {}

          @Override
          public void onFailed(RegionHost failed, String reason) {
            throw new AssertionError("the replica stopped: " + reason);
          }
        },
        leaseContexts.computeIfAbsent(store, this::newLeaseContext),
        loop(store, descriptor.id(), port),
        new SpaceGate(),
        new BatchCounter());
    SimGroup<EntryResult> group = group(descriptor.id());
    RegionHost host = RegionHost.start(around, machine, group.start(self, machine));
    running.get(store - 1).put(descriptor.id(), host);
    machines.put(host, machine);
  }

  private Executor inThisLife(int store, Executor executor) {
    return disks.get(store - 1).untilCrash(executor);
  }

  /** Returns the transport of a store without followers. */
  static ResolvedRevisionTransport noFollowers() {
    return new ResolvedRevisionTransport(id -> Optional.empty(), (to, bytes) -> {}, task -> {});
  }

  private ResolvedRevisionLoop loop(int store, RegionId region, Oracle port) {
    ResolvedRevisionTransport reported =
        resolvedRevisions.computeIfAbsent(store, this::newResolvedRevisionLoop);
    ResolvedRevisionLoop created =
        new ResolvedRevisionLoop(port, reported, idle.computeIfAbsent(store, this::newIdleRegions));
    loops.computeIfAbsent(store, one -> new HashMap<>()).put(region, created);
    return created;
  }

  private IdleRegions newIdleRegions(int store) {
    int life = life(store);
    return new IdleRegions(
        oracle.port(0),
        id -> host(store, id),
        (to, bytes) -> {
          if (life(store) == life) {
            sendIdleMessage(store, (int) to.value(), bytes);
          }
        },
        new Random(1000L * life + store));
  }

  private void sendIdleMessage(int from, int to, byte[] bytes) {
    idleMessages.add(bytes.length);
    LongConsumer send = delay -> scheduler.after(delay, () -> {
      IdleRegions there = idle.get(to);
      if (there != null) {
        assertThat(there.onStoreMessage(from, bytes)).isTrue();
      }
    });
    if (receivesIdleMessages == null) {
      sendLater(to, send);
    } else if (receivesIdleMessages.test(to)) {
      // The store with the lower id is nearer.
      send.accept(100_000L * to);
    }
  }

  private ResolvedRevisionTransport newResolvedRevisionLoop(int store) {
    int life = lives.get(store - 1);
    return new ResolvedRevisionTransport(
        id -> host(store, id),
        (to, bytes) -> sendLater(
            (int) to.value(),
            delay -> scheduler.after(delay, () -> {
              ResolvedRevisionTransport there = resolvedRevisions.get((int) to.value());
              if (there != null) {
                boolean known = there.onStoreMessage(
                    store,
                    bytes,
                    host -> Optional.ofNullable(loops
                            .getOrDefault((int) to.value(), Map.of())
                            .get(host.descriptor().id()))
                        .ifPresent(loop -> loop.want(host)));
                assertThat(known).isTrue();
              }
            })),
        task -> {
          if (followers) {
            scheduler.after(scheduler.pick(0, 2_000_000), () -> {
              if (lives.get(store - 1) == life) {
                task.run();
              }
            });
          }
        });
  }

  /** Delivers a message late, twice or not at all. */
  private void sendLater(int to, LongConsumer send) {
    assertThat(to).isBetween(1, stores());
    if (reliableMessages) {
      send.accept(scheduler.pick(1000, 5_000_000));
      return;
    }
    int copies = scheduler.chance(0.1) ? 0 : scheduler.chance(0.1) ? 2 : 1;
    for (int i = 0; i < copies; i++) {
      send.accept(
          scheduler.chance(0.05)
              ? scheduler.pick(0, 3_000_000_000L)
              : scheduler.pick(1000, 5_000_000));
    }
  }

  private SharedLeaseContext newLeaseContext(int store) {
    SharedLeaseContext created = new SharedLeaseContext(leases, scheduler.nanos());
    created.connect((lease, range) -> ownerClient.register(lease, range), () -> {});
    created
        .times()
        .connect((to, bytes) -> sendLater(
            (int) to.value(),
            delay -> scheduler.after(delay, () -> {
              SharedLeaseContext there = leaseContexts.get((int) to.value());
              if (there != null) {
                assertThat(there.times().onStoreMessage(store, bytes)).isTrue();
              }
            })));
    return created;
  }

  /** Returns the leases of all regions on the store's disk. */
  List<LeaseRecord> leasesOnDisk(int store) {
    return onDisk(store).stream()
        .flatMap(region ->
            open(store, region.id()).leaseRecords().owned(region.range(), 10_000).stream())
        .toList();
  }

  /** Returns the keys that exist on the store's disk. */
  List<Bytes> live(int store, Collection<Bytes> keys) {
    List<Bytes> live = new ArrayList<>();
    for (RegionDescriptor region : onDisk(store)) {
      RegionStore there = open(store, region.id());
      keys.stream()
          .filter(key -> region.range().contains(key) && there.newest(key).isLive())
          .forEach(live::add);
    }
    return live;
  }

  /** Returns all running replicas of a store. */
  List<RegionHost> hosts(int store) {
    return List.copyOf(running.get(store - 1).values());
  }

  /** Stops all replicas of a store at once. Its disk may lose what was not synced. */
  void crash(int store) {
    running
        .get(store - 1)
        .forEach((id, host) -> group(id)
            .stop(new ReplicaId(
                store,
                host.descriptor().peerOn(new StoreId(store)).orElseThrow().replica())));
    running.get(store - 1).clear();
    merging.remove(store);
    resolvedRevisions.remove(store);
    loops.remove(store);
    idle.remove(store);
    leaseContexts.remove(store);
    lives.set(store - 1, lives.get(store - 1) + 1);
    caches.remove(store);
    disks.get(store - 1).crash(scheduler);
  }

  Optional<RegionHost> host(int store, RegionId region) {
    return Optional.ofNullable(running.get(store - 1).get(region));
  }

  /**
   * Opens a watch stream to a store. After a crash of the store it must be closed and opened again.
   */
  WatchConnection connect(int store, WatchSink sink) {
    return watchFactory.connect(
        sink,
        inThisLife(store, task -> scheduler.after(scheduler.pick(0, 2_000_000), task)),
        () -> compacted,
        ticket -> host(store, ticket.region())
            .ifPresentOrElse(
                host -> host.watches().submit(ticket),
                () -> ticket.reject(new RegionError.RegionNotFound(ticket.region(), "not here"))));
  }

  /**
   * Returns the newest known region that contains the key: from running replicas, or from the disks
   * if there are none.
   */
  RegionDescriptor freshest(Bytes key) {
    RegionDescriptor best = null;
    for (Map<RegionId, RegionHost> store : running) {
      for (RegionHost host : store.values()) {
        best = fresher(best, host.descriptor(), key);
      }
    }
    for (int store = 1; best == null && store <= stores(); store++) {
      for (RegionDescriptor region : onDisk(store)) {
        best = fresher(best, region, key);
      }
    }
    if (best == null) {
      throw new AssertionError("nobody owns " + key);
    }
    return best;
  }

  private static @Nullable RegionDescriptor fresher(
      @Nullable RegionDescriptor best, RegionDescriptor other, Bytes key) {
    boolean isFresher = best == null || other.epoch().version() > best.epoch().version();
    return other.range().contains(key) && isFresher ? other : best;
  }

  /** Sends a request to the real leader of the key's region. It may get no response. */
  void send(Bytes key, Request.Builder request, Consumer<Response> sink) {
    RegionDescriptor region = freshest(key);
    request.setRegionId(region.id().value()).setEpoch(Wire.epoch(region.epoch()));
    int leader = leaderStore(region.id());
    if (leader != 0) {
      host(leader, region.id())
          .ifPresent(host -> host.handle(new RegionRequest(request.build(), "", 0, 7), sink));
    }
  }

  int life(int store) {
    return lives.get(store - 1);
  }

  /** Opens a region from the store's disk. A running region keeps its only state in memory. */
  RegionStore open(int store, RegionId region) {
    return shared(store).opened(region).orElseGet(() -> shared(store).open(region));
  }

  int leaderStore(RegionId region) {
    SimGroup<EntryResult> group = groups.get(region);
    return group == null
        ? 0
        : group.leader().map(leader -> (int) leader.store()).orElse(0);
  }

  /** Requests that the region's leader hands over to the next store. It may fail. */
  void transferLeader(RegionId region) {
    int leader = leaderStore(region);
    if (leader != 0) {
      StoreId next = new StoreId(leader % stores() + 1L);
      host(leader, region)
          .ifPresent(host -> Futures.onComplete(
              host.transferLeadership(host.descriptor().peerOn(next).orElseThrow()),
              (done, failure) -> {}));
    }
  }

  /** Elects a running replica in each group without a leader. */
  void electMissing() {
    groups.values().forEach(group -> {
      if (group.leader().isEmpty()) {
        group.electAny();
      }
    });
  }

  /**
   * Requests a split from the region's leader. It may be refused, lost, or have an unknown outcome.
   */
  void split(RegionId region, List<Bytes> keys) {
    int leader = leaderStore(region);
    if (leader == 0) {
      return;
    }
    host(leader, region).ifPresent(host -> {
      RegionDescriptor now = host.descriptor();
      List<Split.NewRegion> newRegions = keys.stream()
          .map(key -> new Split.NewRegion(
              key, newId(), now.peers().stream().map(peer -> newId().value()).toList()))
          .toList();
      Futures.onComplete(host.split(new Split(now.epoch(), newRegions)), (parts, failure) -> {
        if (parts != null) {
          splits++;
        }
      });
    });
  }

  /**
   * Requests a merge of the region with its right neighbour, as the left leader knows it. It may be
   * refused, lost or aborted.
   */
  void join(RegionId left) {
    int leader = leaderStore(left);
    MergeLoop loop = merging.get(leader);
    if (leader == 0 || loop == null) {
      return;
    }
    host(leader, left).ifPresent(host -> {
      RegionDescriptor now = host.descriptor();
      running.get(leader - 1).values().stream()
          .map(RegionHost::descriptor)
          .filter(other -> other.range().start().equals(now.range().end()))
          .findFirst()
          .ifPresent(right -> {
            Futures.onComplete(loop.begin(left, now.epoch(), right), (begun, failure) -> {
              if (failure == null) {
                mergesBegun++;
              }
            });
          });
    });
  }

  /** Returns whether a running replica is in a merge. */
  boolean isMerging() {
    return running.stream()
        .flatMap(store -> store.values().stream())
        .anyMatch(host -> host.mergeState().isUnderWay());
  }

  private MergeLoop newLoop(int store) {
    MergeLoop.StoreContext storeContext = new MergeLoop.StoreContext() {
      @Override
      public StoreId self() {
        return new StoreId(store);
      }

      @Override
      public Collection<RegionHost> regions() {
        return List.copyOf(running.get(store - 1).values());
      }

      @Override
      public Optional<RegionHost> region(RegionId id) {
        return host(store, id);
      }

      @Override
      public void sendMessage(StoreId to, byte[] bytes) {
        sendLater(
            (int) to.value(),
            delay -> scheduler.after(delay, () -> {
              MergeLoop there = merging.get((int) to.value());
              if (there != null) {
                there.onStoreMessage(store, bytes);
              }
            }));
      }

      @Override
      public void sync() {
        disks.get(store - 1).sync();
      }
    };
    return new MergeLoop(
        storeContext,
        new MergeLimits(Duration.ofMillis(300), Duration.ofMillis(20)),
        inThisLife(store, task -> scheduler.after(scheduler.pick(0, 2_000_000), task)),
        scheduler::nanos);
  }

  private void endLog(int store, RegionId region) {
    try (WriteBatch batch = new WriteBatch()) {
      shared(store).endOfLog(batch, region);
      disks.get(store - 1).write(batch);
    }
  }

  private final class SimEndings implements MergeListener {
    private final int store;
    private final int life;

    SimEndings(int store) {
      this.store = store;
      this.life = lives.get(store - 1);
    }

    @Override
    public void frozen(RegionId right, MergeState.Frozen by) {
      MergeLoop loop = merging.get(store);
      if (loop != null) {
        loop.frozen(right, by);
      }
    }

    @Override
    public void ended(RegionId right, RegionDescriptor whole) {
      checkTiling(store);
      if (evaluated.computeIfAbsent(whole.id(), id -> new ArrayList<>()).isEmpty()
          || !evaluated.get(whole.id()).contains(whole.toString())) {
        evaluated.get(whole.id()).add(whole.toString());
        merges++;
      }
      host(store, right).ifPresent(host -> {
        host.onEnded(whole);
        // The store may crash before it stops the region.
        scheduler.after(scheduler.pick(0, 20_000_000), () -> {
          if (lives.get(store - 1) == life) {
            long replica =
                host.descriptor().peerOn(new StoreId(store)).orElseThrow().replica();
            group(right).stop(new ReplicaId(store, replica));
            Optional.ofNullable(machines.get(host))
                .ifPresent(ended -> ended
                    .watchers()
                    .end(new RegionError.RegionNotFound(right, "it is part of " + whole), true));
            running.get(store - 1).remove(right);
            endLog(store, right);
          }
        });
      });
    }
  }

  private void tick() {
    running.forEach(store -> List.copyOf(store.values()).forEach(RegionHost::tick));
    merging.values().forEach(MergeLoop::wake);
    idle.values().forEach(IdleRegions::tick);
    leaseContexts.values().forEach(context -> context.times().tick(scheduler.nanos()));
    caches.forEach((store, shared) -> {
      if (isUp(store)) {
        TestStore.count(shared);
      }
    });
    if (followers && ++ticks % TICKS_TO_RESOLVE == 0) {
      loops.forEach((store, regions) -> regions.forEach(
          (id, loop) -> host(store, id).ifPresent(one -> loop.wantAll(List.of(one)))));
    }
    scheduler.after(TICK_NANOS, this::tick);
  }

  /** Returns the checksums of all replicas on the store's disk. */
  Map<RegionId, RegionChecksum.Sum> sums(int store) {
    Map<RegionId, RegionChecksum.Sum> sums = new TreeMap<>();
    for (RegionDescriptor region : onDisk(store)) {
      try (RegionChecksum sum = open(store, region.id()).sum(0, 0)) {
        sums.put(region.id(), sum.run());
        assertThat(sum.wrongCounters())
            .as("CountersAreExact on store %s", store)
            .isEmpty();
      }
    }
    return sums;
  }

  /** Checks that the store's regions cover the range without gaps or overlaps. */
  void checkTiling(int store) {
    Bytes at = first.range().start();
    for (RegionDescriptor region : onDisk(store)) {
      assertThat(region.range().start()).as("RangesTile on store %s", store).isEqualTo(at);
      at = region.range().end();
    }
    assertThat(at).as("RangesTile on store %s", store).isEqualTo(first.range().end());
  }

  private final class SimSplitListener implements SplitListener, SplitGroupSeeder {
    private final int store;
    private final int life;

    SimSplitListener(int store) {
      this.store = store;
      this.life = lives.get(store - 1);
    }

    @Override
    public SplitGroupSeeder seeds() {
      return this;
    }

    @Override
    public void born(Outcome.Split split, List<RegionStore> children, boolean campaign) {
      List<String> words = evaluated.computeIfAbsent(split.parent().id(), id -> new ArrayList<>());
      String message = split.regions().toString();
      if (!words.contains(message)) {
        words.add(message);
      }
      checkTiling(store);
      // The store may crash before it starts the new regions.
      for (RegionStore child : children) {
        scheduler.after(scheduler.pick(0, 5_000_000), () -> {
          RegionId id = child.descriptor().id();
          if (lives.get(store - 1) == life && host(store, id).isEmpty()) {
            startRegion(store, child);
            if (campaign) {
              host(store, id).orElseThrow().campaign();
            }
          }
        });
      }
    }

    @Override
    public StoreId self() {
      return new StoreId(store);
    }

    @Override
    public boolean isHere(GroupId group) {
      return host(store, new RegionId(group.value())).isPresent();
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {
      SimGroup<EntryResult> known = groups.computeIfAbsent(
          new RegionId(seed.group().value()), id -> new SimGroup<>(scheduler, seed, faults));
      assertThat(known.seed()).as("ReplicasSplitAlike").isEqualTo(seed);
    }
  }

  /** Returns a loop whose messages to other stores are lost. */
  static ResolvedRevisionLoop withoutOtherStores(Oracle oracle) {
    return new ResolvedRevisionLoop(
        oracle,
        noFollowers(),
        new IdleRegions(
            oracle, id -> Optional.empty(), (to, bytes) -> {}, new SplittableRandom(1)));
  }
}
