package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failure.ClosedException;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.lease.Registration;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.SnapshotChunk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Sends a region in chunks to an empty replica on another store. Both stores are real. */
class DirectInstallTest {
  private static final RegionId REGION = new RegionId(7);
  private static final long REPLICA = 9;
  private static final KeyRange RANGE = KeyRange.of(Bytes.utf8("k"), Bytes.utf8("q"));
  private static final KeyRange NEIGHBOUR = KeyRange.of(Bytes.utf8("q"), Bytes.EMPTY);
  private static final int LONG = 20_000;
  private static final int LONG_VALUES = 12;

  @TempDir
  Path directory;

  private TestStore from;
  private TestStore to;
  private RangeSnapshot pinned;
  private List<String> expected;
  private int images;

  @BeforeEach
  void pinARegion() throws RocksDBException {
    from = new TestStore(directory.resolve("from"), SharedStoreConfig.defaults());
    to = TestStore.withWalBypass(directory.resolve("to"));
    RegionStore region = from.create(REGION.value(), RANGE);
    for (int i = 0; i < 4 * LONG_VALUES; i++) {
      put(region, "k" + i % 31, List.of(0, 100, 3_000, LONG).get(i % 4));
    }
    addLeases();
    pinned = RangeSnapshot.of(from.store(), REGION);
    expected = records(from);
    put(region, "k1", LONG);
    to.store().recordState(REGION, REPLICA, ReplicaRecord.State.EMPTY);
  }

  @AfterEach
  void close() {
    pinned.close();
    from.close();
    to.close();
  }

  /** Adds index entries and registrations, which need no lease record. */
  private void addLeases() throws RocksDBException {
    ColumnFamilyHandle leases = from.database().family(StoreDatabase.LEASE);
    try (WriteBatch batch = new WriteBatch()) {
      for (long lease : new long[] {1, 2, 255, Long.MAX_VALUE, Long.MIN_VALUE, -1}) {
        byte[] registration = LeaseColumnFamily.registration(REGION, lease);
        batch.put(leases, registration, Registration.closed(lease, 1).encode());
        for (String key : List.of("k1", "k1\0", "k2")) {
          batch.put(leases, LeaseColumnFamily.key(lease, Bytes.utf8(key)), new byte[0]);
        }
      }
      from.database().write(batch);
    }
  }

  @Test
  void chunksOfAnySizeContainEachRecordOnce() throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      ColumnFamilyHandle leases = from.database().family(StoreDatabase.LEASE);
      for (int i = 1; i <= 3; i++) {
        batch.put(leases, LeaseColumnFamily.expiry(Bytes.utf8("k" + i)), new byte[] {1});
        batch.put(leases, Bytes.utf8("hk" + i).toByteArray(), new byte[1]);
      }
      from.database().write(batch);
    }
    try (RangeSnapshot all = RangeSnapshot.of(from.store(), REGION)) {
      for (int chunkBytes : new int[] {1, 150, 400, 1 << 20}) {
        List<String> sent = new ArrayList<>();
        for (byte[] encoded : chunks(all, chunkBytes)) {
          SnapshotChunk chunk = SnapshotChunk.decode(encoded);
          chunk.entries().forEach(entry -> sent.add(describe(chunk.family(), entry)));
        }
        assertThat(sent).containsExactlyInAnyOrderElementsOf(records(from));
      }
    }
  }

  @Test
  void downloadContinuesBehindEveryChunk() throws Exception {
    IncomingSnapshot receiver = begin(step -> {}).receiver();
    try (receiver) {
      Optional<byte[]> cursor = Optional.empty();
      for (byte[] chunk : chunks(pinned, 1)) {
        assertThat(pinned.chunks(1, cursor).next()).hasValue(chunk);
        receiver.accept(chunk);
        cursor = Optional.of(receiver.cursor());
      }
      assertThat(pinned.chunksAfter(receiver.cursor()).next()).isEmpty();
      receiver.finish();
    }
    receiver.install(pinned.index(), pinned.term(), batch -> {});

    assertThat(records(to)).isEqualTo(expected);
  }

  @Test
  void longValuesAreWrittenOnceAndNeverLogged() throws Exception {
    download(begin(step -> {}), () -> {}).install(pinned.index(), pinned.term(), batch -> {});
    assertThat(records(to)).isEqualTo(expected);
    List<Path> blobs = files(".blob");
    long blobBytes = to.families().blobs().fileBytes();

    try (CompactRangeOptions all = new CompactRangeOptions()
        .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce)) {
      to.database().db().compactRange(to.families().data(), null, null, all);
    }

    assertThat(blobBytes / LONG).isEqualTo(LONG_VALUES);
    assertThat(files(".blob")).isEqualTo(blobs);
    assertThat(to.database().db().getMapProperty("rocksdb.dbstats"))
        .hasEntrySatisfying(
            "db.wal_bytes_written", bytes -> assertThat(Long.parseLong(bytes)).isLessThan(LONG));
  }

  @Test
  void killAtAnyPointLeavesAWholeOrAnEmptyReplica() throws Exception {
    RegionStore neighbour = to.create(8, NEIGHBOUR);
    put(neighbour, "q", 10);
    to.database().sync();
    expected = Stream.concat(expected.stream(), records(to).stream()).sorted().toList();
    List<String> without = records(to);
    int[] received = {0};
    Download download =
        begin(step -> checkKill(step == SnapshotInstaller.Step.DONE ? expected : without));

    download(download, () -> {
          if (++received[0] == 3) {
            // A full memtable makes a part of the download durable.
            to.database().flush();
          }
          if (received[0] <= 5) {
            checkKill(without);
          }
        })
        .install(pinned.index(), pinned.term(), batch -> {});

    assertThat(images).isEqualTo(5 + 4);
  }

  /** Checks the records that a restart finds after its recovery. */
  private void checkKill(List<String> records) {
    try (TestStore restarted = to.afterKill(directory.resolve("image-" + ++images))) {
      ReplicaRecord marker = restarted.store().replica(REGION).orElseThrow();
      if (marker.state() == ReplicaRecord.State.INSTALLING) {
        try (WriteBatch batch = new WriteBatch()) {
          new SnapshotInstaller(restarted.store(), restarted.database())
              .wipe(batch, REGION, marker);
          restarted.database().write(batch);
        }
      }
      assertThat(records(restarted)).as("image %d", images).isEqualTo(records);
      assertThat(restarted.store().has(REGION)).isEqualTo(records.equals(expected));
    } catch (IOException | RocksDBException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void failedDownloadLeavesNeitherRecordsNorBlobFiles() throws Exception {
    Download failed = begin(step -> {});
    download(failed, () -> {});
    to.database().flush();

    failed.direct().discard();
    to.database().flush();
    new RangeCompactor(to.store()).compactUnowned();

    assertThat(records(to)).isEmpty();
    assertThat(to.families().blobs().fileBytes()).isZero();
    download(begin(step -> {}), () -> {}).install(pinned.index(), pinned.term(), batch -> {});
    assertThat(records(to)).isEqualTo(expected);
  }

  @Test
  void endedDownloadCannotTouchItsSuccessor() throws Exception {
    Download ended = begin(step -> {});
    ended.direct().discard();
    download(begin(step -> {}), () -> {}).install(pinned.index(), pinned.term(), batch -> {});

    ended.direct().discard();
    assertThatThrownBy(() -> download(ended, () -> {})).isInstanceOf(ClosedException.class);
    assertThatThrownBy(() -> ended.receiver().install(1, 1, batch -> {}))
        .isInstanceOf(ClosedException.class);
    assertThatThrownBy(() -> begin(step -> {})).hasMessageContaining("has no empty replica");

    assertThat(records(to)).isEqualTo(expected);
  }

  @Test
  void countersArriveWithTheirData() throws Exception {
    RegionStore region = from.store().opened(REGION).orElseThrow();
    region.counting().count(() -> {});
    pinned.close();
    pinned = RangeSnapshot.of(from.store(), REGION);
    RegionCounters counted = region.counters().orElseThrow();
    put(region, "later", LONG);

    download(begin(step -> {}), () -> {}).install(pinned.index(), pinned.term(), batch -> {});

    assertThat(counted.keys()).isEqualTo(31);
    assertThat(to.store().open(REGION).counters()).hasValue(counted);
  }

  @Test
  void strayRecordsInTheRangeAreDeleted() throws Exception {
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(to.database().family(StoreDatabase.TXN), DataRange.lower(RANGE), new byte[1]);
      to.database().write(batch);
    }

    download(begin(step -> {}), () -> {}).install(pinned.index(), pinned.term(), batch -> {});

    assertThat(records(to)).isEqualTo(expected);
  }

  @Test
  void recordsOutsideTheRegionAreRefused() throws IOException {
    List<SnapshotChunk.Entry> foreign = List.of(new SnapshotChunk.Entry(
        Bytes.wrap(DataRange.lower(NEIGHBOUR)), Bytes.wrap(new byte[LONG])));
    try (IncomingSnapshot receiver = begin(step -> {}).receiver()) {
      for (String family : List.of(StoreDatabase.DATA, StoreDatabase.META)) {
        assertThatThrownBy(() -> receiver.accept(new SnapshotChunk(family, foreign).encode()))
            .isInstanceOf(CorruptDataException.class);
      }
    }
    assertThat(records(to)).isEmpty();
  }

  private record Download(DirectInstall direct, IncomingSnapshot receiver) {}

  private Download begin(Consumer<SnapshotInstaller.Step> after) throws IOException {
    Path files = Files.createTempDirectory(directory, "files");
    DirectInstall direct = new SnapshotInstaller(to.store(), to.database(), after)
        .begin(REPLICA, pinned.description());
    return new Download(
        direct,
        new IncomingSnapshot(
            files,
            pinned.description(),
            Optional.of(direct),
            new DownloadSpace(() -> new DiskSpace(0, 0)),
            (index, term, raftState) -> direct.complete(files, index, term, raftState)));
  }

  private IncomingSnapshot download(Download download, Runnable afterChunk) {
    try (IncomingSnapshot receiver = download.receiver()) {
      for (byte[] chunk : chunks(pinned, 4 * LONG)) {
        receiver.accept(chunk);
        afterChunk.run();
      }
      receiver.finish();
      return receiver;
    }
  }

  private static List<byte[]> chunks(RangeSnapshot snapshot, int chunkBytes) {
    ChunkedSnapshots.Source source = snapshot.chunks(chunkBytes);
    return Stream.generate(source::next)
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .toList();
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.list(to.database().directory())) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private static String describe(String family, SnapshotChunk.Entry entry) {
    HexFormat hex = HexFormat.of();
    return describe(
        family,
        hex.formatHex(entry.key().unsafeArray()) + "="
            + hex.formatHex(entry.value().unsafeArray()));
  }

  private static String describe(String family, String record) {
    return family + " " + record.substring(0, record.indexOf('=')) + " " + record.hashCode();
  }

  /** Returns the records of all regions, except their meta records. */
  private static List<String> records(TestStore store) {
    return StoreFamilies.all().stream()
        .map(family -> family.name())
        .filter(family -> !family.equals(StoreDatabase.META))
        .flatMap(family -> store.records(family).stream().map(record -> describe(family, record)))
        .sorted()
        .toList();
  }

  private static void put(RegionStore region, String key, int length) {
    long index = region.appliedIndex() + 1;
    byte[] value = new byte[length];
    new Random(index).nextBytes(value);
    LoggedCommand put = new LoggedCommand(
        index, 1, IdempotencyKey.NONE, Put.of(Bytes.utf8(key), Bytes.wrap(value)));
    Entries.applyAt(region, index, List.of(put));
  }
}
