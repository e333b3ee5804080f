package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.column.VersionCursor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/**
 * A shared store on a real database in a directory, for tests. Can be reopened. It has the formats
 * of the newest feature level, unless a test names another.
 */
public final class TestStore implements AutoCloseable {

  /**
   * Limits with which the values of {@link Commands} are in heads, in {@code data} and in blob
   * files.
   */
  public static final LayoutLimits SMALL_LIMITS = new LayoutLimits(40, 50, 1);

  private static final int SMALL_CHUNK_BYTES = 1_000;

  private final Path directory;
  private final SharedStoreConfig config;
  private int featureLevel;
  private RaftDatabase database;
  private SharedStore store;

  public TestStore(Path directory, SharedStoreConfig config) {
    this(directory, config, FeatureLevels.NEWEST);
  }

  public TestStore(Path directory, SharedStoreConfig config, int featureLevel) {
    this.directory = directory;
    this.config = config;
    this.database = RaftDatabase.open(directory, StoreFamilies.all(), config.database());
    this.store = SharedStore.on(database, config);
    raiseFeatureLevel(featureLevel);
  }

  /** Opens a store whose replayable writes bypass the write-ahead log, as on a busy server. */
  public static TestStore withWalBypass(Path directory) {
    return new TestStore(
        directory,
        SharedStoreConfig.defaults()
            .withDatabase(RaftDatabaseConfig.defaults().withWalBypassAfterBytes(0)));
  }

  /** Opens a copy of the files as a killed process would leave them. */
  public TestStore afterKill(Path image) throws IOException, RocksDBException {
    database.db().disableFileDeletions();
    database.db().pauseBackgroundWork();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, image.resolve(directory.relativize(file)));
      }
    } finally {
      database.db().continueBackgroundWork();
      database.db().enableFileDeletions();
    }
    return new TestStore(image, config, featureLevel);
  }

  /** Raises the cluster's level unless it is higher, and reports it to the store. */
  public void raiseFeatureLevel(int level) {
    featureLevel = Math.max(featureLevel, level);
    learnFeatureLevel();
  }

  /** Reports the cluster's level to the store, as each heartbeat does. */
  void learnFeatureLevel() {
    FeatureLevels.apply(featureLevel, store, database);
  }

  public int featureLevel() {
    return featureLevel;
  }

  public SharedStore store() {
    return store;
  }

  public StoreDatabase families() {
    return store.database();
  }

  public RaftDatabase database() {
    return database;
  }

  /** Closes and opens the database, like a restart of the process. */
  public void reopen() {
    close();
    database = RaftDatabase.open(directory, StoreFamilies.all(), config.database());
    forget();
  }

  /**
   * Discards all state in memory but keeps the database open. For a region this is equivalent to a
   * restart.
   */
  public void forget() {
    forgetWithFeatureLevel();
    learnFeatureLevel();
  }

  /** Like {@link #forget}, for a server that has not had its first heartbeat yet. */
  void forgetWithFeatureLevel() {
    store.close();
    store = SharedStore.on(database, config);
  }

  /**
   * Opens the same data again, with a callback before each write. The caller must close the result.
   */
  SharedStore observed(Consumer<WriteBatch> beforeWrite) {
    SharedStore observed = new SharedStore(
        database.db(), database::family, beforeWrite.andThen(database::write), config);
    FeatureLevels.apply(featureLevel, observed, database);
    return observed;
  }

  /** Returns all records of a column family in hexadecimal. */
  public List<String> records(String family) {
    List<String> records = new ArrayList<>();
    try (ReadOptions options = new ReadOptions().setTotalOrderSeek(true);
        RocksIterator at = database.db().newIterator(database.family(family), options)) {
      for (at.seekToFirst(); at.isValid(); at.next()) {
        records.add(
            HexFormat.of().formatHex(at.key()) + "=" + HexFormat.of().formatHex(at.value()));
      }
    }
    return records;
  }

  /** Returns the versions of a range in storage order, wherever they are stored. */
  public static List<KeyVersion> versions(SharedStore store, KeyRange range) {
    List<KeyVersion> found = new ArrayList<>();
    try (VersionCursor at = VersionCursor.of(store.database(), range)) {
      for (at.start(); at.isValid(); at.next()) {
        found.add(new KeyVersion(VersionKey.key(at.place()), at.version(true)));
      }
    }
    return found;
  }

  /** Creates a region whose log starts after index 1 and term 1. */
  public RegionStore create(long region, KeyRange range) {
    return create(new RegionDescriptor(
        new RegionId(region), range, RegionEpoch.FIRST, List.of(Peer.voter(1, region))));
  }

  public RegionStore create(RegionDescriptor descriptor) {
    try (WriteBatch batch = new WriteBatch()) {
      store.create(batch, descriptor, 1, 1);
      database.write(batch);
    }
    RegionStore created = store.open(descriptor.id());
    index(created);
    if (store.storesCounters()) {
      created.counting().count(() -> {});
    }
    return created;
  }

  /** Returns chunks that are so small that the data of a test needs several. */
  public static ChunkedSnapshots.Source smallChunks(RangeSnapshot pinned) {
    return pinned.chunks(SMALL_CHUNK_BYTES);
  }

  /** Same, behind a receiver's cursor. */
  public static ChunkedSnapshots.Source smallChunksAfter(RangeSnapshot pinned, byte[] cursor) {
    return pinned.chunks(SMALL_CHUNK_BYTES, Optional.of(cursor));
  }

  /** Counts the replicas without counters. */
  public static void count(SharedStore store) {
    store.counting().run(() -> true, () -> {});
  }

  /** Compares the counters of a replica, if it has any, with its versions. */
  void checkCounters(RegionStore region) {
    long keys = 0;
    long liveBytes = 0;
    long bytes = 0;
    List<KeyVersion> all = versions(store, region.descriptor().range());
    for (int i = 0; i < all.size(); i++) {
      KeyVersion one = all.get(i);
      long size = 40L + one.key().length() + one.version().value().length();
      bytes += size;
      if (one.version().isLive() && (i == 0 || !all.get(i - 1).key().equals(one.key()))) {
        keys++;
        liveBytes += size;
      }
    }
    RegionCounters expected = new RegionCounters(keys, liveBytes, all.size(), bytes);
    region.counters().ifPresent(kept -> assertThat(kept).isEqualTo(expected));
  }

  /** Completes the index of newest versions, if the store has one. */
  static void index(RegionStore region) {
    region.indexHeads().ifPresent(indexer -> {
      while (!indexer.step(100)) {}
    });
  }

  @Override
  public void close() {
    store.close();
    database.close();
  }
}
