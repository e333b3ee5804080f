package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Import;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.storage.column.StoreDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** Writes that are too large for one batch. */
class StagedWriteTest {
  private static final RegionId ID = new RegionId(1);
  private static final int KEYS = 60;
  private static final long BUDGET = 1_000;

  /**
   * The first command is lost or repeated if the write is not atomic, and the last one is deleted.
   */
  private static final List<Command> DELETION = List.of(
      new Put(key(1), Bytes.utf8("before"), 0, false, false, false, 1_000),
      new DeleteRange(KeyRange.prefix(Bytes.utf8("k")), false),
      Put.of(key(2), Bytes.utf8("after")));

  @TempDir
  Path directory;

  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  @Test
  void crashAtAnyWriteLeavesAllOfItOrNothing() {
    List<Long> sizes = new ArrayList<>();
    List<List<String>> expected;
    try (TestStore disk = filled("whole")) {
      delete(disk, batch -> sizes.add(batch.getDataSize()));
      expected = records(disk);
    }
    assertThat(sizes).hasSizeGreaterThan(10).allMatch(bytes -> bytes < 2 * BUDGET);
    int completed = 0;
    for (int writes = 0; writes < sizes.size(); writes++) {
      try (TestStore disk = filled("crash-" + writes)) {
        List<List<String>> before = records(disk);
        int[] left = {writes};
        assertThatThrownBy(() -> delete(disk, batch -> {
              if (left[0]-- == 0) {
                throw new Crash();
              }
            }))
            .isInstanceOf(Crash.class);
        disk.forget();
        boolean applied = disk.store().open(ID).appliedIndex() == 3;
        assertThat(records(disk))
            .as("after %d writes", writes)
            .isEqualTo(applied ? expected : before);
        completed += applied ? 1 : 0;
      }
    }
    assertThat(completed).isBetween(5, sizes.size() - 5);
  }

  @Test
  void noSnapshotContainsAPartOfIt() {
    try (TestStore disk = filled("pinned")) {
      List<String> pinned = new ArrayList<>();
      delete(disk, batch -> {
        try (RangeSnapshot snapshot = RangeSnapshot.of(disk.store(), ID)) {
          pinned.add("index " + snapshot.index());
        } catch (IllegalStateException refused) {
          pinned.add(refused.getMessage());
        }
      });
      assertThat(pinned.stream().distinct())
          .containsExactly(
              "index 2", "region 1 is applying a large entry; the snapshot is requested again");
    }
  }

  /**
   * A watcher reads the change index while the keys of a committed transaction or of a restore are
   * written.
   */
  @Test
  void noPartShowsAChangeWithoutItsVersion() {
    Import many = new Import(IntStream.range(100, 200)
        .mapToObj(i -> new Import.Entry(key(i), Bytes.utf8("new")))
        .toList());
    for (List<Command> commands : List.of(DELETION, List.<Command>of(many))) {
      try (TestStore disk = filled("watched-" + commands.size())) {
        Set<Integer> seen = new HashSet<>();
        try (SharedStore store = disk.observed(batch -> seen.add(checkedChanges(disk)))) {
          apply(store.open(ID), commands);
        }
        assertThat(seen).as("numbers of changes between the parts").hasSizeGreaterThan(2);
      }
    }
  }

  /** Returns the number of entries in the change index, and checks that each has its version. */
  private static int checkedChanges(TestStore disk) {
    List<IndexedChange> versions = new VersionScan(
            disk.store(), KeyRange.ALL, ChangeRevision.endOf(0), Integer.MAX_VALUE)
        .step(Integer.MAX_VALUE);
    int changes = 0;
    try (ChangeScan index =
        ChangeScan.of(disk.store(), ID, ChangeRevision.endOf(0), Integer.MAX_VALUE)) {
      for (IndexedChange change; (change = index.next()) != null; changes++) {
        assertThat(change).isIn(versions);
      }
    }
    return changes;
  }

  private TestStore filled(String name) {
    TestStore disk = new TestStore(directory.resolve(name), new SharedStoreConfig(0));
    apply(
        disk.create(1, KeyRange.ALL),
        IntStream.range(0, KEYS)
            .<Command>mapToObj(
                i -> new Put(key(i), Bytes.utf8("v" + i), 0, false, false, false, 1_000))
            .toList());
    return disk;
  }

  private static void delete(TestStore disk, Consumer<WriteBatch> beforeWrite) {
    try (SharedStore store = disk.observed(beforeWrite)) {
      apply(store.open(ID), DELETION);
    }
  }

  private static void apply(RegionStore region, List<Command> commands) {
    List<LoggedCommand> logged = new ArrayList<>();
    for (Command command : commands) {
      logged.add(new LoggedCommand(
          region.lastRevision() + logged.size() + 1,
          region.descriptor().epoch().version(),
          IdempotencyKey.NONE,
          command));
    }
    Entries.apply(region, BUDGET, List.of(Entries.next(region, logged)));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + number);
  }

  private static List<List<String>> records(TestStore disk) {
    // A crash may leave copies of versions in place in data.
    List<String> versions = TestStore.versions(disk.store(), KeyRange.ALL).stream()
        .map(KeyVersion::toString)
        .toList();
    return List.of(
        versions,
        disk.records(StoreDatabase.HEADS),
        disk.records(StoreDatabase.CHANGES),
        disk.records(StoreDatabase.LEASE),
        disk.records(StoreDatabase.META));
  }
}
