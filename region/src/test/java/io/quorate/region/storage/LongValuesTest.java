package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.split.SplitKeys;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import io.quorate.region.storage.column.VersionLengths;
import io.quorate.region.storage.format.RegionMeta;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Measures and frees values in blob files. */
class LongValuesTest {

  private static final int LONG = 32 << 10;

  @TempDir
  Path directory;

  private TestStore store;
  private RegionStore region;
  private Random random = new Random(1);

  @BeforeEach
  void open() {
    store = new TestStore(directory, new SharedStoreConfig(0));
    region = store.create(1, KeyRange.ALL);
    TestStore.count(store.store());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (1_000 + number));
  }

  private void apply(Command command) {
    RegionEpoch epoch = region.descriptor().epoch();
    LogCommands entry = LogCommands.of(
        epoch,
        List.of(new LoggedCommand(
            region.lastRevision() + 1, epoch.version(), IdempotencyKey.NONE, command)));
    new EntryApplier(region, region.applyBytes(), EntryApplier.Listener.NONE)
        .apply(
            List.of(new LogEntry(region.appliedIndex() + 1, 1, Bytes.wrap(LogCodec.encode(entry)))),
            0);
  }

  private void put(Bytes key, int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    apply(Put.of(key, Bytes.wrap(value)));
  }

  private void delete(Bytes key) {
    apply(new DeleteRange(KeyRange.single(key), false));
  }

  private void collect() {
    region
        .changes()
        .advanceGcSafePoint(region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(Long.MAX_VALUE));
    region.clean().ifPresent(pass -> {
      while (!pass.step(100)) {}
    });
  }

  private static List<Map.Entry<Bytes, Integer>> list(VersionLengths versions) {
    List<Map.Entry<Bytes, Integer>> all = new ArrayList<>();
    try (versions) {
      versions.scan((place, length) -> all.add(Map.entry(Bytes.wrap(place), length)));
    }
    return all;
  }

  /** Returns a binary key that is often the prefix of another one, and sometimes very long. */
  private Bytes awkwardKey() {
    byte[] key = new byte[random.nextInt(20) == 0 ? 5_000 : 1 + random.nextInt(10)];
    for (int i = 0; i < Math.min(3, key.length); i++) {
      key[i] = (byte) (random.nextInt(3) - 1);
    }
    return Bytes.utf8("k").concat(Bytes.wrap(key));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void lengthsEqualThoseOfAFullScanAlsoIfSomeAreMissingOrOutdated(long seed)
      throws RocksDBException {
    random = new Random(seed);
    RocksDB db = store.database().db();
    ColumnFamilyHandle sizes = store.database().family(StoreDatabase.SIZES);
    for (int round = 0; round < 20; round++) {
      for (int write = 0; write < 40; write++) {
        put(awkwardKey(), List.of(0, 100, 3_000, 8_191, 8_192, 9_000).get(random.nextInt(6)));
      }
      IntStream.range(0, 10).forEach(i -> delete(awkwardKey()));
      List<Map.Entry<Bytes, Integer>> before = list(region.lengths());
      switch (random.nextInt(5)) {
        case 0 -> collect();
        case 1 -> db.compactRange(store.families().data());
        default -> store.database().flush();
      }
      for (Map.Entry<Bytes, Integer> version : before) {
        switch (random.nextInt(20)) {
          case 0 -> db.delete(sizes, version.getKey().unsafeArray());
          case 1 ->
            db.put(sizes, version.getKey().unsafeArray(), RegionMeta.number(version.getValue()));
          default -> {}
        }
      }
      for (KeyRange range : List.of(
          KeyRange.ALL,
          KeyRange.of(Bytes.EMPTY, awkwardKey()),
          KeyRange.of(awkwardKey(), Bytes.EMPTY))) {
        assertThat(list(VersionLengths.of(store.families(), range, region::gcSafePoint)))
            .isEqualTo(list(VersionLengths.of(VersionCursor.uncached(store.families(), range))));
      }
    }
  }

  @Test
  void choosingASplitKeyAndCountingThePartsReadNoBlob() {
    IntStream.range(50, 199).forEach(number -> put(key(number), LONG));
    collect();
    put(key(199), LONG);
    IntStream.range(0, 250).forEach(number -> put(key(number % 50), LONG));
    store.database().flush();
    long whole = region.approximateBytes();
    RocksDB db = store.database().db();
    db.setPerfLevel(PerfLevel.ENABLE_COUNT);
    try {
      db.getPerfContext().reset();
      Bytes middle =
          SplitKeys.middle(region.measureWithHistory(Long.MAX_VALUE, () -> {})).orElseThrow();
      Split split = new Split(
          region.descriptor().epoch(),
          List.of(new Split.NewRegion(middle, new RegionId(2), List.of(2L))));
      RegionStore part = region
          .changes()
          .split(region.appliedIndex() + 1, 1, split, new GcProperties.SplitRecorder())
          .born()
          .get(0);
      assertThat(part.approximateBytes() + region.approximateBytes())
          .as("before they are counted")
          .isEqualTo(whole);
      TestStore.count(store.store());

      assertThat(part.counters()).hasValue(new RegionCounters(40, whole / 10, 200, whole / 2));
      assertThat(db.getPerfContext().getBlobReadCount()).isZero();
    } finally {
      db.setPerfLevel(PerfLevel.DISABLE);
    }
  }

  @Test
  void deletingAQuarterOfTheValuesFreesTheirSpace() {
    IntStream.range(0, 200).forEach(number -> put(key(number), 4 * LONG));
    store.database().flush();
    Bytes kept = region.newest(key(1)).value();
    IntStream.range(0, 50).forEach(number -> delete(key(4 * number)));
    collect();

    RangeCompactor compactor = new RangeCompactor(store.store());
    AtomicLong now = new AtomicLong();
    await().atMost(Duration.ofMinutes(1)).until(() -> {
      compactor.limitBlobGarbage(
          Long.MAX_VALUE,
          now.addAndGet(Duration.ofMinutes(1).toNanos()),
          compactor::revealBlobGarbage);
      // A cleanup may end with 4 MiB of garbage.
      return store.families().blobs().fileBytes() < 152 * 4 * LONG + (4 << 20);
    });
    assertThat(region.newest(key(1)).value()).isEqualTo(kept);
  }
}
