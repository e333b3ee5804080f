package io.quorate.region.storage;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Import;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Result;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.command.lease.LeaseKeyCommand;
import io.quorate.region.command.txn.DeleteLockedKeys;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.RangeResult;
import io.quorate.region.mvcc.Version;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.WriteBatch;

/** Deletions and imports of large ranges on one replica, with restarts between their steps. */
class WholeRangesTest {
  private static final int KEYS = 3_000;
  private static final MvccReader.Bounds BOUNDS = new MvccReader.Bounds(64 << 20, true);
  private static final KeyRange DELETED = KeyRange.of(key(10), key(KEYS - 10));
  private static final TxnId TXN = new TxnId(1, 2);
  private static final RegionId ID = new RegionId(1);

  @TempDir
  Path directory;

  private TestStore store;
  private RegionStore region;
  private long revision = 1;
  private final List<Mutation> events = new ArrayList<>();

  @BeforeEach
  void open() {
    store = new TestStore(directory.resolve("store"), SharedStoreConfig.defaults());
    region = store.create(ID.value(), KeyRange.ALL);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Bytes key(int number) {
    return utf8("key/" + (100_000 + number));
  }

  private static Import batch(int from, int to) {
    Random random = new Random(from);
    return new Import(IntStream.range(from, to)
        .mapToObj(number -> {
          byte[] value = new byte[number % 100 == 0 ? number * 5 : 1000];
          random.nextBytes(value);
          return new Import.Entry(key(number), Bytes.wrap(value));
        })
        .toList());
  }

  private LogCommands entry(Command... commands) {
    List<LoggedCommand> logged = Stream.of(commands)
        .map(command -> new LoggedCommand(
            LoggedCommand.needsRevision(command) ? ++revision : 0,
            region.descriptor().epoch().version(),
            IdempotencyKey.NONE,
            command))
        .toList();
    return LogCodec.decode(LogCodec.encode(LogCommands.of(region.descriptor().epoch(), logged)));
  }

  /** Applies the commands as one entry, and returns the outcome of the last one. */
  private Outcome apply(Command... commands) {
    List<Outcome> outcomes = Entries.apply(
        region,
        Entries.next(region, entry(commands).commands()),
        session -> events.addAll(session.events()));
    return outcomes.get(outcomes.size() - 1);
  }

  private void restart() {
    store.reopen();
    region = store.store().open(ID);
  }

  private Prewrite lock(int sub) {
    WriteLock.Intent intent =
        WriteLock.Intent.deleting(sub, new WriteLock.DeletedRange(DELETED.end(), false));
    return new Prewrite(
        new LockHolder(TXN, 2, utf8("primary"), 1000),
        new ReadWriteSet(List.of(new ReadWriteSet.Write(DELETED.start(), intent)), List.of()),
        List.of());
  }

  private static ResolveLocks resolve(ResolveLocks.Fate fate, long at) {
    return new ResolveLocks(List.of(new ResolveLocks.Resolution(TXN, fate, at, List.of(DELETED))));
  }

  private static boolean hasMore(Outcome outcome) {
    return ((Result.Released) ((Outcome.Done) outcome).result()).more();
  }

  private static RefusalCode code(Outcome outcome) {
    return ((Outcome.Refused) outcome).refusal().code();
  }

  private RangeResult read(long at) {
    RangeQuery all = RangeQuery.of(KeyRange.ALL).at(at);
    RangeResult found = read(all);
    List<KeyVersion> reversed = new ArrayList<>(
        read(all.sortedBy(RangeQuery.Target.KEY, RangeQuery.Order.DESCEND)).items());
    Collections.reverse(reversed);
    assertThat(reversed).isEqualTo(found.items());
    return found;
  }

  private RangeResult read(RangeQuery query) {
    return ((Result.Found) ((Outcome.Done) region.read(query, revision, 0, BOUNDS)).result())
        .range();
  }

  private long fileBytes() {
    return DataRange.fileBytes(
        store.store().database().db(),
        store.store().database().family(StoreDatabase.HEADS),
        DataRange.lower(KeyRange.ALL),
        DataRange.upper(Bytes.EMPTY));
  }

  @Test
  void aDeletionIsWholeForReadersAtEachOfItsSteps() {
    apply(batch(0, KEYS));
    apply(lock(0), lock(7), lock(0));
    long commit = ++revision;
    assertThat(code(region.read(RangeQuery.of(KeyRange.ALL), revision, 0, BOUNDS)))
        .isEqualTo(RefusalCode.LOCKED);
    events.clear();
    int steps = 0;
    for (boolean more = true; more; steps++) {
      more = hasMore(apply(resolve(ResolveLocks.Fate.COMMITTED, commit)));
      restart();
      if (more) {
        // Late or wrong messages change nothing.
        apply(
            lock(0),
            resolve(ResolveLocks.Fate.ROLLED_BACK, 0),
            resolve(ResolveLocks.Fate.PUSHED, commit + 5));
        assertThat(region.lockConflict(key(KEYS - 11), List.of(TXN))).isPresent();
      }
      assertThat(read(commit).items()).hasSize(20);
      assertThat(read(commit).count()).isEqualTo(20);
      assertThat(read(commit - 1).items()).hasSize(KEYS);
    }
    assertThat(steps).isEqualTo(3);
    assertThat(region.locks().isEmpty()).isTrue();
    assertThat(events)
        .isEqualTo(IntStream.range(0, KEYS - 20)
            .mapToObj(i -> new Mutation(key(10 + i), Version.tombstone(commit, 7 + i)))
            .toList());
  }

  @Test
  void aStepInTheMiddleFreesItsKeysAndKeepsTheOrderOfEvents() {
    apply(batch(0, KEYS), lock(7));
    long commit = ++revision;
    events.clear();
    DeleteLockedKeys middle = new DeleteLockedKeys(TXN, commit, key(2_000), 7 + 1_990, 5);

    apply(new DeleteLockedKeys(new TxnId(9, 9), commit, key(100), 0, 5), middle, middle);
    restart();
    List<Mutation> tombstones = new ArrayList<>(events);
    assertThat(tombstones).hasSize(5);
    assertThat(apply(Put.of(key(2_004), utf8("new")))).isInstanceOf(Outcome.Done.class);
    assertThat(region.newest(key(2_004)).version()).isEqualTo(1);
    assertThat(code(apply(Put.of(key(1_999), utf8("new"))))).isEqualTo(RefusalCode.LOCKED);
    assertThat(code(apply(Put.of(key(2_005), utf8("new"))))).isEqualTo(RefusalCode.LOCKED);
    assertThat(read(commit - 1).count()).isEqualTo(KEYS);
    assertThat(read(commit).count()).isEqualTo(20);

    events.clear();
    while (hasMore(apply(middle, resolve(ResolveLocks.Fate.COMMITTED, commit)))) {
      assertThat(read(revision).count()).isEqualTo(21);
    }
    tombstones.addAll(events);
    assertThat(region.locks().isEmpty()).isTrue();
    assertThat(region.newest(key(2_004)).value()).isEqualTo(utf8("new"));
    assertThat(tombstones.stream().sorted(Comparator.comparing(Mutation::key)))
        .isEqualTo(IntStream.range(0, KEYS - 20)
            .mapToObj(i -> new Mutation(key(10 + i), Version.tombstone(commit, 7 + i)))
            .toList());
  }

  @Test
  void aLockedRangeTakesNoWriteAndNoSplit() {
    Put inside = Put.of(key(500), utf8("new"));
    assertThat(code(apply(lock(0), inside))).isEqualTo(RefusalCode.LOCKED);
    assertThat(code(apply(inside))).isEqualTo(RefusalCode.LOCKED);
    assertThat(code(apply(new DeleteRange(KeyRange.of(key(20), key(30)), false))))
        .isEqualTo(RefusalCode.LOCKED);
    assertThat(apply(Put.of(DELETED.end(), utf8("beside")))).isInstanceOf(Outcome.Done.class);
    Split split = new Split(
        region.descriptor().epoch(),
        List.of(new Split.NewRegion(key(500), new RegionId(2), List.of(2L))));
    assertThat(region.changes().judge(split)).isInstanceOf(Outcome.Refused.class);

    assertThat(apply(resolve(ResolveLocks.Fate.ROLLED_BACK, 0), inside))
        .isInstanceOf(Outcome.Done.class);
    assertThat(region.changes().judge(split)).isInstanceOf(Outcome.Split.class);
  }

  @Test
  void oneEntrySeesWhereItsOwnStepHasMovedTheLock() {
    apply(batch(0, KEYS), lock(0));
    ResolveLocks step = resolve(ResolveLocks.Fate.COMMITTED, ++revision);
    assertThat(apply(step, Put.of(key(11), utf8("new")))).isInstanceOf(Outcome.Done.class);
    assertThat(code(apply(step, Put.of(key(KEYS - 11), utf8("new")))))
        .isEqualTo(RefusalCode.LOCKED);
    assertThat(hasMore(apply(step))).isFalse();
    assertThat(read(revision).items()).hasSize(21);
  }

  @Test
  void anImportIsAFileAndCanBeRepeated() {
    Import batch = batch(0, KEYS);
    apply(batch);
    assertThat(fileBytes()).as("without a flush").isGreaterThan(2_000_000);
    apply(batch);
    restart();
    assertThat(events).hasSize(KEYS);
    assertThat(region.newest(key(1)).value()).isEqualTo(batch.entries().get(1).value());
    assertThat(code(apply(batch(KEYS - 1, KEYS + 5)))).isEqualTo(RefusalCode.INVALID_ARGUMENT);
    assertThat(read(revision).items()).hasSize(KEYS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFileWithoutItsEntryIsRemovedAfterACrashOrASnapshot(boolean snapshot) throws Exception {
    apply(Put.of(utf8("other"), utf8("stays")));
    try (ApplySession session = region.begin()) {
      var _ = session.apply(region.appliedIndex() + 1, 1, entry(batch(0, KEYS)));
      Objects.requireNonNull(store.store().ingestion())
          .ingest(ID, session.mutations(), new VersionWrite(store.store()));
    }
    assertThat(read(revision).items()).hasSize(1 + KEYS);
    if (snapshot) {
      SnapshotTransfers.replace(store, store, region);
    } else {
      restart();
    }
    assertThat(read(revision).items()).hasSize(1);
    apply(batch(0, KEYS));
    restart();
    assertThat(events).hasSize(1 + KEYS);
    assertThat(read(revision).items()).hasSize(1 + KEYS);
  }

  @Test
  void filesShrinkAfterAReplicaIsRemoved() {
    apply(batch(0, KEYS));
    RangeCompactor compactor = new RangeCompactor(store.store());
    compactor.compactUnowned();
    assertThat(fileBytes()).isGreaterThan(2_000_000);
    try (WriteBatch batch = new WriteBatch()) {
      store.store().destroy(batch, ID, Optional.of(KeyRange.ALL), new Tombstone(1, 1));
      store.database().write(batch);
    }
    assertThat(Objects.requireNonNull(store.store().database().heads()).getAll(List.of(key(1))))
        .containsOnlyNulls();
    compactor.compactUnowned();
    assertThat(fileBytes()).isZero();
  }

  @Test
  void filesOfARemovedReplicaWaitWhileTheStoreWritesFiles() {
    RangeCompactor compactor = new RangeCompactor(store.store());
    compactor.compactUnowned();
    apply(batch(0, KEYS));
    try (WriteBatch batch = new WriteBatch()) {
      store.store().destroy(batch, ID, Optional.of(KeyRange.ALL), new Tombstone(1, 1));
      store.database().write(batch);
    }
    compactor.compactUnowned();
    assertThat(fileBytes()).isGreaterThan(2_000_000);
    compactor.compactUnowned();
    assertThat(fileBytes()).isZero();
  }

  /** Collects garbage in steps of a few records, and returns the number of versions that remain. */
  private long collectAt(long safePoint) {
    region
        .changes()
        .advanceGcSafePoint(region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(safePoint));
    GcPass pass = region.clean().orElseThrow();
    for (long visited = 0; !pass.step(7); visited = pass.looked()) {
      assertThat(pass.looked() - visited).isLessThanOrEqualTo(7);
    }
    return region.measure(Long.MAX_VALUE).versions();
  }

  @Test
  void deletedKeysDoNotReturnIfTheirRestoredVersionsShareAPosition() {
    revision = 10;
    apply(new Restore(IntStream.range(0, 3)
        .mapToObj(number -> new KeyVersion(key(number), new Version(5, 0, 5, 1, 0, utf8("old"))))
        .toList()));
    apply(new DeleteRange(KeyRange.of(key(0), key(2)), false));

    assertThat(collectAt(revision + 1)).isOne();
  }

  @Test
  void aDeletionAtTheSafePointFreesTheValuesAndKeepsItsEvents() {
    apply(batch(0, 100));
    apply(new DeleteRange(KeyRange.of(key(0), key(100)), false));

    assertThat(collectAt(revision)).isEqualTo(100);
    assertThat(region
            .changeReader()
            .scanAll(KeyRange.ALL, ChangeRevision.endOf(0), revision, 200)
            .changes())
        .hasSize(100)
        .allMatch(IndexedChange::delete);
  }

  @Test
  void aClosedLeaseKeepsItsKeysAndTakesNoOthers() {
    Command attach = new LeaseKeyCommand.Attach(7, 1, KeyRange.ALL, 100);
    apply(attach, new Put(key(1), utf8("held"), 7, false, false, false));

    apply(new LeaseKeyCommand.Close(key(0), 7, 1));
    region.changes().advanceGcSafePoint(region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(99));

    assertThat(code(apply(attach))).isEqualTo(RefusalCode.LEASE_NOT_FOUND);
    assertThat(code(apply(new Put(key(2), utf8("late"), 7, false, false, false))))
        .isEqualTo(RefusalCode.LEASE_NOT_FOUND);
    assertThat(region.head(key(1)).lease()).isEqualTo(7);
    apply(new LeaseKeyCommand.DeleteKeys(key(0), 7, 1));
    assertThat(region.head(key(1)).isLive()).isFalse();
  }

  @Test
  void aTransactionKeepsAClosedLeaseAndTheRevocationWaitsForIt() {
    apply(
        new LeaseKeyCommand.Attach(7, 1, KeyRange.ALL, 100),
        new Put(key(1), utf8("held"), 7, false, false, false));
    apply(new LeaseKeyCommand.Close(key(0), 7, 1));
    ReadWriteSet.Write keeping = new ReadWriteSet.Write(
        key(1), new WriteLock.Intent(0, false, 0, utf8("kept")), Optional.empty(), true);
    Command deleteKeys = new LeaseKeyCommand.DeleteKeys(key(0), 7, 1);

    apply(new Prewrite(
        new LockHolder(TXN, revision, utf8("primary"), 1000),
        new ReadWriteSet(List.of(keeping), List.of()),
        List.of()));

    assertThat(code(apply(deleteKeys))).isEqualTo(RefusalCode.LOCKED);
    apply(new ResolveLocks(List.of(new ResolveLocks.Resolution(
        TXN, ResolveLocks.Fate.COMMITTED, ++revision, List.of(KeyRange.ALL)))));
    assertThat(region.newest(key(1)))
        .returns(utf8("kept"), Version::value)
        .returns(7L, Version::lease);
    apply(deleteKeys);
    assertThat(region.head(key(1)).isLive()).isFalse();
  }

  @Test
  void aCorruptFileFailsAReadOfSeveralKeys() throws Exception {
    apply(batch(0, 10));
    store.database().flush();
    store.close();
    try (Stream<Path> files = Files.list(directory.resolve("store"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".sst")).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        if (new String(bytes, StandardCharsets.ISO_8859_1).contains("name" + StoreDatabase.HEADS)) {
          bytes[0] ^= 1;
          Files.write(file, bytes);
        }
      }
    }
    store = new TestStore(directory.resolve("store"), SharedStoreConfig.defaults());
    region = store.store().open(ID);
    apply(Put.of(utf8("other"), utf8("in memory")));

    assertThatThrownBy(() -> region.load(List.of(utf8("other"), key(1), key(2))))
        .hasMessageContaining("checksum mismatch");
  }

  @Test
  void aRevisionIsSettledOnlyWithItsLocks() {
    apply(batch(0, 20));
    long before = revision;
    try (ApplySession session = region.begin()) {
      session.apply(region.appliedIndex() + 1, 1, entry(lock(0), Put.of(key(1), utf8("later"))));
      session.commit(() -> assertThat(region.settledRevision()).isEqualTo(before));
    }
    assertThat(region.settledRevision()).isEqualTo(revision);
  }

  @Test
  void aCheckFindsAHeadThatDiffersFromItsVersions() throws Exception {
    apply(batch(0, 10));
    apply(Put.of(key(3), Bytes.wrap(new byte[Head.MAX_IN_PLACE_BYTES + 1])));
    store
        .store()
        .database()
        .db()
        .delete(store.store().database().family(StoreDatabase.HEADS), HeadIndex.storageKey(key(3)));
    try (RegionChecksum checksum = region.sum(1, 0)) {
      assertThat(checksum.wronglyIndexedKeys()).startsWith(key(3));
    }
  }
}
