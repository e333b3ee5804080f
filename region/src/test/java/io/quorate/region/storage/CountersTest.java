package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.command.Split;
import io.quorate.region.command.VerifyChecksum;
import io.quorate.region.consistency.ConsistencyChecker;
import io.quorate.region.storage.format.RegionMeta;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/**
 * How much is read to keep the counters and to collect garbage. {@link GcProperties} and
 * {@link ReplayProperties} check that the results are right.
 */
class CountersTest {
  private static final RegionId ID = new RegionId(1);
  private static final int KEYS = 1_000;

  /** Size of each version: 40 bytes, the key and the value. */
  private static final long SIZE = 40 + 5 + 10;

  @TempDir
  Path directory;

  private TestStore store;
  private RegionStore region;

  @BeforeEach
  void open() {
    // The region is not counted yet, as after an upgrade.
    store =
        new TestStore(directory, SharedStoreConfig.defaults(), FeatureLevels.REGION_COUNTERS - 1);
    region = store.create(ID.value(), KeyRange.ALL);
  }

  private void upgrade() {
    store.raiseFeatureLevel(FeatureLevels.NEWEST);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (1_000 + number));
  }

  private static void put(RegionStore to, int from, int until) {
    long last = to.lastRevision();
    List<LoggedCommand> puts = IntStream.range(from, until)
        .mapToObj(number -> new LoggedCommand(
            last + 1 + number - from,
            to.descriptor().epoch().version(),
            IdempotencyKey.NONE,
            Put.of(key(number), Bytes.wrap(new byte[10]))))
        .toList();
    Entries.apply(to, puts);
  }

  /** Returns the number of scanned versions. */
  private int count() {
    AtomicInteger scanned = new AtomicInteger();
    store.store().counting().run(() -> true, scanned::incrementAndGet);
    return scanned.get();
  }

  private void restart() {
    store.reopen();
    region = store.store().open(ID);
  }

  private static RegionCounters counters(long keys, long versions) {
    return new RegionCounters(keys, keys * SIZE, versions, versions * SIZE);
  }

  private RegionStore splitAt(int number) {
    Split split = new Split(
        region.descriptor().epoch(),
        List.of(new Split.NewRegion(key(number), new RegionId(2), List.of(2L))));
    return region
        .changes()
        .split(region.appliedIndex() + 1, 1, split, new GcProperties.SplitRecorder())
        .born()
        .get(0);
  }

  private static void raiseSafePoint(RegionStore of) {
    of.changes()
        .advanceGcSafePoint(of.appliedIndex() + 1, 1, new AdvanceGcSafePoint(Long.MAX_VALUE));
  }

  private static GcPass finish(GcPass pass) {
    while (!pass.step(100)) {}
    return pass;
  }

  @Test
  void aCountThatFindsCorruptDataIsNotAwaitedAnyMore() {
    put(region, 0, KEYS);
    assertThat(region.awaitsCount()).isTrue();

    store.store().counting().run(() -> true, () -> {
      throw new CorruptDataException("checksum mismatch");
    });

    assertThat(region.counters()).isEmpty();
    assertThat(region.awaitsCount()).isFalse();
  }

  @Test
  void anOlderRegionIsCountedOnceAfterTheFeatureLevelIsEnabled() {
    put(region, 0, KEYS);
    assertThat(region.counters()).as("unknown, not zero").isEmpty();
    assertThat(count()).isEqualTo(KEYS);
    assertThat(region.counters()).hasValue(counters(KEYS, KEYS));

    restart();
    assertThat(region.counters()).as("an older build may have run").isEmpty();
    assertThat(count()).isEqualTo(KEYS);
    upgrade();
    assertThat(count()).isZero();

    restart();
    put(region, 0, 10);
    restart();
    assertThat(region.counters()).hasValue(counters(KEYS, KEYS + 10));
    assertThat(count()).isZero();
  }

  @Test
  void writesAndRemovalsDuringACountAreIncludedOnce() {
    upgrade();
    put(region, 0, KEYS);
    put(region, 0, 20);
    AtomicInteger scanned = new AtomicInteger();
    store.store().counting().run(() -> true, () -> {
      if (scanned.incrementAndGet() == KEYS / 2) {
        put(region, KEYS - 5, KEYS + 5);
        raiseSafePoint(region);
        finish(region.clean().orElseThrow());
        put(region, 0, 3);
      }
    });
    assertThat(region.counters()).hasValue(counters(KEYS + 5, KEYS + 8));
  }

  @Test
  void aSplitCountsOnlyTheNewRegion() {
    upgrade();
    count();
    put(region, 0, KEYS);
    RegionStore part = splitAt(100);
    put(part, 0, 7);
    put(region, KEYS, KEYS + 1);

    assertThat(count()).isEqualTo(107);
    assertThat(part.counters()).hasValue(counters(100, 107));
    assertThat(region.counters()).hasValue(counters(KEYS - 99, KEYS - 99));
  }

  @Test
  void aPassAfterNewKeysReadsNothing() {
    upgrade();
    count();
    put(region, 0, KEYS);
    raiseSafePoint(region);

    assertThat(finish(region.clean().orElseThrow()).looked()).isZero();
    assertThat(region.clean()).isEmpty();
    assertThat(store.records("changes")).isEmpty();
  }

  /** Leaves a part with ten changes to collect, and a parent with five. */
  private RegionStore splitAfterOverwrites() {
    upgrade();
    put(region, 0, KEYS);
    raiseSafePoint(region);
    finish(region.clean().orElseThrow());
    put(region, KEYS / 2 - 10, KEYS / 2 + 5);
    RegionStore part = splitAt(KEYS / 2);
    count();
    raiseSafePoint(region);
    return part;
  }

  @Test
  void aPartCollectsThroughTheIndexOfItsParentWhichWaitsForIt() {
    RegionStore part = splitAfterOverwrites();
    assertThat(region.cleanBehindParts(0)).isEmpty();
    assertThat(region.waitsForParts()).isTrue();

    raiseSafePoint(part);
    assertThat(finish(part.cleanBehindParts(0).orElseThrow()).looked()).isEqualTo(15);
    assertThat(part.counters()).hasValue(counters(KEYS / 2, KEYS / 2));

    assertThat(finish(region.cleanBehindParts(0).orElseThrow()).removed()).isEqualTo(5);
    assertThat(region.waitsForParts()).isFalse();
  }

  @Test
  void aPartThatDoesNotAdvanceIsLeftToScan() {
    RegionStore part = splitAfterOverwrites();
    assertThat(region.cleanBehindParts(0)).isEmpty();
    finish(region.cleanBehindParts(TimeUnit.MINUTES.toNanos(1)).orElseThrow());

    raiseSafePoint(part);
    assertThat(finish(part.clean().orElseThrow()).looked()).isEqualTo(KEYS / 2 + 10);
    assertThat(part.counters()).hasValue(counters(KEYS / 2, KEYS / 2));
  }

  @Test
  void aCheckReportsWrongCountersAndHasThemCountedAgain() {
    upgrade();
    put(region, 0, 10);
    count();
    try (WriteBatch batch = new WriteBatch()) {
      store.families().putMeta(batch, RegionMeta.WRITTEN, ID, counters(9, 9).encode());
      store.database().write(batch);
    }
    restart();

    assertThat(check(1)).contains("kept RegionCounters[keys=9", "scanned RegionCounters[keys=10");
    assertThat(region.counters()).isEmpty();
    assertThat(count()).isEqualTo(10);
    assertThat(check(2)).isEmpty();
  }

  @Test
  void aCancelledCheckReportsNoResult() {
    put(region, 0, 10);
    List<Runnable> queued = new ArrayList<>();
    ConsistencyChecker checker = new ConsistencyChecker(region, queued::add, reason -> {});
    checker.compute(1, new ComputeChecksum(0));
    checker.verify(new VerifyChecksum(1, 0, 0));

    checker.cancel();
    queued.getFirst().run();

    assertThat(checker.result()).isEmpty();
  }

  private String check(long index) {
    ConsistencyChecker checker = new ConsistencyChecker(region, Runnable::run, reason -> {});
    ComputeChecksum request = new ComputeChecksum(0);
    checker.compute(index, request);
    try (RegionChecksum own = region.sum(index, request)) {
      RegionChecksum.Sum sum = own.run();
      checker.verify(new VerifyChecksum(index, sum.sum(), sum.count()));
    }
    return checker.result().orElseThrow().failure();
  }
}
