package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.failure.DiskFailedException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.DataLossException;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Where values of different lengths are stored, and what that means for memory and space. */
class LayoutTest {
  private static final RegionId ID = new RegionId(1);
  private static final int LONG = 32 << 10;

  @TempDir
  Path directory;

  private TestStore store;
  private RegionStore region;

  @BeforeEach
  void open() {
    store = new TestStore(directory, new SharedStoreConfig(0));
    region = store.create(ID.value(), KeyRange.prefix(Bytes.utf8("k")));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Put put(int number, int length) {
    byte[] value = new byte[length];
    new Random(number).nextBytes(value);
    return Put.of(Bytes.utf8("k" + (10_000 + number)), Bytes.wrap(value));
  }

  private ApplySession evaluate(IntStream keys, int length) {
    return evaluate(keys.mapToObj(number -> put(number, length)));
  }

  private ApplySession evaluate(Stream<Command> writes) {
    List<LoggedCommand> commands = new ArrayList<>();
    writes.forEach(write -> commands.add(new LoggedCommand(
        region.lastRevision() + commands.size() + 1, 1, IdempotencyKey.NONE, write)));
    ApplySession session = region.begin();
    session.apply(
        region.appliedIndex() + 1, 1, LogCommands.of(region.descriptor().epoch(), commands));
    return session;
  }

  private void writeBlobFile(int from, int to) {
    evaluate(IntStream.range(from, to), LONG).commit();
    store.database().flush();
  }

  private long blobFileBytes() {
    return Objects.requireNonNull(store.store().database().blobs()).fileBytes();
  }

  private Path blobFile() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".blob")).findAny().orElseThrow();
    }
  }

  @Test
  void onlyLongAndReplacedValuesAreInData() {
    evaluate(IntStream.of(1), Head.MAX_IN_PLACE_BYTES).commit();
    assertThat(store.records(StoreDatabase.DATA)).isEmpty();
    evaluate(IntStream.of(1), Head.MAX_IN_PLACE_BYTES + 1).commit();
    assertThat(store.records(StoreDatabase.DATA)).hasSize(2);
  }

  @Test
  void shortWritesOverManyValuesNeedNoLargeBatch() {
    int keys = 3_000;
    evaluate(IntStream.range(0, keys), 2_000).commit();
    List<Long> batches = new ArrayList<>();
    region = store.observed(batch -> batches.add(batch.getDataSize())).open(ID);

    assertThat(evaluate(IntStream.range(0, keys), 0).prepareCommit().tryBegin()).isFalse();
    assertThat(batches).isEmpty();
    evaluate(IntStream.range(0, keys), 0).commit();

    assertThat(batches).hasSizeGreaterThan(3).allMatch(bytes -> bytes < 2 << 20);
    for (int i = 0; i < keys; i++) {
      Put first = put(i, 2_000);
      assertThat(region.at(first.key(), keys).value()).isEqualTo(first.value());
    }
  }

  @Test
  void blobFilesCountForTheirOwnRegionUntilItIsRemoved() {
    store.reopen();
    region = store.store().open(ID);
    RegionStore other = store.create(2, KeyRange.prefix(Bytes.utf8("l")));
    TestStore.count(store.store());
    for (int keys = 100; keys <= 200; keys += 100) {
      writeBlobFile(keys - 100, keys);
      assertThat(blobFileBytes() / LONG).isBetween((long) keys, keys + 2L);
      assertThat(region.approximateBytes() / LONG).isEqualTo(keys);
      assertThat(other.approximateBytes()).isLessThan(LONG);
    }

    try (WriteBatch batch = new WriteBatch()) {
      store
          .store()
          .destroy(batch, ID, Optional.of(region.descriptor().range()), new Tombstone(1, 1));
      store.database().write(batch);
    }
    new RangeCompactor(store.store()).compactUnowned();
    assertThat(blobFileBytes()).isZero();
  }

  @Test
  void aRangeReadsOnlyTheBlobsThatItReturns() {
    int keys = 6;
    for (int version = 0; version < 8; version++) {
      writeBlobFile(0, keys);
    }
    RocksDB db = store.database().db();
    db.setPerfLevel(PerfLevel.ENABLE_COUNT);
    PerfContext reads = db.getPerfContext();
    reads.reset();
    try (KeyCursor scan =
        region.begin().keyCursor(region.descriptor().range(), VersionSource.NEWEST, true)) {
      for (int key = 0; key < keys; key++) {
        assertThat(scan.next()).isTrue();
        assertThat(scan.version().value()).isEqualTo(put(key, LONG).value());
      }
      assertThat(reads.getBlobReadCount()).isEqualTo(keys);
    } finally {
      db.setPerfLevel(PerfLevel.DISABLE);
    }
  }

  @Test
  void blobFilesWithMuchGarbageAreRewritten() {
    for (int from = 0; from < 160; from += 20) {
      writeBlobFile(from, from + 20);
    }
    evaluate(IntStream.range(0, 160).filter(number -> number % 10 != 0), 0).commit();
    assertThat(collectAndCompact().removedBytes())
        .isEqualTo(144 * RegionCounters.size("k10000".length(), LONG));
    assertThat(blobFileBytes() / LONG).isGreaterThanOrEqualTo(160);

    new RangeCompactor(store.store()).limitBlobGarbage(Long.MAX_VALUE, 0, () -> {});

    await().atMost(Duration.ofMinutes(1)).until(() -> blobFileBytes() < 30 * LONG);
    assertThat(region.newest(put(10, 0).key()).value()).isEqualTo(put(10, LONG).value());
  }

  @Test
  void saturatedDiskCollectsBlobsLaterUnlessItsSpaceIsScarce() throws RocksDBException {
    writeBlobFile(0, 20);
    evaluate(IntStream.range(0, 11), 0).commit();
    collectAndCompact();

    onSaturatedDisk(1L << 30).limitBlobGarbage(Long.MAX_VALUE, 0, () -> {});
    assertThat(collectsBlobs()).isFalse();

    onSaturatedDisk(LONG).limitBlobGarbage(Long.MAX_VALUE, 0, () -> {});
    assertThat(collectsBlobs()).isTrue();
  }

  @Test
  void saturatedDiskKeepsTheFilesOfARemovedReplicaForALimitedTime() {
    writeBlobFile(0, 20);
    try (WriteBatch batch = new WriteBatch()) {
      store
          .store()
          .destroy(batch, ID, Optional.of(region.descriptor().range()), new Tombstone(1, 1));
      store.database().write(batch);
    }
    RangeCompactor compactor = onSaturatedDisk(1L << 30);

    compactor.compactUnowned();
    assertThat(blobFileBytes()).isPositive();

    IntStream.range(0, 180).forEach(search -> compactor.compactUnowned());
    assertThat(blobFileBytes()).isZero();
  }

  private RangeCompactor onSaturatedDisk(long freeBytes) {
    return new RangeCompactor(store.store(), OptionalLong::empty, () -> OptionalLong.of(freeBytes));
  }

  private boolean collectsBlobs() throws RocksDBException {
    try (ColumnFamilyOptions options = store.families().data().getDescriptor().getOptions()) {
      return options.enableBlobGarbageCollection();
    }
  }

  @Test
  void headsAreRewrittenAfterDeletionsButNotAfterOverwrites() {
    for (int round = 0; round < 2; round++) {
      evaluate(IntStream.range(0, 100), 1_000).commit();
      store.database().flush();
    }
    long written = fileBytes(StoreDatabase.HEADS);
    collectAndCompact();
    assertThat(fileBytes(StoreDatabase.DATA)).isZero();
    assertThat(fileBytes(StoreDatabase.HEADS)).isEqualTo(written);

    evaluate(Stream.of(new DeleteRange(region.descriptor().range(), false))).commit();
    collectAndCompact();
    assertThat(fileBytes(StoreDatabase.HEADS)).isZero();
  }

  private long fileBytes(String family) {
    return store.store().database().property(family, "rocksdb.live-sst-files-size");
  }

  private GcPass collectAndCompact() {
    region
        .changes()
        .advanceGcSafePoint(region.appliedIndex() + 1, 1, new AdvanceGcSafePoint(Long.MAX_VALUE));
    GcPass pass = region.clean().orElseThrow();
    while (!pass.step(100)) {}
    new RangeCompactor(store.store()).compact(region.descriptor());
    return pass;
  }

  @Test
  void theConversionDoesNotReviveAVersionThatOutlivedItsKey(@TempDir Path older)
      throws RocksDBException {
    store.close();
    store = new TestStore(older, new SharedStoreConfig(0), FeatureLevels.HEAD_INDEX);
    region = store.create(ID.value(), KeyRange.ALL);
    evaluate(IntStream.of(1), 10).commit();
    Bytes key = put(1, 0).key();
    store
        .database()
        .db()
        .delete(store.database().family(StoreDatabase.HEADS), HeadIndex.storageKey(key));

    store.raiseFeatureLevel(FeatureLevels.NEWEST);
    TestStore.index(region);

    assertThat(region.newest(key).isLive()).isFalse();
  }

  @Test
  void aCorruptBlobFailsItsReads() throws IOException {
    writeBlobFile(0, 1);
    byte[] bytes = Files.readAllBytes(blobFile());
    bytes[LONG / 2] ^= 1;
    Files.write(blobFile(), bytes);

    assertThatThrownBy(() -> region.newest(put(0, 0).key()))
        .isInstanceOf(DiskFailedException.class);
    assertThatThrownBy(() -> TestStore.versions(store.store(), KeyRange.ALL))
        .isInstanceOf(DiskFailedException.class);
    assertThat(store.database().hasFailed()).isTrue();
  }

  @Test
  void aStoreWithoutOneOfItsBlobFilesDoesNotOpen() throws IOException {
    writeBlobFile(0, 1);
    Files.delete(blobFile());

    assertThatThrownBy(store::reopen)
        .isInstanceOf(DataLossException.class)
        .hasMessageContaining(".blob");
  }
}
