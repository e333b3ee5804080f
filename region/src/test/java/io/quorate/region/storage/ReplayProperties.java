package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.host.BatchingStateMachine.Prepared;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.Erase;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Restore;
import io.quorate.region.command.Result;
import io.quorate.region.command.Txn;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.HeadHints;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/**
 * Apply is a function of the log. A reference replica applies each entry alone, without a budget,
 * hints or garbage collection. Others differ from it in everything local, and must have the same
 * outcomes and records.
 */
final class ReplayProperties {
  private static final RegionId ID = new RegionId(1);
  private static final int ENTRIES = 250;

  @TempDir
  Path directory;

  private TestStore referenceDisk;
  private RegionStore reference;
  private final List<TestStore> disks = new ArrayList<>();
  private final List<LogEntry> log = new ArrayList<>();
  private final List<List<Outcome>> expected = new ArrayList<>();

  /** How often each rare path was taken. */
  private final Map<String, Integer> paths = new TreeMap<>();

  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @BeforeEach
  void open() {
    referenceDisk =
        disk(new SharedStoreConfig(0).withLayout(TestStore.SMALL_LIMITS), FeatureLevels.NEWEST);
    reference = referenceDisk.create(ID.value(), KeyRange.ALL);
  }

  private TestStore disk(SharedStoreConfig config, int featureLevel) {
    disks.add(new TestStore(directory.resolve("disk-" + disks.size()), config, featureLevel));
    return disks.get(disks.size() - 1);
  }

  @AfterEach
  void close() {
    disks.forEach(TestStore::close);
  }

  @Seeds(5)
  void replicasThatDifferInEverythingLocalReachTheSameState(long seed) throws Exception {
    Random random = new Random(seed);
    SharedStoreConfig cached = SharedStoreConfig.defaults().withApplyBytes(random.nextInt(2_000));
    List<Replica> replicas = List.of(
        new Replica(disk(cached.withLayout(TestStore.SMALL_LIMITS), FeatureLevels.NEWEST), random),
        new Replica(
            disk(
                cached.withCacheBytes(0).withIngestBytes(1),
                FeatureLevels.older(random.nextInt(), FeatureLevels.FIRST)),
            random));
    RandomLog commands = new RandomLog(random, reference);
    List<HeadHints> hints = new ArrayList<>();
    for (int i = 1; i <= ENTRIES; i++) {
      hints.add(0, reference.hints().read(commands.keys()));
      if (random.nextInt(12) == 0) {
        append(ControlCodec.encode(new AdvanceGcSafePoint(commands.earlier())));
      } else {
        append(
            Stream.generate(commands::next).limit(1 + random.nextInt(8)).toList(),
            hints.get(random.nextInt(Math.min(hints.size(), 4))));
      }
      for (Replica replica : replicas) {
        replica.step();
      }
    }
    // What a pass removes at the safe point depends on its time and level. The next one evens it
    // out.
    append(List.of(put(commands.unusedRevision(), Bytes.utf8("last"))), HeadHints.NONE);
    replicas.forEach(Replica::catchUp);
    replicas.forEach(replica -> replica.disk.raiseFeatureLevel(FeatureLevels.NEWEST));
    append(ControlCodec.encode(new AdvanceGcSafePoint(reference.gcSafePoint() + 1)));
    collectGarbage(reference);
    referenceDisk.checkCounters(reference);
    for (Replica replica : replicas) {
      replica.catchUp();
      collectGarbage(replica.region);
      TestStore.count(replica.disk.store());
      assertThat(replica.region.counters()).isPresent().isEqualTo(reference.counters());
      assertThat(replica.region.leaseRecords().count())
          .isEqualTo(
              reference.leaseRecords().owned(KeyRange.ALL, Integer.MAX_VALUE).size());
      Map<String, List<?>> actual = records(replica.disk);
      records(referenceDisk)
          .forEach((kind, all) -> assertThat(List.<Object>copyOf(actual.get(kind)))
              .as(kind)
              .containsExactlyElementsOf(all));
    }
    assertThat(paths)
        .containsKeys(
            "write inside an entry",
            "crash inside an entry",
            "omitted value",
            "bulk deletion",
            "deferred result",
            "stored counters",
            "shared write");
  }

  @Test
  void aHintIsOutdatedByAnEntryThatACrashInterrupted() {
    Bytes key = Bytes.utf8("k");
    Bytes other = Bytes.utf8("other");
    append(List.of(put(2, key)), HeadHints.NONE);
    HeadHints outdated = reference.hints().read(List.of(key));
    append(List.of(put(3, key), put(4, other), put(5, other)), HeadHints.NONE);
    append(List.of(put(6, key)), outdated);
    TestStore disk = disk(new SharedStoreConfig(0), FeatureLevels.NEWEST);
    Replica replica = new Replica(disk, new Random(1));

    try (SharedStore failing = disk.observed(batch -> {
      if (position(disk).isInsideEntry()) {
        throw new Crash();
      }
    })) {
      EntryApplier applier = new EntryApplier(failing.open(ID), 0, replica);
      applier.apply(log.subList(0, 1), 0);
      assertThatThrownBy(() -> applier.apply(log.subList(1, 2), 0)).isInstanceOf(Crash.class);
    }
    replica.reopen();
    replica.catchUp();

    assertThat(replica.region.head(key).version()).isEqualTo(3);
  }

  private static LoggedCommand put(long revision, Bytes key) {
    return new LoggedCommand(revision, 1, IdempotencyKey.NONE, Put.of(key, key));
  }

  @Test
  void theLogHasEveryCommand() {
    RandomLog commands = new RandomLog(new Random(1), reference);
    Set<Class<?>> done = new HashSet<>();
    for (int i = 0; i < 4_000; i++) {
      LoggedCommand next = commands.next();
      if (append(List.of(next), HeadHints.NONE).get(0) instanceof Outcome.Done) {
        done.add(next.command().getClass());
      }
    }
    assertThat(done)
        .containsAll(new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackagesOf(Command.class)
                .stream()
                .filter(type -> type.isAssignableTo(Command.class) && !type.isInterface())
                .<Class<?>>map(JavaClass::reflect)
                .toList());
  }

  @Test
  void aDuplicateWithoutItsFlagIsRecognizedAfterTheCacheHasDroppedIt() {
    IdempotencyKey key = new IdempotencyKey(9, 1, 1, /* repeated= */ false);
    Put put = Put.of(Bytes.utf8("once"), Bytes.EMPTY);
    List<Outcome> first = append(List.of(new LoggedCommand(2, 1, key, put)), HeadHints.NONE);
    append(
        LongStream.range(3, 10_000)
            .mapToObj(at -> new LoggedCommand(
                at,
                1,
                new IdempotencyKey(8, at, at - 1, false),
                Put.of(Bytes.utf8("other"), Bytes.EMPTY)))
            .toList(),
        HeadHints.NONE);
    assertThat(append(List.of(new LoggedCommand(10_000, 1, key, put)), HeadHints.NONE))
        .isEqualTo(first);
  }

  @Test
  void anotherCommandWithAUsedKeyIsNotReportedAsDone() {
    Bytes first = Bytes.utf8("first");
    Bytes other = Bytes.utf8("other");
    IdempotencyKey key = new IdempotencyKey(9, 1, 2, /* repeated= */ true);
    Put put = Put.of(first, first);
    append(List.of(put(2, other), new LoggedCommand(3, 1, key, put)), HeadHints.NONE);

    assertThat(append(
            List.of(
                new LoggedCommand(4, 1, key, new DeleteRange(KeyRange.ALL, true)),
                new LoggedCommand(
                    5, 1, key, new Txn(List.of(), List.of(put, Put.of(other, first)), List.of()))),
            HeadHints.NONE))
        .containsExactly(new Outcome.Forgotten(4), new Outcome.Forgotten(5));
    assertThat(reference.head(other).modRevision()).isEqualTo(2);
  }

  @Test
  void aRefusedRetryIsRememberedAfterARestart() {
    Put keeping = new Put(Bytes.utf8("k"), Bytes.EMPTY, 0, false, true, false);
    List<Outcome> refused = append(
        List.of(new LoggedCommand(2, 1, new IdempotencyKey(9, 1, 1, true), keeping)),
        HeadHints.NONE);
    referenceDisk.forget();
    reference = referenceDisk.store().open(ID);
    append(
        List.of(new LoggedCommand(3, 1, IdempotencyKey.NONE, Put.of(keeping.key(), keeping.key()))),
        HeadHints.NONE);
    assertThat(append(
            List.of(new LoggedCommand(4, 1, new IdempotencyKey(9, 1, 1, false), keeping)),
            HeadHints.NONE))
        .isEqualTo(refused);
  }

  @ParameterizedTest
  @ValueSource(strings = {StoreDatabase.LEASE, StoreDatabase.CHANGES, StoreDatabase.DEDUPE})
  void theChecksumNoticesALostRecord(String family) throws RocksDBException {
    append(
        List.of(
            new LoggedCommand(2, 1, IdempotencyKey.NONE, new LeaseOwnerCommand.Grant(1, 5)),
            new LoggedCommand(3, 1, IdempotencyKey.NONE, Put.of(Bytes.utf8("k"), Bytes.EMPTY)),
            new LoggedCommand(
                4,
                1,
                new IdempotencyKey(9, 1, 3, true),
                new DeleteRange(KeyRange.single(Bytes.utf8("none")), false))),
        HeadHints.NONE);
    long before = checksum(reference);
    RaftDatabase database = referenceDisk.database();
    String record = referenceDisk.records(family).get(0);
    database
        .db()
        .delete(
            database.family(family),
            HexFormat.of().parseHex(record.substring(0, record.indexOf('='))));
    assertThat(checksum(reference)).isNotEqualTo(before);
  }

  private List<Outcome> append(List<LoggedCommand> commands, HeadHints hints) {
    LogCommands entry = LogCommands.of(RegionEpoch.FIRST, commands);
    LogEntry plain = Entries.next(reference, commands);
    // A budget that is never spent.
    expected.add(Entries.apply(reference, Long.MAX_VALUE - Integer.MAX_VALUE, List.of(plain))
        .get(0));
    log.add(new LogEntry(
        plain.index(),
        1,
        Bytes.wrap(LogCodec.encodeHinted(new HintedCommands(entry, hints.encode(commands))))));
    return expected.get(expected.size() - 1);
  }

  private void append(byte[] control) {
    log.add(new LogEntry(reference.appliedIndex() + 1, 1, Bytes.wrap(control)));
    expected.add(List.of());
    control(reference, log.get(log.size() - 1));
  }

  private static void control(RegionStore region, LogEntry entry) {
    region.changes().advanceGcSafePoint(entry.index(), 1, (AdvanceGcSafePoint)
        ControlCodec.decode(entry.data().unsafeArray()));
  }

  private static void collectGarbage(RegionStore region) {
    region.clean().ifPresent(pass -> {
      while (!pass.step(100)) {}
    });
  }

  private static long checksum(RegionStore region) {
    try (RegionChecksum checksum = region.sum(1, 0)) {
      long sum = checksum.run().sum();
      assertThat(checksum.wronglyIndexedKeys()).isEmpty();
      assertThat(checksum.wrongCounters()).isEmpty();
      return sum;
    }
  }

  private static Map<String, List<?>> records(TestStore disk) {
    Map<String, List<?>> records = new TreeMap<>();
    for (String family :
        List.of(StoreDatabase.LEASE, StoreDatabase.LOCK, StoreDatabase.TXN, StoreDatabase.DEDUPE)) {
      records.put(family, disk.records(family));
    }
    records.put("versions", TestStore.versions(disk.store(), KeyRange.ALL));
    records.put("position", List.of(position(disk)));
    records.put(
        "partial entry",
        Stream.ofNullable(disk.store().database().readMeta(RegionMeta.PARTIAL_ENTRY, ID))
            .toList());
    return records;
  }

  private static RegionMeta.Position position(TestStore disk) {
    return RegionMeta.position(
        Objects.requireNonNull(disk.store().database().readMeta(RegionMeta.APPLIED, ID)));
  }

  private void count(String path, boolean taken) {
    if (taken) {
      paths.merge(path, 1, Integer::sum);
    }
  }

  private final class Replica implements EntryApplier.Listener {
    private final TestStore disk;
    private final Random random;
    private RegionStore region;

    Replica(TestStore disk, Random random) {
      this.disk = disk;
      this.random = random;
      this.region = disk.create(ID.value(), KeyRange.ALL);
    }

    void step() throws Exception {
      switch (random.nextInt(16)) {
        case 0, 1, 2, 3, 4 -> catchUp();
        case 5, 6 -> crash();
        case 7 -> region.clean().ifPresent(pass -> pass.step(1 + random.nextInt(30)));
        case 8 -> collectGarbage(region);
        case 9 -> reopen();
        case 10 -> {
          if (random.nextInt(8) == 0) {
            installSnapshot();
          }
        }
        case 11 -> TestStore.count(disk.store());
        default -> region.load(List.of(new Commands(random, Bytes.utf8("k/")).key()));
      }
      disk.checkCounters(region);
    }

    void catchUp() {
      while (region.appliedIndex() < reference.appliedIndex()) {
        applyBatch(region);
      }
      assertThat(checksum(region))
          .as("checksum at entry %d", region.appliedIndex())
          .isEqualTo(checksum(reference));
    }

    private void applyBatch(RegionStore to) {
      int from = (int) (to.appliedIndex() + 1 - log.get(0).index());
      List<LogEntry> batch = log.subList(from, log.size()).stream()
          .limit(1 + random.nextInt(5))
          .takeWhile(entry -> !ControlCodec.isControl(entry.data().unsafeArray()))
          .toList();
      if (batch.isEmpty()) {
        control(to, log.get(from));
        return;
      }
      EntryApplier applier = new EntryApplier(to, oneOf(0, 300, 1_500, 1 << 20), this);
      long resultBytes = oneOf(0, 700, Long.MAX_VALUE);
      Optional<Prepared<EntryResult>> prepared =
          random.nextBoolean() ? applier.prepare(batch, resultBytes) : Optional.empty();
      List<EntryResult> results = prepared
          .filter(this::write)
          .map(shared -> shared.finish().get())
          .orElseGet(() -> applier.apply(batch, resultBytes));
      List<LoggedCommand> commands = batch.stream()
          .flatMap(entry ->
              LogCodec.decodeHinted(entry.data().unsafeArray()).entry().commands().stream())
          .toList();
      compare(
          to,
          commands,
          results.stream().flatMap(result -> result.outcomes().stream()).toList(),
          expected.subList(from, from + batch.size()).stream()
              .flatMap(List::stream)
              .toList());
    }

    private boolean write(Prepared<EntryResult> prepared) {
      boolean begun = random.nextInt(8) > 0 && prepared.write().tryBegin();
      if (begun) {
        disk.store().database().writeReplayable(prepared.write().records());
        prepared.write().end(true);
      }
      count("shared write", begun);
      return begun;
    }

    private void compare(
        RegionStore at, List<LoggedCommand> commands, List<Outcome> actual, List<Outcome> wanted) {
      assertThat(actual).hasSameSizeAs(wanted);
      boolean pastChanged = commands.stream()
          .anyMatch(one -> one.command() instanceof Restore || one.command() instanceof Erase);
      for (int i = 0; i < actual.size(); i++) {
        Outcome outcome = actual.get(i);
        if (outcome instanceof Outcome.Done done
            && done.result() instanceof Result.Deferred deferred) {
          assertThat(wanted.get(i))
              .isInstanceOfSatisfying(
                  Outcome.Done.class,
                  whole -> assertThat(whole.revision()).isEqualTo(done.revision()));
          if (pastChanged || done.revision() <= at.gcSafePoint()) {
            continue;
          }
          count("deferred result", true);
          outcome = at.commands()
              .replay(commands.get(i).command(), done.revision(), deferred.heapBytes());
        }
        assertThat(outcome).as("%s", commands.get(i)).isEqualTo(wanted.get(i));
      }
    }

    /** Applies entries until a random write fails. */
    private void crash() {
      int[] writes = {random.nextInt(25)};
      try (SharedStore failing = disk.observed(batch -> {
        if (writes[0]-- == 0) {
          throw new Crash();
        }
      })) {
        RegionStore crashing = failing.open(ID);
        while (crashing.appliedIndex() < reference.appliedIndex()) {
          applyBatch(crashing);
        }
      } catch (Crash crash) {
        count("crash inside an entry", position(disk).isInsideEntry());
      }
      reopen();
    }

    private void reopen() {
      disk.forgetWithFeatureLevel();
      if (random.nextInt(10) == 0) {
        disk.raiseFeatureLevel(FeatureLevels.NEWEST);
      }
      if (random.nextBoolean()) {
        disk.learnFeatureLevel();
      }
      region = disk.store().open(ID);
      count("stored counters", region.counters().isPresent());
      if (random.nextBoolean()) {
        TestStore.index(region);
      }
    }

    private void installSnapshot() throws Exception {
      SnapshotTransfers.replace(referenceDisk, disk, region);
      // The sender has proven the level.
      disk.raiseFeatureLevel(referenceDisk.featureLevel());
    }

    private long oneOf(long... choices) {
      return choices[random.nextInt(choices.length)];
    }

    @Override
    public void onVisible(ApplySession session) {
      count("omitted value", session.mutations().stream().anyMatch(Mutation::omitsValue));
      count("bulk deletion", !session.bulkDeletions().isEmpty());
      count("write inside an entry", region.startedIndex() > region.appliedIndex());
    }
  }
}
