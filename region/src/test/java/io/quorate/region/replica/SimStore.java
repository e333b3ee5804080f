package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.BackgroundBudget;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.FamilySpec;
import io.quorate.raft.storage.GroupSeeds;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.Outcome;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.serve.HeldBackLog;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.split.SplitListener;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.StoreFamilies;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.rocksdb.WriteBatch;

/**
 * One life of a store in a {@link MoveSimulation}: the server's recovery and
 * {@link ReplicaLifecycle} on a real database. Its Raft host only keeps the state of groups, and
 * runs none. Not thread-safe.
 */
final class SimStore implements ReplicaRunner, SplitListener, SplitGroupSeeder, MergeListener {
  final TestStore disk;
  final ReplicaLifecycle life;
  private final StoreId id;
  private final MoveCluster cluster;
  private final RaftHost raft;
  private final Map<RegionId, SimReplica> replicas = new TreeMap<>();
  private final SteppedThread splits = new SteppedThread();
  private final List<SteppedThread> threads = new ArrayList<>(List.of(splits));

  SimStore(MoveCluster cluster, StoreId id, TestStore disk) {
    this.cluster = cluster;
    this.id = id;
    this.disk = disk;
    this.raft = ReplicaLifecycleTest.raft(disk);
    ReplicaRecovery.recover(disk.store(), disk.database(), raft);
    this.life = new ReplicaLifecycle(
        MoveLimits.defaults().withInstallRetries(Integer.MAX_VALUE),
        id,
        disk.database(),
        raft,
        disk.store(),
        new RegionStateMachine.Parts(this, this, Runnable::run),
        new BackgroundBudget(),
        new ReplicaLifecycleTest.Recorder(new AtomicReference<>(), new AtomicInteger()),
        new Object(),
        this);
  }

  /** Starts the replicas on the disk. */
  void startAll() {
    disk.store().regions().stream()
        .map(region -> disk.store().open(region.id()))
        .toList()
        .forEach(life::start);
    life.startEmpty();
    checkRanges();
  }

  void create(RegionDescriptor region) {
    life.start(new RegionCreator(id, disk.database(), raft, disk.store()).create(region));
  }

  List<SimReplica> replicas() {
    return List.copyOf(replicas.values());
  }

  Optional<SimReplica> replica(RegionId region) {
    return Optional.ofNullable(replicas.get(region));
  }

  /** Runs the next task of a random thread. */
  void step() {
    cluster.any(threads).step();
  }

  boolean isIdle() {
    return threads.stream().allMatch(SteppedThread::isIdle);
  }

  /** Checks that each stored version belongs to exactly one replica or installation. */
  void checkRanges() {
    List<KeyRange> ranges = new ArrayList<>();
    for (RegionDescriptor region : disk.store().regions()) {
      assertThat(ranges)
          .as("NoOverlap: %s on store %s", region, id)
          .noneMatch(region.range()::overlaps);
      ranges.add(region.range());
    }
    disk.store().replicas().values().forEach(marker -> ranges.addAll(marker.ranges()));
    assertThat(TestStore.versions(disk.store(), KeyRange.ALL))
        .filteredOn(version -> ranges.stream().noneMatch(range -> range.contains(version.key())))
        .as("NothingIsLeft outside %s on store %s", ranges, id)
        .isEmpty();
  }

  /** Destroys all replicas, and checks that no record of them or of earlier ones remains. */
  void drain() {
    life.held().forEach((region, replica) -> life.destroy(region, replica, Long.MAX_VALUE));
    for (FamilySpec family : StoreFamilies.all()) {
      if (!family.name().equals(StoreDatabase.META) && disk.database().hasFamily(family.name())) {
        assertThat(disk.records(family.name()))
            .as("NothingIsLeft in %s on store %s", family.name(), id)
            .isEmpty();
      }
    }
    assertThat(disk.store().replicas()).isEmpty();
    assertThat(new GroupSeeds(disk.database()).listGroups()).isEmpty();
  }

  /** Ends this life without a further write. */
  void kill() {
    replicas.values().forEach(SimReplica::kill);
    life.close();
    raft.close();
  }

  @Override
  public ReplicatedLog<EntryResult> start(ReplicaStateMachine machine) {
    SimReplica started = new SimReplica(cluster, this, machine);
    assertThat(replicas.put(machine.region(), started)).as("a second log").isNull();
    started.check();
    return new HeldBackLog(machine.self(), machine);
  }

  @Override
  public void stop(RegionId region) {
    Optional.ofNullable(replicas.remove(region)).ifPresent(SimReplica::stop);
  }

  @Override
  public ExecutorService newThread(String name) {
    SteppedThread thread = new SteppedThread();
    threads.add(thread);
    return thread;
  }

  @Override
  public SplitGroupSeeder seeds() {
    return this;
  }

  @Override
  public void born(Outcome.Split split, List<RegionStore> children, boolean campaign) {
    if (children.stream().anyMatch(child -> life.has(child.descriptor().id()))) {
      cluster.record(MoveEvent.SPLIT_FILLED_AN_EMPTY_REPLICA, id);
    }
    children.forEach(child -> splits.execute(() -> life.start(child)));
  }

  @Override
  public StoreId self() {
    return id;
  }

  @Override
  public boolean isHere(GroupId group) {
    return raft.hasState(group) || replicas.containsKey(new RegionId(group.value()));
  }

  @Override
  public void seed(WriteBatch batch, GroupSeed seed) {
    raft.seed(batch, seed);
  }

  @Override
  public void frozen(RegionId right, MergeState.Frozen by) {}

  @Override
  public void ended(RegionId right, RegionDescriptor whole) {
    life.ended(right);
  }
}
