package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.admission.BackgroundBudget;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftConfig;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.LostLogStore;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Put;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.serve.NoSplitListener;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.Entries;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.Tombstone;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.WriteBatch;

/**
 * Recovery of a replica after a crash or a failure during its creation or removal, on a real
 * database.
 */
class ReplicaLifecycleTest {
  static final RegionId REGION = new RegionId(7);
  static final GroupId GROUP = new GroupId(7);
  static final ReplicaId SELF = new ReplicaId(1, 7);
  static final KeyRange RANGE = KeyRange.of(Bytes.utf8("k"), Bytes.utf8("q"));
  private static final KeyRange NEIGHBOUR = KeyRange.of(Bytes.utf8("q"), Bytes.EMPTY);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  Path directory;

  /** Ignores the notification of a removal, like a process that crashes right after applying it. */
  static final class Deaf implements ReplicaStateMachine.LifecycleListener {
    private int removals;

    @Override
    public void filled(ReplicaStateMachine machine) {}

    @Override
    public void removed(ReplicaStateMachine machine, long membership) {
      removals++;
    }

    @Override
    public void failed(ReplicaStateMachine machine) {}

    @Override
    public void broken(ReplicaStateMachine machine) {}

    @Override
    public void onCorruption(ReplicaStateMachine machine, String reason) {}
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removalInterruptedByACrashIsFinishedAtStart(boolean descriptorKnew) {
    try (TestStore disk = open()) {
      try (RaftHost raft = raft(disk)) {
        make(disk, raft);
      }
      if (descriptorKnew) {
        Deaf deaf = new Deaf();
        machine(disk, deaf).onMembership(5, 2, Membership.ofVoters(List.of(new ReplicaId(2, 8))));
        assertThat(deaf.removals).isEqualTo(1);
      } else {
        disk.store().recordState(REGION, 7, ReplicaRecord.State.REMOVED);
      }
      disk.reopen();
      assertThat(disk.store().replica(REGION).orElseThrow().state())
          .isEqualTo(ReplicaRecord.State.REMOVED);
      long membership = membership(disk);

      try (RaftHost raft = raft(disk)) {
        ReplicaRecovery.recover(disk.store(), disk.database(), raft);
        assertThat(raft.hasState(GROUP)).isFalse();
      }
      disk.reopen();
      assertThat(disk.store().regions())
          .extracting(RegionDescriptor::id)
          .containsExactly(new RegionId(8));
      assertThat(disk.store().tombstone(REGION)).contains(new Tombstone(7, membership));
      assertThat(disk.store().replica(REGION)).isEmpty();
      assertThat(data(disk)).isEqualTo(1);
    }
  }

  @Test
  void stoppedEmptyReplicaReturnsWithWhatItHasLost() {
    try (TestStore disk = open();
        RaftHost raft = raft(disk);
        ReplicaLifecycle life =
            life(disk, raft, new Recorder(new AtomicReference<>(), new AtomicInteger()))) {
      LostLogStore lostLogs = new LostLogStore(disk.database());
      lostLogs.enable();
      try (WriteBatch batch = new WriteBatch()) {
        raft.seed(batch, new GroupSeed(GROUP, 5, 3, Membership.ofVoters(List.of(SELF))));
        disk.database().write(batch);
        batch.clear();
        raft.empty(batch, GROUP);
        disk.database().write(batch);
      }
      disk.store().recordState(REGION, 7, ReplicaRecord.State.EMPTY);
      life.startEmpty();
      Optional<?> lost = lostLogs.read(GROUP);
      assertThat(life.emptyWithoutLeader()).containsExactly(REGION);

      assertThat(life.stopEmpty(REGION)).isTrue();
      assertThat(life.held()).isEmpty();
      assertThat(raft.runs(GROUP)).isFalse();

      life.make(REGION, 7);
      assertThat(life.held()).containsEntry(REGION, 7L);
      assertThat(lostLogs.read(GROUP)).isPresent().isEqualTo(lost);
    }
  }

  @Test
  void frozenReplicaOutlivesItsEmptyNeighbourOnlyWhileThatRuns() {
    RegionId left = new RegionId(5);
    try (TestStore disk = open();
        RaftHost raft = raft(disk);
        ReplicaLifecycle life =
            life(disk, raft, new Recorder(new AtomicReference<>(), new AtomicInteger()))) {
      RegionStore right = make(disk, raft);
      right.changes().merge(3, 1, new MergeStep.Freeze(right.descriptor().epoch(), left, 3));
      life.start(right);
      life.make(left, 50);
      assertThat(life.destroyMerged(REGION, SELF.replica())).isFalse();

      assertThat(life.stopEmpty(left)).isTrue();

      assertThat(life.destroyMerged(REGION, SELF.replica())).isTrue();
    }
  }

  @Test
  void replicaThatStaysIsNotTouchedByAStart() {
    try (TestStore disk = open()) {
      try (RaftHost raft = raft(disk)) {
        make(disk, raft);
        machine(disk, new Deaf())
            .onMembership(5, 2, Membership.ofVoters(List.of(SELF, new ReplicaId(2, 8))));
        ReplicaRecovery.recover(disk.store(), disk.database(), raft);
        assertThat(raft.hasState(GROUP)).isTrue();
      }
      assertThat(disk.store().regions()).hasSize(2);
      assertThat(data(disk)).isEqualTo(2);
    }
  }

  @Test
  void halfInstalledSnapshotIsWipedAtTheStart() throws Exception {
    try (TestStore disk = open()) {
      try (RaftHost raft = raft(disk)) {
        make(disk, raft);
      }
      breakInstall(disk);
      disk.reopen();
      try (RaftHost raft = raft(disk)) {
        ReplicaRecovery.recover(disk.store(), disk.database(), raft);
        ReplicaRecovery.recover(disk.store(), disk.database(), raft);
      }
      assertThat(disk.store().replica(REGION))
          .contains(new ReplicaRecord(7, ReplicaRecord.State.EMPTY, List.of()));
      assertThat(disk.store().regions())
          .extracting(RegionDescriptor::id)
          .containsExactly(new RegionId(8));
      assertThat(disk.store().tombstone(REGION)).isEmpty();
      assertThat(data(disk)).isEqualTo(1);
    }
  }

  @Test
  void failedSnapshotInstallIsRetriedWithoutARestart() throws Exception {
    AtomicReference<ReplicatedLog<EntryResult>> served = new AtomicReference<>();
    AtomicInteger dropped = new AtomicInteger();
    try (TestStore disk = open();
        RaftHost raft = raft(disk)) {
      RegionStore region = make(disk, raft);
      try (ReplicaLifecycle life = new ReplicaLifecycle(
          MoveLimits.defaults(),
          new StoreId(1),
          disk.database(),
          raft,
          disk.store(),
          parts(),
          new BackgroundBudget(),
          new Recorder(served, dropped),
          new Object())) {
        life.start(region);
        ReplicatedLog<EntryResult> log = Objects.requireNonNull(served.get());
        log.campaign();
        await().atMost(TIMEOUT).until(() -> log.leadership().leading());
        breakInstall(disk);
        // An unreadable entry stops the log, like a failed installation.
        Futures.ignore(log.propose(new byte[] {99, 99, 99}, log.leadership().term()));

        await()
            .atMost(TIMEOUT)
            .until(() -> disk.store()
                .replica(REGION)
                .filter(record -> record.state() == ReplicaRecord.State.EMPTY)
                .isPresent());
        await().atMost(TIMEOUT).until(() -> raft.runs(GROUP) && life.has(REGION));
        assertThat(dropped).hasValue(1);
        assertThat(life.held()).containsEntry(REGION, 7L);
        assertThat(data(disk)).isEqualTo(1);
      }
    }
  }

  /** The installation changed nothing yet. The replica is intact, and its log starts again. */
  @Test
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  void replicaWhoseInstallFailedBeforeItBeganIsStartedAgain() throws Exception {
    AtomicReference<ReplicatedLog<EntryResult>> served = new AtomicReference<>();
    AtomicInteger dropped = new AtomicInteger();
    try (TestStore disk = open();
        RaftHost raft = raft(disk)) {
      RegionStore region = make(disk, raft);
      try (ReplicaLifecycle life = life(disk, raft, new Recorder(served, dropped))) {
        life.start(region);
        ReplicatedLog<EntryResult> first = Objects.requireNonNull(served.get());
        ReplicaStateMachine machine = life.machine(REGION).orElseThrow();
        assertThatThrownBy(
                () -> machine.install(directory.resolve("none"), 9, 2, new byte[] {1}, batch -> {}))
            .isInstanceOf(RuntimeException.class);
        assertThat(disk.store().replica(REGION)).isEmpty();
        life.failed(machine);
        await().atMost(TIMEOUT).until(() -> served.get() != first);
        ReplicatedLog<EntryResult> second = Objects.requireNonNull(served.get());
        second.campaign();
        await().atMost(TIMEOUT).until(() -> second.leadership().leading());
        assertThat(dropped).hasValue(1);
        assertThat(data(disk)).isEqualTo(2);
      }
    }
  }

  @Test
  void installThatFailsAgainAndAgainIsLeftAloneInTheEnd() {
    AtomicReference<ReplicatedLog<EntryResult>> served = new AtomicReference<>();
    AtomicInteger dropped = new AtomicInteger();
    try (TestStore disk = open();
        RaftHost raft = raft(disk)) {
      RegionStore region = make(disk, raft);
      try (ReplicaLifecycle life = life(disk, raft, new Recorder(served, dropped))) {
        life.start(region);
        for (int failure = 1; failure <= MoveLimits.defaults().installRetries() + 1; failure++) {
          ReplicaStateMachine machine = life.machine(REGION).orElseThrow();
          assertThatThrownBy(() ->
                  machine.install(directory.resolve("none"), 9, 2, new byte[] {1}, batch -> {}))
              .isInstanceOf(RuntimeException.class);
          life.failed(machine);
          int restarts = Math.min(failure, MoveLimits.defaults().installRetries());
          await().atMost(TIMEOUT).untilAsserted(() -> assertThat(dropped).hasValue(restarts));
          await().atMost(TIMEOUT).until(() -> life.machine(REGION).isPresent());
        }
      }
      assertThat(dropped).hasValue(MoveLimits.defaults().installRetries());
    }
  }

  @Test
  void corruptionOutlivesARestartAndEndsOnlyWithTheProofThatTheRegionDoesWithout() {
    AtomicReference<ReplicatedLog<EntryResult>> served = new AtomicReference<>();
    Recorder recorder = new Recorder(served, new AtomicInteger());
    try (TestStore disk = open()) {
      long membership;
      try (RaftHost raft = raft(disk)) {
        RegionStore region = make(disk, raft);
        membership = region.descriptor().epoch().membership();
        try (ReplicaLifecycle life = life(disk, raft, recorder)) {
          life.start(region);
          life.onCorruption(life.machine(REGION).orElseThrow(), "it differs");
          await().atMost(TIMEOUT).until(() -> !raft.runs(GROUP));
          assertThat(life.corruptReplicas().get(REGION))
              .isEqualTo(new CorruptReplicas.Corruption(7, "it differs"));
        }
      }
      disk.reopen();
      try (RaftHost raft = raft(disk)) {
        ReplicaRecovery.recover(disk.store(), disk.database(), raft);
        try (ReplicaLifecycle life = life(disk, raft, recorder)) {
          life.startEmpty();
          assertThat(raft.runs(GROUP)).isFalse();
          assertThat(life.held()).containsEntry(REGION, 7L);
          assertThat(life.has(REGION)).isTrue();
          assertThat(life.corruptReplicas()).containsOnlyKeys(REGION);
          assertThat(life.destroy(REGION, 7, membership)).as("it is a member").isFalse();
          assertThat(life.destroy(REGION, 6, membership + 1)).as("another one").isFalse();
          assertThat(data(disk)).isEqualTo(2);

          assertThat(life.destroy(REGION, 7, membership + 1)).isTrue();
          assertThat(life.held()).isEmpty();
          assertThat(raft.hasState(GROUP)).isFalse();
        }
      }
      assertThat(disk.store().tombstone(REGION)).contains(new Tombstone(7, membership));
      assertThat(data(disk)).isEqualTo(1);
    }
  }

  static ReplicaLifecycle life(TestStore disk, RaftHost raft, ReplicaLifecycle.Engine engine) {
    return new ReplicaLifecycle(
        MoveLimits.defaults(),
        new StoreId(1),
        disk.database(),
        raft,
        disk.store(),
        parts(),
        new BackgroundBudget(),
        engine,
        new Object());
  }

  record Recorder(AtomicReference<ReplicatedLog<EntryResult>> served, AtomicInteger dropped)
      implements ReplicaLifecycle.Engine {
    @Override
    public boolean running() {
      return true;
    }

    @Override
    public void serve(RegionStateMachine machine, ReplicatedLog<EntryResult> replica) {
      served.set(replica);
    }

    @Override
    public void drop(RegionId region) {
      dropped.incrementAndGet();
    }
  }

  private TestStore open() {
    return new TestStore(directory.resolve("store"), SharedStoreConfig.defaults());
  }

  static RaftHost raft(TestStore disk) {
    return RaftHost.open(
        RaftConfig.defaults(42, 1, 0),
        disk.database(),
        store -> Optional.empty(),
        address -> {
          throw new AssertionError("nobody to connect to");
        },
        new SimpleMeterRegistry());
  }

  private static RegionStateMachine.Parts parts() {
    return new RegionStateMachine.Parts(NoSplitListener.INSTANCE, Runnable::run);
  }

  /** Creates the region with its log and one key, and a neighbour with one key. */
  static RegionStore make(TestStore disk, RaftHost raft) {
    RegionStore region = disk.create(7, RANGE);
    put(region, 2, "k");
    put(disk.create(8, NEIGHBOUR), 2, "q");
    try (WriteBatch batch = new WriteBatch()) {
      raft.seed(batch, new GroupSeed(GROUP, 1, 1, Membership.ofVoters(List.of(SELF))));
      disk.database().write(batch);
    }
    disk.database().sync();
    return region;
  }

  private static ReplicaStateMachine machine(
      TestStore disk, ReplicaStateMachine.LifecycleListener lifecycleListener) {
    return machine(disk, lifecycleListener, REGION, Optional.of(disk.store().open(REGION)));
  }

  static ReplicaStateMachine machine(
      TestStore disk,
      ReplicaStateMachine.LifecycleListener lifecycleListener,
      RegionId region,
      Optional<RegionStore> whole) {
    return new ReplicaStateMachine(
        shared(disk, lifecycleListener), region, new ReplicaId(1, region.value()), whole);
  }

  static ReplicaStateMachine.Shared shared(
      TestStore disk, ReplicaStateMachine.LifecycleListener lifecycleListener) {
    return new ReplicaStateMachine.Shared(
        disk.store(),
        new RangeClaims(disk.store()),
        new SnapshotInstaller(disk.store(), disk.database()),
        parts(),
        new BackgroundBudget(),
        lifecycleListener);
  }

  /** Creates the state after a failed installation whose files cannot be ingested. */
  private void breakInstall(TestStore disk) throws Exception {
    Path files = Files.createDirectories(directory.resolve("files"));
    Files.writeString(files.resolve("data-1.sst"), "no such table");
    try (RangeSnapshot incoming = RangeSnapshot.of(disk.store(), REGION)) {
      assertThatThrownBy(() -> new SnapshotInstaller(disk.store(), disk.database())
              .run(files, 7, Optional.of(RANGE), 9, 2, incoming.description(), batch -> {}))
          .hasMessageContaining("installing region 7");
    }
    assertThat(disk.store().replica(REGION).orElseThrow().state())
        .isEqualTo(ReplicaRecord.State.INSTALLING);
  }

  private static long membership(TestStore disk) {
    return disk.store().regions().stream()
        .filter(region -> region.id().equals(REGION))
        .mapToLong(region -> region.epoch().membership())
        .findFirst()
        .orElseThrow();
  }

  static int data(TestStore disk) {
    return TestStore.versions(disk.store(), KeyRange.ALL).size();
  }

  static void put(RegionStore region, long index, String key) {
    LoggedCommand put = new LoggedCommand(
        index, 1, IdempotencyKey.NONE, Put.of(Bytes.utf8(key), Bytes.utf8("value")));
    Entries.applyAt(region, index, List.of(put));
  }
}
