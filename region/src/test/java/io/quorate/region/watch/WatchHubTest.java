package io.quorate.region.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.memory.Spool;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchEvent;
import io.quorate.proto.WatchResponse;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Operation;
import io.quorate.region.command.Put;
import io.quorate.region.command.Split;
import io.quorate.region.command.Txn;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.order.ResolvedRevision;
import io.quorate.region.storage.ApplySession;
import io.quorate.region.storage.GcPass;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.Tombstone;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * One hub over a real region. The test serves the watchers step by step, and checks what they
 * receive and when.
 */
class WatchHubTest {
  private static final WatchLimits SMALL = new WatchLimits(500, 1000, 2000, 400, 300, 4, 3, 10, 1);

  @TempDir
  Path directory;

  private TestStore disk;
  private RegionStore store;
  private WatchHub hub;
  private WatchConnection connection;
  private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
  private final WatchFactory watchFactory = new WatchFactory(SMALL, metrics);
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<WatchResponse> observed = new ArrayList<>();
  private boolean ready = true;
  private long compacted;
  private Runnable whileReading = () -> {};
  private long revision = 10;
  private long deletionBudget = Long.MAX_VALUE;
  private int wants;

  @BeforeEach
  void open() {
    disk = new TestStore(directory, SharedStoreConfig.defaults());
    store = disk.create(1, KeyRange.ALL);
    hub = watchFactory.hub(store, reason -> {
      throw new AssertionError(reason);
    });
    connect(NamespaceKeys.DEFAULT);
  }

  private void connect(int namespace) {
    connection = watchFactory.connect(
        new WatchSink() {
          @Override
          public int namespace() {
            return namespace;
          }

          @Override
          public boolean ready() {
            return ready;
          }

          @Override
          public void send(WatchResponse message) {
            observed.add(message);
          }

          @Override
          public void flush() {}
        },
        tasks::add,
        () -> {
          whileReading.run();
          return compacted;
        },
        ticket -> {
          if (ticket.epochVersion() != store.descriptor().epoch().version()
              || !ticket.admit(hub, () -> wants++)) {
            ticket.reject(new RegionError.EpochMismatch(List.of(store.descriptor()), "moved"));
          }
        });
  }

  @AfterEach
  void close() {
    disk.close();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private long apply(Command command) {
    revision += 2;
    try (ApplySession session = store.begin(deletionBudget)) {
      var _ = session.apply(
          store.appliedIndex() + 1,
          1,
          LogCommands.of(
              store.descriptor().epoch(),
              List.of(new LoggedCommand(
                  LoggedCommand.needsRevision(command) ? revision : 0,
                  store.descriptor().epoch().version(),
                  IdempotencyKey.NONE,
                  command))));
      List<Mutation> written = session.mutations();
      session.commit(() -> hub.applied(
          store.lastRevision(), written, session.unlistedChanges(), session.previousVersions()));
      if (session.changesLocks()) {
        hub.unlocked();
      }
    }
    return revision;
  }

  private static final TxnId TXN = new TxnId(1, 1);

  /** Locks a key for a transaction over several regions. The key is the primary. */
  private void prewrite(String key) {
    Bytes primary = Bytes.utf8(key);
    var _ = apply(new Prewrite(
        new LockHolder(TXN, revision, primary, 1000),
        new ReadWriteSet(
            List.of(new ReadWriteSet.Write(
                primary, new WriteLock.Intent(0, false, 0, Bytes.utf8("txn")))),
            List.of()),
        List.of()));
  }

  private void commit(String key, long at) {
    var _ = apply(new PrimaryTxnCommand.Commit(TXN, Bytes.utf8(key), at, List.of()));
  }

  @Test
  void eventsBehindALockFollowItsCommit() {
    watch(1, KeyRange.ALL, 1);
    watch(2, KeyRange.single(Bytes.utf8("c")), 1);
    long first = put("a", "1");
    prewrite("b");
    long at = revision;
    long after = put("c", "1");
    runTasks();
    assertThat(reported(1)).containsExactly("put " + first + " a=1<");
    assertThat(reported(2)).as("no lock in its range").containsExactly("put " + after + " c=1<");
    assertThat(last().getResolved()).isLessThanOrEqualTo(after);

    commit("b", at);
    runTasks();
    assertThat(reported(1))
        .containsExactly(
            "put " + first + " a=1<", "put " + at + " b=txn<", "put " + after + " c=1<");
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "outside"})
  void aRequestThatALockKeepsFromAdvancingWaitsForItsRelease(String locked) {
    watch(1, KeyRange.single(Bytes.utf8("b")), 1);
    prewrite(locked);
    long at = revision;
    connection.progress(1);
    assertThat(wants).as("the first request can advance the watch").isEqualTo(1);
    hub.resolved(new ResolvedRevision(
        1, store.locks().lowestCommit() - 1, store.appliedIndex(), store.lastRevision()));
    runTasks();

    connection.progress(1);
    assertThat(wants).isEqualTo(1);
    assertThat(hub.needsResolvedRevision()).as("the next tick responds").isTrue();

    commit(locked, at);
    assertThat(wants).isEqualTo(2);
  }

  @Test
  void newWatcherReadsUpToALockAndContinuesAfterIt() {
    long first = put("a", "1");
    prewrite("b");
    long at = revision;
    long after = put("c", "1");
    watch(1, KeyRange.ALL, 1);
    assertThat(reported(1)).containsExactly("put " + first + " a=1<");
    long more = put("d", "1");
    runTasks();
    assertThat(reported(1)).hasSize(1);
    assertThat(tasks).isEmpty();

    commit("b", at);
    runTasks();
    assertThat(reported(1))
        .containsExactly(
            "put " + first + " a=1<",
            "put " + at + " b=txn<",
            "put " + after + " c=1<",
            "put " + more + " d=1<");
  }

  /** The read from disk finds the event, and apply reports it again. */
  @Test
  void changeCommittedDuringCatchUpIsDeliveredOnce() {
    long first = put("a", "1");
    prewrite("b");
    long at = revision;
    long after = put("c", "1");
    int[] readings = {0};
    whileReading = () -> {
      // The first read ends at the lock, the second one continues behind it.
      if (++readings[0] == 2) {
        commit("b", at);
      }
    };
    watch(1, KeyRange.ALL, 1);
    runTasks();
    assertThat(readings[0]).isGreaterThanOrEqualTo(2);
    assertThat(reported(1))
        .containsExactly(
            "put " + first + " a=1<", "put " + at + " b=txn<", "put " + after + " c=1<");
  }

  @Test
  void queueOverflowBehindALockIsReadAfterItsRelease() {
    watch(1, KeyRange.ALL, 1);
    prewrite("b");
    long at = revision;
    List<String> expected = new ArrayList<>(List.of("put " + at + " b=txn<"));
    for (int i = 0; i < 30; i++) {
      long written = put("k" + i, "some value that takes room");
      expected.add("put " + written + " k" + i + "=some value that takes room<");
      runTasks();
    }
    assertThat(reported(1)).isEmpty();

    commit("b", at);
    runTasks();
    assertThat(reported(1)).isEqualTo(expected);
  }

  @Test
  void aTransactionThatIsRolledBackLetsTheWatchersGo() {
    watch(1, KeyRange.ALL, 1);
    prewrite("b");
    long after = put("c", "1");
    runTasks();
    assertThat(reported(1)).isEmpty();

    apply(new PrimaryTxnCommand.RollBack(TXN, 10, Bytes.utf8("b"), List.of()));
    runTasks();
    assertThat(reported(1)).containsExactly("put " + after + " c=1<");
  }

  private long put(String key, String value) {
    return apply(Put.of(Bytes.utf8(key), Bytes.utf8(value)));
  }

  private void watch(long id, KeyRange range, long start) {
    connection.create(
        new WatchSpec(id, range, start, false, false, true, false),
        new RegionId(1),
        store.descriptor().epoch().version());
    runTasks();
  }

  /** Returns the events that a watch has received, as text. */
  private List<String> reported(long id) {
    List<String> reported = new ArrayList<>();
    for (WatchResponse response : observed) {
      if (response.getWatchId() == id) {
        for (ByteString bytes : response.getEventsList()) {
          reported.add(text(bytes));
        }
      }
    }
    return reported;
  }

  private static String text(ByteString bytes) {
    try {
      WatchEvent event = WatchEvent.parseFrom(bytes);
      return (event.getDelete() ? "del " : "put ")
          + event.getKv().getModRevision()
          + " "
          + event.getKv().getKey().toStringUtf8()
          + "="
          + event.getKv().getValue().toStringUtf8()
          + "<"
          + event.getPrevious().getValue().toStringUtf8();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private WatchResponse last() {
    return observed.get(observed.size() - 1);
  }

  @Test
  void watcherReceivesCreatedAndThenAppliedChanges() {
    watch(1, KeyRange.single(Bytes.utf8("a")), 1);
    assertThat(observed).hasSize(1);
    assertThat(observed.get(0).getCreated()).isTrue();
    put("a", "1");
    put("b", "1");
    apply(new DeleteRange(KeyRange.ALL, false));
    runTasks();
    assertThat(reported(1)).containsExactly("put 12 a=1<", "del 16 a=<1");
    assertThat(last().getResolved()).isEqualTo(16);
  }

  @Test
  void thePastIsReadAndTheFutureIsAwaited() {
    put("a", "1");
    put("a", "2");
    put("b", "3");
    watch(1, KeyRange.ALL, 14);
    watch(2, KeyRange.ALL, 20);
    assertThat(reported(1)).containsExactly("put 14 a=2<1", "put 16 b=3<");
    put("a", "4");
    runTasks();
    assertThat(reported(2)).isEmpty();
    put("a", "5");
    runTasks();
    assertThat(reported(1)).endsWith("put 18 a=4<2", "put 20 a=5<4");
    assertThat(reported(2)).containsExactly("put 20 a=5<4");
  }

  @Test
  void oneThatDoesNotReadLosesItsQueueAndNoEvent() {
    watch(1, KeyRange.ALL, 1);
    ready = false;
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      expected.add("put " + put("key" + i, "value") + " key" + i + "=value<");
      runTasks();
    }
    assertThat(reported(1)).isEmpty();
    ready = true;
    connection.wake();
    runTasks();
    assertThat(reported(1)).isEqualTo(expected);
    put("last", "one");
    runTasks();
    assertThat(reported(1)).hasSize(41);
  }

  @Test
  void watcherResumesFromItsLastProgressWhenItsQueueIsDropped() {
    watch(1, KeyRange.single(Bytes.utf8("rare")), 1);
    put("a", "1");
    long resolved = put("a", "2");
    connection.progress(1);
    hub.resolved(new ResolvedRevision(
        store.descriptor().epoch().version(), resolved, store.appliedIndex(), resolved));
    runTasks();
    assertThat(last().getResolved()).isEqualTo(resolved);
    compacted = resolved;
    ready = false;
    for (int i = 0; i < 40; i++) {
      put("rare", "value");
      runTasks();
    }
    ready = true;
    connection.wake();
    runTasks();
    assertThat(reported(1)).hasSize(40);
  }

  @Test
  void revisionArrivesInOneResponseOrAsMarkedFragments() {
    watch(1, KeyRange.ALL, 1);
    List<Operation> puts = new ArrayList<>();
    for (int i = 10; i < 40; i++) {
      puts.add(Put.of(Bytes.utf8("k" + i), Bytes.utf8("v")));
    }
    apply(new Txn(List.of(), puts, List.of()));
    runTasks();
    assertThat(reported(1)).hasSize(30);
    List<WatchResponse> pieces =
        observed.stream().filter(response -> response.getEventsCount() > 0).toList();
    assertThat(pieces.size()).isGreaterThan(1);
    for (WatchResponse piece : pieces.subList(0, pieces.size() - 1)) {
      assertThat(piece.getFragment()).isTrue();
      assertThat(piece.getResolved()).isZero();
    }
    assertThat(pieces.get(pieces.size() - 1).getFragment()).isFalse();
    assertThat(last().getResolved()).isEqualTo(12);
  }

  @Test
  void belowTheCompactedRevisionItIsRefusedWithIt() {
    put("a", "1");
    put("a", "2");
    compacted = 14;
    watch(1, KeyRange.ALL, 13);
    assertThat(last().getRefused().getCode()).isEqualTo(RefusalCode.COMPACTED);
    assertThat(last().getRefused().getCompacted()).isEqualTo(14);
    watch(2, KeyRange.ALL, 14);
    assertThat(reported(2)).containsExactly("put 14 a=2<1");
    // A resumed watch has missed nothing if nothing was written since.
    compacted = 100;
    connection.create(
        new WatchSpec(3, KeyRange.ALL, 50, false, false, false, true), new RegionId(1), 1);
    runTasks();
    assertThat(last().getCreated()).isTrue();
    watch(4, KeyRange.ALL, 50);
    assertThat(last().getRefused().getCompacted()).isEqualTo(100);
    assertThat(connection.watches()).isEqualTo(2);
  }

  /** As in etcd, all events at the compacted revision are available, including deletions. */
  @Test
  void watchAtTheGcSafePointReceivesAllEventsOfThatRevision() {
    put("a", "1");
    put("b", "1");
    long gcSafePoint = apply(new DeleteRange(KeyRange.ALL, false));
    put("c", "1");
    store
        .changes()
        .advanceGcSafePoint(store.appliedIndex() + 1, 1, new AdvanceGcSafePoint(gcSafePoint));
    assertThat(store.gcSafePoint()).isEqualTo(gcSafePoint);
    GcPass pass = store.clean().orElseThrow();
    assertThat(pass.step(1000)).isTrue();
    assertThat(pass.removed()).as("the deleted values").isEqualTo(2);
    watch(1, KeyRange.ALL, gcSafePoint);
    assertThat(reported(1)).containsExactly("del 16 a=<", "del 16 b=<", "put 18 c=1<");
    watch(2, KeyRange.ALL, gcSafePoint - 1);
    assertThat(last().getRefused().getCompacted()).isEqualTo(gcSafePoint);
    // When the safe point rises further, nothing remains of the deleted keys.
    store
        .changes()
        .advanceGcSafePoint(store.appliedIndex() + 1, 1, new AdvanceGcSafePoint(Long.MAX_VALUE));
    assertThat(store.gcSafePoint()).isEqualTo(19);
    pass = store.clean().orElseThrow();
    assertThat(pass.step(1000)).isTrue();
    assertThat(pass.removed()).as("the tombstones").isEqualTo(2);
    watch(3, KeyRange.ALL, 19);
    assertThat(last().getCreated()).isTrue();
  }

  @Test
  void requestedProgressFollowsAppliedEvents() {
    watch(1, KeyRange.ALL, 1);
    connection.progress(1);
    assertThat(wants).isEqualTo(1);
    assertThat(hub.needsResolvedRevision()).isTrue();
    long version = store.descriptor().epoch().version();
    hub.resolved(new ResolvedRevision(version + 1, 99, 5, 0));
    runTasks();
    assertThat(last().getResolved()).as("of another shape").isNotEqualTo(99);
    // It depends on a command that is applied but not reported yet.
    hub.resolved(new ResolvedRevision(version, 12, 2, 12));
    runTasks();
    assertThat(last().getResolved()).isNotEqualTo(12);
    put("a", "1");
    runTasks();
    assertThat(reported(1)).hasSize(1);
    assertThat(last().getResolved()).isEqualTo(12);
    assertThat(hub.needsResolvedRevision()).isFalse();
    int before = observed.size();
    hub.resolved(new ResolvedRevision(version, 50, 2, 12));
    runTasks();
    assertThat(observed).as("nobody asked").hasSize(before);
  }

  @Test
  void onlyWatchersOfASplitOffRangeMove() {
    put("a", "1");
    put("x", "1");
    watch(1, KeyRange.single(Bytes.utf8("a")), 1);
    watch(2, KeyRange.single(Bytes.utf8("x")), 1);
    watch(3, KeyRange.ALL, 1);
    split("m");
    hub.reshaped(new RegionError.EpochMismatch(List.of(store.descriptor()), "cut"));
    put("x", "2");
    runTasks();
    assertThat(reported(2)).endsWith("put 16 x=2<1");
    assertThat(observed.stream()
            .filter(WatchResponse::hasMoved)
            .map(WatchResponse::getWatchId)
            .toList())
        .containsExactlyInAnyOrder(1L, 3L);
    assertThat(connection.watches()).isEqualTo(1);
    hub.end(new RegionError.Unavailable("gone"), /* all= */ true);
    runTasks();
    assertThat(last().hasMoved()).isTrue();
    assertThat(connection.watches()).isZero();
  }

  /**
   * Found by soak-watch with seed 2101: most watchers missed what a transaction wrote into a part
   * of the region that was split off after the key was locked. They were served between the split
   * and its notification, when no lock held them back any more.
   */
  @Test
  void lockOnASplitOffRangeBlocksProgressUntilTheWatcherMoves() {
    prewrite("b");
    long at = revision;
    watch(1, KeyRange.ALL, 1);
    long after = put("x", "1");
    runTasks();
    RegionStore child = split("m");
    assertThat(child.locks().isEmpty()).isFalse();
    assertThat(store.locks().isEmpty()).isTrue();
    hub.unlocked();
    runTasks();
    hub.resolved(new ResolvedRevision(
        store.descriptor().epoch().version(), after + 10, store.appliedIndex(), after));
    runTasks();
    hub.reshaped(new RegionError.EpochMismatch(List.of(store.descriptor()), "cut"));
    runTasks();
    assertThat(reported(1)).isEmpty();
    assertThat(last().hasMoved()).isTrue();
    assertThat(observed)
        .allSatisfy(response -> assertThat(response.getResolved()).isLessThan(at));
  }

  private RegionStore split(String at) {
    Split split = new Split(
        store.descriptor().epoch(),
        List.of(new Split.NewRegion(Bytes.utf8(at), new RegionId(2), List.of(22L))));
    return store
        .changes()
        .split(store.appliedIndex() + 1, 1, split, new NoSeeds())
        .born()
        .get(0);
  }

  @Test
  void withoutTheAncestorsChangeIndexTheDataIsScanned() {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      expected.add("put " + put("a" + i % 3, "v" + i) + " a" + i % 3 + "=v" + i + "<"
          + (i < 3 ? "" : "v" + (i - 3)));
    }
    loseChangeIndex();
    watch(1, store.descriptor().range(), 1);
    expected.add("put " + put("a0", "new") + " a0=new<v18");
    runTasks();
    assertThat(reported(1)).isEqualTo(expected);
  }

  /** Moves the keys before "m" to a region that then leaves the store. The hub is told nothing. */
  private void loseFirstKeys() {
    RegionStore child = split("m");
    child.end(() -> {
      try (WriteBatch batch = new WriteBatch()) {
        disk.store()
            .destroy(
                batch,
                new RegionId(2),
                Optional.of(child.descriptor().range()),
                new Tombstone(22, 9));
        disk.database().write(batch);
      }
    });
  }

  @Test
  void aCatchUpThatIsLateForASplitSendsNothing() {
    for (int i = 0; i < 40; i++) {
      put("a", "v" + i);
    }
    whileReading = () -> {
      whileReading = () -> {};
      loseFirstKeys();
    };
    watch(1, KeyRange.single(Bytes.utf8("a")), 1);
    assertThat(observed).singleElement().matches(WatchResponse::hasMoved);
  }

  @Test
  void aPreviousValueThatIsReadTooLateEndsTheWatch() {
    put("a", "too long to be kept with the event".repeat(20));
    watch(1, KeyRange.single(Bytes.utf8("a")), revision + 1);
    observed.clear();
    put("a", "new");
    loseFirstKeys();
    runTasks();
    assertThat(observed).singleElement().matches(WatchResponse::hasMoved);
  }

  @Test
  void aCommandThatIsAppliedAfterTheReplicasEndIsNoEvent() {
    watch(1, KeyRange.ALL, 1);
    observed.clear();
    store.end(() -> {});
    put("a", "never written");
    runTasks();
    assertThat(observed).singleElement().matches(WatchResponse::hasMoved);
  }

  /** Continues with the left part of a split, on a store that no longer has the parent. */
  private void loseChangeIndex() {
    RegionStore child = split("m");
    try (WriteBatch batch = new WriteBatch()) {
      disk.store()
          .destroy(
              batch, new RegionId(1), Optional.of(store.descriptor().range()), new Tombstone(1, 9));
      disk.database().write(batch);
    }
    store = child;
    hub = watchFactory.hub(child, reason -> {
      throw new AssertionError(reason);
    });
  }

  /** Writes 600 keys, not in key order, and returns their events. */
  private List<String> putScattered() {
    List<String> events = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      String key = "a" + i * 7 % 600;
      events.add("put " + put(key, "v") + " " + key + "=v<");
    }
    return events;
  }

  @Test
  void aNewWatchOfFewKeysDoesNotReadTheChangesOfOthers() {
    long first = put("b2", "1");
    List<String> others = putScattered();
    long second = put("b1", "2");

    watch(1, KeyRange.prefix(Bytes.utf8("b")), 1);
    assertThat(reported(1)).containsExactly("put " + first + " b2=1<", "put " + second + " b1=2<");
    assertThat(metrics.counter("quorate.watch.changes.read").count()).isEqualTo(2);

    watch(2, KeyRange.prefix(Bytes.utf8("a")), 1);
    assertThat(reported(2)).isEqualTo(others);
    assertThat(fullScans()).isZero();
  }

  private double fullScans() {
    return metrics.counter("quorate.watch.full.scans").count();
  }

  @Test
  void catchUpScansTheVersionsOnceAndRespondsAfterEachStep() {
    List<String> expected = putScattered();
    loseChangeIndex();
    watch(1, store.descriptor().range(), 1);
    assertThat(reported(1)).isEqualTo(expected);
    assertThat(fullScans()).isEqualTo(1);
    assertThat(observed.stream().takeWhile(response -> response.getEventsCount() == 0))
        .hasSize(600 / SMALL.fullScanChanges());
  }

  @Test
  void watchThatIsRestartedAllTheTimeContinuesItsScan() {
    List<String> expected = putScattered();
    loseChangeIndex();
    List<String> received = new ArrayList<>();
    long next = 1;
    for (long id = 1; received.size() < expected.size(); id++) {
      assertThat(id).as("restarts").isLessThan(100);
      connection.create(
          new WatchSpec(id, store.descriptor().range(), next, false, false, true, false),
          new RegionId(1),
          store.descriptor().epoch().version());
      tasks.remove().run();
      // The client drops all but the first ten responses.
      observed.subList(Math.min(10, observed.size()), observed.size()).clear();
      received.addAll(reported(id));
      next = Math.max(next, last().getResolved() + 1);
      connection.cancel(id);
      runTasks();
      observed.clear();
    }
    assertThat(received).isEqualTo(expected);
    assertThat(fullScans()).isEqualTo(1);
  }

  @Test
  void fullSpoolEndsOnlyTheWatch() {
    putScattered();
    loseChangeIndex();
    Spool spool = new Spool(directory, 1000);
    hub = new WatchFactory(SMALL, metrics, spool).hub(store, reason -> {
      throw new AssertionError(reason);
    });
    watch(1, store.descriptor().range(), 1);
    assertThat(reported(1)).isEmpty();
    assertThat(last().getMoved().toString()).contains("temporary files");
    assertThat(spool.used()).isZero();
  }

  @Test
  void liveWatchersReceiveShortPreviousValuesWithoutARead() throws RocksDBException {
    put("a", "1");
    watch(1, KeyRange.ALL, revision + 1);
    long second = apply(Put.of(Bytes.utf8("a"), Bytes.utf8("2")));
    long deleted = apply(new DeleteRange(KeyRange.single(Bytes.utf8("a")), false));
    long again = apply(Put.of(Bytes.utf8("a"), Bytes.utf8("3")));
    RaftDatabase database = disk.database();
    database.db().deleteRange(database.family(StoreDatabase.DATA), new byte[0], new byte[] {-1});
    runTasks();
    assertThat(reported(1))
        .containsExactly(
            "put " + second + " a=2<1", "del " + deleted + " a=<2", "put " + again + " a=3<");
  }

  @Test
  void anEventOfANamespaceIsEncodedOnceWithItsVisibleKey() {
    connect(1);
    Bytes stored = NamespaceKeys.prefix(1).concat(Bytes.utf8("a"));
    apply(Put.of(stored, Bytes.utf8("1")));
    watch(1, NamespaceKeys.range(1), revision + 1);
    watch(2, NamespaceKeys.range(1), revision + 1);
    observed.clear();
    long second = apply(Put.of(stored, Bytes.utf8("2")));
    runTasks();
    assertThat(observed.get(0).getEvents(0)).isSameAs(observed.get(1).getEvents(0));
    watch(3, NamespaceKeys.range(1), second);
    assertThat(List.of(reported(1), reported(2), reported(3)))
        .containsOnly(List.of("put " + second + " a=2<1"));
    assertThat(observed)
        .flatMap(WatchResponse::getEventsList)
        .as("neither the key nor that of the previous version has the prefix")
        .noneMatch(event -> event.toString(StandardCharsets.ISO_8859_1).contains("\u00ffns"));
  }

  @Test
  void largePreviousValuesCountTowardsTheSizeOfAResponse() {
    String large = "x".repeat(10_000);
    List<String> keys = List.of("a", "b", "c", "d", "e");
    keys.forEach(key -> put(key, large));
    watch(1, KeyRange.ALL, revision + 1);
    long deleted = apply(new DeleteRange(KeyRange.ALL, false));
    runTasks();
    watch(2, KeyRange.ALL, deleted);
    List<String> expected =
        keys.stream().map(key -> "del " + deleted + " " + key + "=<" + large).toList();
    assertThat(reported(1)).as("live").isEqualTo(expected);
    assertThat(reported(2)).as("from disk").isEqualTo(expected);
    assertThat(observed).allMatch(response -> response.getEventsCount() <= 1);

    connection.create(
        new WatchSpec(3, KeyRange.ALL, deleted, false, false, true, false),
        3,
        new RegionId(1),
        store.descriptor().epoch().version());
    runTasks();
    assertThat(reported(3)).as("from a sub-revision").isEqualTo(expected.subList(3, 5));
    assertThat(last().getResolved()).isEqualTo(deleted);
  }

  @Test
  void idleWatcherReadsABulkDeletionFromDiskAfterACompaction() {
    deletionBudget = 0;
    put("a", "1");
    put("b", "2");
    watch(1, KeyRange.single(Bytes.utf8("b")), revision + 1);
    put("x", "1");
    compacted = put("x", "2");
    long deleted = apply(new DeleteRange(KeyRange.ALL, false));
    runTasks();
    long again = put("b", "3");
    runTasks();
    assertThat(reported(1)).containsExactly("del " + deleted + " b=<2", "put " + again + " b=3<");
  }

  @Test
  void bulkDeletionDuringCatchUpIsDelivered() {
    deletionBudget = 0;
    long first = put("a", "1");
    whileReading = () -> {
      whileReading = () -> {};
      apply(new DeleteRange(KeyRange.ALL, false));
    };
    watch(1, KeyRange.ALL, 1);
    assertThat(reported(1)).containsExactly("put " + first + " a=1<", "del " + revision + " a=<1");
  }

  @Test
  void invalidInputIsRefused() {
    watch(1, KeyRange.of(Bytes.utf8("b"), Bytes.utf8("a")), 1);
    assertThat(last().getRefused().getCode()).isEqualTo(RefusalCode.INVALID_ARGUMENT);
    watch(1, KeyRange.ALL, 0);
    assertThat(last().getRefused().getCode()).isEqualTo(RefusalCode.INVALID_ARGUMENT);
    watch(0, KeyRange.ALL, 1);
    assertThat(last().hasRefused()).isTrue();
    watch(1, KeyRange.ALL, 1);
    watch(1, KeyRange.ALL, 1);
    assertThat(last().hasRefused()).as("an id twice").isTrue();
    connection.cancel(77);
    connection.progress(77);
    runTasks();
    connection.cancel(1);
    runTasks();
    assertThat(last().getCancelled()).isTrue();
    watch(1, KeyRange.ALL, 1);
    assertThat(last().getCreated()).as("an id again, after its end").isTrue();
    for (long id = 2; id <= 11; id++) {
      watch(id, KeyRange.ALL, 1);
    }
    assertThat(last().getMoved().hasServerBusy()).as("one too many").isTrue();
    connection.addToGroup(12, 1);
    watch(12, KeyRange.ALL, 1);
    assertThat(last().hasRefused())
        .as("a client without ranks would keep its other regions")
        .isTrue();
    int before = observed.size();
    connection.close();
    put("a", "1");
    runTasks();
    assertThat(observed).hasSize(before);
  }

  /** A store without other replicas. */
  private static final class NoSeeds implements SplitGroupSeeder {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {}
  }
}
