package io.quorate.region.storage;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;

/** A shared store on a real database in a directory, for tests. Can be reopened. */
public final class TestStore implements AutoCloseable {
  private final Path directory;
  private final SharedStoreConfig config;
  private RaftDatabase database;
  private SharedStore store;

  public TestStore(Path directory, SharedStoreConfig config) {
    this(directory, config, /* headIndex= */ true);
  }

  /** @param headIndex false for a store below feature level 6 */
  TestStore(Path directory, SharedStoreConfig config, boolean headIndex) {
    this.directory = directory;
    this.config = config;
    this.database =
        RaftDatabase.open(directory, StoreFamilies.all(), RaftDatabaseConfig.defaults());
    this.store = SharedStore.on(database, config);
    if (headIndex) {
      store.useHeadIndex(database);
    }
  }

  public SharedStore store() {
    return store;
  }

  public RaftDatabase database() {
    return database;
  }

  /** Closes and opens the database, like a restart of the process. */
  public void reopen() {
    close();
    database = RaftDatabase.open(directory, StoreFamilies.all(), RaftDatabaseConfig.defaults());
    store = SharedStore.on(database, config);
  }

  /** Discards all state in memory but keeps the database open. For a region this is equivalent to a restart. */
  public void forget() {
    store.close();
    store = SharedStore.on(database, config);
  }

  /** Opens the same data again, with a callback before each write. The caller must close the result. */
  SharedStore observed(Consumer<WriteBatch> beforeWrite) {
    SharedStore observed = new SharedStore(
        database.db(), database::family, beforeWrite.andThen(database::write), config);
    observed.useHeadIndex(database);
    return observed;
  }

  /** Returns all records of a column family in hexadecimal. */
  List<String> records(String family) {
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

  /** Creates a region whose log starts after index 1 and term 1. */
  public RegionStore create(long region, KeyRange range) {
    RegionDescriptor descriptor = new RegionDescriptor(
        new RegionId(region), range, RegionEpoch.FIRST, List.of(Peer.voter(1, region)));
    try (WriteBatch batch = new WriteBatch()) {
      store.create(batch, descriptor, 1, 1);
      database.write(batch);
    }
    RegionStore created = store.open(descriptor.id());
    index(created);
    return created;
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
