package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.storage.column.RegionColumnRanges;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * Transfers a snapshot from one store to another. Both stores are real. The test interrupts the
 * installation after each step, reopens the store, runs the recovery of a start, and installs the
 * snapshot again.
 */
class SnapshotInstallerTest {
  private static final RegionId REGION = new RegionId(7);
  private static final KeyRange RANGE = KeyRange.of(Bytes.utf8("k"), Bytes.utf8("q"));
  private static final KeyRange NEIGHBOUR = KeyRange.of(Bytes.utf8("q"), Bytes.EMPTY);

  @TempDir
  Path directory;

  private static final class Crash extends RuntimeException {}

  @Test
  void pinnedStateIsOfItsMomentHoweverMuchIsWrittenAfter() throws Exception {
    try (TestStore from = open("from")) {
      RegionStore region = from.create(7, RANGE);
      put(region, 2, "k1", "old");
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);
      put(region, 3, "k1", "new");
      put(region, 4, "k2", "new");
      assertThat(pinned.index()).isEqualTo(2);
      Path files = write(pinned);
      try (TestStore to = open("to")) {
        new SnapshotInstaller(to.store(), to.database())
            .run(files, 9, Optional.empty(), 2, 1, pinned.description(), batch -> {});
        RegionStore installed = to.store().open(REGION);
        assertThat(installed.newest(Bytes.utf8("k1")).value()).isEqualTo(Bytes.utf8("old"));
        assertThat(installed.newest(Bytes.utf8("k2")).isLive()).isFalse();
        assertThat(installed.appliedIndex()).isEqualTo(2);
        assertThat(installed.lastRevision()).isEqualTo(region.lastRevision() - 2);
      }
      pinned.close();
    }
  }

  @ParameterizedTest
  @EnumSource(SnapshotInstaller.Step.class)
  void crashInASmallInstallationLeavesAWholeOrAnEmptyReplica(SnapshotInstaller.Step crashAfter)
      throws Exception {
    crashAndInstallAgain(crashAfter, SharedStoreConfig.defaults());
  }

  @ParameterizedTest
  @EnumSource(SnapshotInstaller.Step.class)
  void crashInAnIngestionLeavesAWholeOrAnEmptyReplica(SnapshotInstaller.Step crashAfter)
      throws Exception {
    crashAndInstallAgain(crashAfter, SharedStoreConfig.defaults().withIngestBytes(1));
  }

  private void crashAndInstallAgain(SnapshotInstaller.Step crashAfter, SharedStoreConfig config)
      throws Exception {
    try (TestStore from = open("from");
        TestStore to = new TestStore(directory.resolve("to"), config)) {
      RegionStore region = from.create(7, RANGE);
      for (int i = 2; i < 200; i++) {
        put(region, i, "k" + i, "new " + i);
      }
      List<String> expected = dump(from, RANGE);
      RegionStore old = to.create(7, RANGE);
      put(old, 2, "k1", "gone");
      put(old, 3, "k2", "old");
      RegionStore neighbour = to.create(8, NEIGHBOUR);
      put(neighbour, 2, "q", "kept");
      to.database().sync();

      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);
      Path files = write(pinned);
      SnapshotInstaller crashing = new SnapshotInstaller(to.store(), to.database(), step -> {
        if (step == crashAfter) {
          throw new Crash();
        }
      });
      assertThatThrownBy(() -> install(crashing, files, pinned)).isInstanceOf(Crash.class);
      to.reopen();

      if (crashAfter != SnapshotInstaller.Step.DONE) {
        ReplicaRecord marker = to.store().replica(REGION).orElseThrow();
        assertThat(marker.state()).isEqualTo(ReplicaRecord.State.INSTALLING);
        try (WriteBatch batch = new WriteBatch()) {
          new SnapshotInstaller(to.store(), to.database()).wipe(batch, REGION, marker);
          to.database().write(batch);
        }
        assertThat(to.store().replica(REGION).orElseThrow().state())
            .isEqualTo(ReplicaRecord.State.EMPTY);
        assertThat(to.store().regions()).extracting(r -> r.id()).containsExactly(new RegionId(8));
        assertThat(dump(to, RANGE)).isEmpty();
        Path again = write(RangeSnapshot.of(from.store(), REGION));
        install(new SnapshotInstaller(to.store(), to.database()), again, pinned);
      }
      assertThat(dump(to, RANGE)).isEqualTo(expected);
      assertThat(to.store().open(REGION).appliedIndex()).isEqualTo(199);
      assertThat(to.store().replica(REGION).orElseThrow().state())
          .isEqualTo(ReplicaRecord.State.HELD);
      RegionStore unhurt = to.store().open(new RegionId(8));
      assertThat(unhurt.newest(Bytes.utf8("q")).value()).isEqualTo(Bytes.utf8("kept"));
      pinned.close();
    }
  }

  @Test
  void smallSnapshotSurvivesAKillWithoutANewTableFile() throws Exception {
    try (TestStore from = open("from");
        TestStore to = open("to")) {
      put(from.create(7, RANGE), 2, "k1", "new");
      put(to.create(7, RANGE), 2, "k2", "old");
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);

      install(new SnapshotInstaller(to.store(), to.database()), write(pinned), pinned);

      assertThat(to.database().db().getLiveFilesMetaData()).isEmpty();
      try (TestStore killed = to.afterKill(directory.resolve("image"))) {
        assertThat(dump(killed, RANGE)).isEqualTo(dump(from, RANGE));
      }
      pinned.close();
    }
  }

  @Test
  void smallSnapshotLeavesNoneOfTheUnloggedWritesBeforeIt() throws Exception {
    try (TestStore from = open("from");
        TestStore to = TestStore.withWalBypass(directory.resolve("to"))) {
      put(from.create(7, RANGE), 2, "k1", "new");
      RegionStore old = to.create(7, RANGE);
      put(old, 2, "k1", "old");
      put(old, 3, "k2", "old");
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);

      install(new SnapshotInstaller(to.store(), to.database()), write(pinned), pinned);

      try (TestStore killed = to.afterKill(directory.resolve("image"))) {
        assertThat(dump(killed, RANGE)).isEqualTo(dump(from, RANGE));
        assertThat(killed.store().open(REGION).appliedIndex()).isEqualTo(pinned.index());
      }
      pinned.close();
    }
  }

  @Test
  void rangeOfAReplicaIsNotFreeForOthers() throws Exception {
    try (TestStore from = open("from");
        TestStore to = open("to")) {
      RegionId other = new RegionId(9);
      assertThat(to.store().isFreeFor(other, KeyRange.ALL)).isTrue();
      to.create(8, NEIGHBOUR);
      assertThat(to.store().isFreeFor(other, NEIGHBOUR)).isFalse();
      assertThat(to.store().isFreeFor(other, RANGE)).isTrue();
      from.create(7, RANGE);
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);
      SnapshotInstaller crashing = new SnapshotInstaller(to.store(), to.database(), step -> {
        throw new Crash();
      });
      Path files = write(pinned);
      assertThatThrownBy(() -> install(crashing, files, pinned)).isInstanceOf(Crash.class);
      assertThat(to.store().isFreeFor(other, RANGE)).as("with a marker").isFalse();

      to.reopen();

      assertThat(to.store().isFreeFor(other, RANGE)).isFalse();
      assertThat(to.store().isFreeFor(other, NEIGHBOUR)).isFalse();
      assertThat(to.store().isFreeFor(new RegionId(8), NEIGHBOUR)).isTrue();
      pinned.close();
    }
  }

  /** The tests with crashes cannot show this: closing a database writes its buffer. */
  @ParameterizedTest
  @EnumSource(names = {"MARKED", "DONE"})
  void markerAndResultAreSynced(SnapshotInstaller.Step last) throws Exception {
    try (TestStore from = open("from");
        TestStore to = open("to")) {
      put(from.create(7, RANGE), 2, "k1", "new");
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);
      Path files = write(pinned);
      SnapshotInstaller crashing = new SnapshotInstaller(to.store(), to.database(), step -> {
        if (step == last) {
          throw new Crash();
        }
      });
      assertThatThrownBy(() -> install(crashing, files, pinned)).isInstanceOf(Crash.class);
      long synced = newestWalBytes("to");

      to.database().sync();

      assertThat(newestWalBytes("to"))
          .as("a further sync has nothing to write")
          .isEqualTo(synced)
          .isPositive();
      pinned.close();
    }
  }

  /** RocksDB keeps the end of its write-ahead log in memory until a sync. */
  private long newestWalBytes(String store) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(store))) {
      return Files.size(files
          .filter(file -> file.toString().endsWith(".log"))
          .max(Comparator.naturalOrder())
          .orElseThrow());
    }
  }

  @Test
  void readDuringASnapshotInstallFails() throws Exception {
    try (TestStore from = open("from");
        TestStore to = open("to")) {
      RegionStore region = from.create(7, RANGE);
      put(region, 2, "k1", "new");
      RegionStore old = to.create(7, RANGE);
      put(old, 2, "k1", "old");
      RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION);
      Path files = write(pinned);
      long before = old.readMark();
      assertThat(old.isWholeSince(before)).isTrue();

      old.replace(() -> {
        assertThat(old.isWholeSince(before)).isFalse();
        long during = old.readMark();
        assertThat(old.isWholeSince(during)).isFalse();
        try {
          install(new SnapshotInstaller(to.store(), to.database()), files, pinned);
        } catch (Exception e) {
          throw new IOException(e);
        }
      });

      assertThat(old.isWholeSince(before)).isFalse();
      assertThat(old.isWholeSince(old.readMark())).isTrue();
      assertThat(old.newest(Bytes.utf8("k1")).value()).isEqualTo(Bytes.utf8("new"));
      pinned.close();
    }
  }

  @Test
  void readersOfARetiredReplicaFailAndReleaseTheirMemory() {
    Bytes key = Bytes.utf8("k1");
    try (TestStore store = open("from")) {
      RegionStore region = store.create(7, RANGE);
      put(region, 2, "k1", "old");
      store.store().forget(RANGE);
      region.guard().retire();
      region.guard().retire();
      assertThat(region.isWholeSince(region.readMark())).isFalse();
      assertThat(region.newest(key).isLive()).isTrue();
      assertThat(store.store().cache().get(key)).isNull();
    }
  }

  private static void install(SnapshotInstaller install, Path files, RangeSnapshot pinned)
      throws Exception {
    install.run(
        files,
        9,
        Optional.of(RANGE),
        pinned.index(),
        pinned.term(),
        pinned.description(),
        batch -> {});
  }

  private Path write(RangeSnapshot pinned) throws Exception {
    Path files = Files.createTempDirectory(directory, "files");
    pinned.write(files);
    return files;
  }

  private TestStore open(String name) {
    return new TestStore(directory.resolve(name), SharedStoreConfig.defaults());
  }

  private static void put(RegionStore region, long index, String key, String value) {
    LoggedCommand put = new LoggedCommand(
        index, 1, IdempotencyKey.NONE, Put.of(Bytes.utf8(key), Bytes.utf8(value)));
    Entries.applyAt(region, index, List.of(put));
  }

  /** Returns all records of the range, as text. */
  private static List<String> dump(TestStore store, KeyRange range) {
    List<String> all = new ArrayList<>();
    for (RegionColumnRanges.FamilySlice slice : RegionColumnRanges.of(REGION, range)) {
      try (ReadOptions options = new ReadOptions().setTotalOrderSeek(true);
          RocksIterator entry =
              store.database().db().newIterator(store.database().family(slice.family()), options)) {
        for (entry.seek(slice.lower().unsafeArray()); entry.isValid(); entry.next()) {
          if (Bytes.wrap(entry.key()).compareTo(slice.upper()) >= 0) {
            break;
          }
          all.add(slice.family() + Bytes.wrap(entry.key()) + Bytes.wrap(entry.value()));
        }
      }
    }
    return all;
  }
}
