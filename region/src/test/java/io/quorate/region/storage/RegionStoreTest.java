package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.failure.CorruptDataException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.SharedWrite;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.cache.NewestCache;
import io.quorate.region.storage.column.HeadIndex;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.RegionMeta;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

final class RegionStoreTest {
  private static final Bytes KEY = Bytes.utf8("k");

  @TempDir
  private Path directory;

  private TestStore store;
  private RegionStore region;

  @BeforeEach
  void open() {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    region = store.create(7, KeyRange.ALL);
    put(2, 5, "value");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void put(long index, long revision, String value) {
    put(region, index, revision, value);
  }

  private static void put(RegionStore region, long index, long revision, String value) {
    LoggedCommand put =
        new LoggedCommand(revision, 1, IdempotencyKey.NONE, Put.of(KEY, Bytes.utf8(value)));
    Entries.applyAt(region, index, List.of(put));
  }

  private void overwrite(String family, byte[] key, int at) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      byte[] record = store.database().db().get(store.database().family(family), key);
      record[at] ^= 4;
      batch.put(store.database().family(family), key, record);
      store.database().write(batch);
    }
    store.forget();
  }

  @Test
  void aCorruptVersionIsNeverServed() throws RocksDBException {
    LoggedCommand replacing = new LoggedCommand(99, 1, IdempotencyKey.NONE, Put.of(KEY, KEY));
    Entries.apply(region, List.of(replacing));
    overwrite("data", VersionKey.encode(Keyspace.USER, KEY, 5, 0, false), 12);
    region = store.store().open(new RegionId(7));
    assertThatThrownBy(
            () -> region.indexedVersion(new IndexedChange(new ChangeRevision(5, 0), KEY, false)))
        .isInstanceOf(CorruptDataException.class)
        .hasMessage("corrupt version record of key k: checksum mismatch");
    overwrite("heads", HeadIndex.storageKey(KEY), 2);
    assertThatThrownBy(() -> store.store().open(new RegionId(7)).newest(KEY))
        .isInstanceOf(CorruptDataException.class)
        .hasMessage("corrupt head record: checksum mismatch");
  }

  @Test
  void aRegionWithACorruptPositionDoesNotOpen() throws RocksDBException {
    overwrite("meta", RegionMeta.key(RegionMeta.APPLIED, new RegionId(7)), 1);
    assertThatThrownBy(() -> store.store().open(new RegionId(7)))
        .isInstanceOf(CorruptDataException.class)
        .hasMessageContaining("corrupt applied position");
  }

  @Test
  void aRegionThatIsNotHereDoesNotOpen() {
    assertThatThrownBy(() -> store.store().open(new RegionId(8)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("region 8 has no descriptor in this store");
  }

  private SharedWrite preparePut(String value) {
    try (ApplySession session = region.begin()) {
      LoggedCommand put =
          new LoggedCommand(6, 1, IdempotencyKey.NONE, Put.of(KEY, Bytes.utf8(value)));
      session.apply(3, 1, LogCommands.of(region.descriptor().epoch(), List.of(put)));
      return session.prepareCommit();
    }
  }

  @Test
  void aSharedWriteTakesEffectOnlyIfItIsMade() {
    assertThat(preparePut("dropped").records().length()).isPositive();
    assertThat(region.appliedIndex()).isEqualTo(2);

    SharedWrite write = preparePut("shared");
    assertThat(write.tryBegin()).isTrue();
    try (WriteBatch batch = new WriteBatch(write.records().toBatch())) {
      store.database().write(batch);
    }
    write.end(true);

    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("shared"));
    assertThat(region.newest(KEY).version()).isEqualTo(2);
    store.forget();
    assertThat(store.store().open(new RegionId(7)).appliedIndex()).isEqualTo(3);
  }

  @Test
  void aReplicaStaysOutOfASharedWriteDuringAndAfterItsEnd() {
    SharedWrite write = preparePut("late");
    assertThat(region.end(() -> assertThat(CompletableFuture.supplyAsync(
                write::tryBegin, Thread.ofPlatform().daemon()::start))
            .succeedsWithin(Duration.ofMinutes(1))
            .isEqualTo(false)))
        .isTrue();
    assertThat(write.tryBegin()).isFalse();
  }

  @Test
  void aRangeDeletionWorksInAFamilyWithInsertHints() throws RocksDBException {
    ColumnFamilyHandle changes = store.database().family(StoreDatabase.CHANGES);
    byte[] old = ChangeRecord.key(new RegionId(7), 5, 0);
    byte[] next = ChangeRecord.key(new RegionId(7), 6, 0);
    assertThat(store.database().db().get(changes, old)).isNotNull();
    store.database().db().deleteRange(changes, old, next);
    put(3, 6, "next");
    assertThat(store.database().db().get(changes, old)).isNull();
    assertThat(store.database().db().get(changes, next)).isNotNull();
  }

  @Test
  void anEntryIsNotAppliedTwice() {
    try (ApplySession session = region.begin()) {
      LogCommands nothing = LogCommands.of(region.descriptor().epoch(), List.of());
      assertThatThrownBy(() -> session.apply(2, 1, nothing))
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("region 7 cannot apply log entry 2 after 2");
    }
  }

  @Test
  void aSessionThatIsNotCommittedNeverHappened() {
    try (ApplySession session = region.begin()) {
      LoggedCommand put =
          new LoggedCommand(6, 1, IdempotencyKey.NONE, Put.of(KEY, Bytes.utf8("other")));
      session.apply(3, 1, LogCommands.of(region.descriptor().epoch(), List.of(put)));
      assertThat(session.newest(KEY).value()).isEqualTo(Bytes.utf8("other"));
    }
    assertThat(region.newest(KEY).value()).isEqualTo(Bytes.utf8("value"));
    assertThat(region.appliedIndex()).isEqualTo(2);
    assertThat(region.lastRevision()).isEqualTo(5);
  }

  @Test
  void everyChangeIsIndexedUnderItsRevision() throws RocksDBException {
    byte[] record = store
        .database()
        .db()
        .get(store.database().family("changes"), ChangeRecord.key(new RegionId(7), 5, 0));
    assertThat(ChangeRecord.decode(record))
        .isEqualTo(new ChangeRecord.Change(
            KEY, false, Optional.of(ChangeRecord.NOTHING), OptionalInt.empty()));
  }

  @Test
  void aFillThatWasOvertakenByApplyIsDropped() {
    ApplySequence sequence = new ApplySequence();
    NewestCache cache = new NewestCache(1 << 20);
    long before = sequence.mark();
    sequence.begin();
    long during = sequence.mark();
    assertThat(sequence.isUnchanged(before)).isFalse();
    assertThat(sequence.isUnchanged(during)).isFalse();
    sequence.end();
    cache.fill(KEY, Head.withValue(region.newest(KEY)), () -> sequence.isUnchanged(before));
    cache.fill(KEY, Head.withValue(region.newest(KEY)), () -> sequence.isUnchanged(during));
    assertThat(cache.get(KEY)).isNull();
    long after = sequence.mark();
    cache.fill(KEY, Head.withValue(region.newest(KEY)), () -> sequence.isUnchanged(after));
    assertThat(cache.get(KEY)).isEqualTo(region.newest(KEY));
  }

  /**
   * Found by soak-watch with seed 2101: a replica stopped because a watch read the change index
   * after the write, but before the cache was updated.
   */
  @Test
  void recordedEntryIsFoundBeforeItIsCached() {
    assertThat(region.newest(KEY).modRevision()).isEqualTo(5);
    try (SharedStore another = SharedStore.on(store.database(), SharedStoreConfig.defaults())) {
      put(another.open(new RegionId(7)), 3, 9, "new");
    }
    assertThat(region.newest(KEY).modRevision())
        .as("the cache knows nothing of it")
        .isEqualTo(5);
    IndexedChange recorded = new IndexedChange(new ChangeRevision(9, 0), KEY, false);
    assertThat(region.indexedVersion(recorded).modRevision()).isEqualTo(9);
    assertThat(region.indexedVersion(recorded).value()).isEqualTo(Bytes.utf8("new"));
  }

  @Test
  void removedRegionsAreRemembered() {
    RegionId id = region.descriptor().id();
    Tombstone tombstone = new Tombstone(3, 4);
    assertThat(store.store().tombstones()).isEmpty();

    try (WriteBatch batch = new WriteBatch()) {
      store.store().destroy(batch, id, Optional.of(KeyRange.ALL), tombstone);
      store.database().write(batch);
    }
    store.reopen();

    assertThat(store.store().tombstone(id)).contains(tombstone);
    assertThat(store.store().tombstones()).containsExactly(id);
    assertThat(store.store().regions()).isEmpty();
  }
}
