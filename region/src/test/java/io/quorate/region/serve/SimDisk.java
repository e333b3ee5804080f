package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.CodedInputStream;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.raft.storage.FamilySpec;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.LayoutLimits;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.StoreFamilies;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * The disk of one store in a simulation. A crash loses the writes from some point after the last
 * sync. The database is real, so each write is recorded with what undoes it. Not thread-safe.
 */
final class SimDisk {
  /** Sequence number and count before the records of a RocksDB batch. */
  private static final int BATCH_HEADER = 12;

  // Types of the records, all with a column family.
  private static final int DELETE = 0x4;
  private static final int PUT = 0x5;
  private static final int DELETE_RANGE = 0xE;

  /** The state of a key before a write; without a value if it did not exist. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Before(ColumnFamilyHandle family, byte[] key, byte @Nullable [] value) {}

  private final RaftDatabase database;
  private final Map<Integer, ColumnFamilyHandle> families = new HashMap<>();

  /** The newest write first. */
  private final Deque<List<Before>> unsynced = new ArrayDeque<>();

  private int crashes;

  SimDisk(RaftDatabase database) {
    this.database = database;
    for (FamilySpec spec : StoreFamilies.all()) {
      ColumnFamilyHandle family =
          spec.onDemand() ? database.createFamily(spec.name()) : database.family(spec.name());
      families.put(family.getID(), family);
    }
  }

  /** Opens the data for one life of the store. It must not write after the next crash. */
  SharedStore open() {
    int life = crashes;
    SharedStore store = new SharedStore(
        database.db(),
        database::family,
        batch -> {
          assertThat(crashes).as("a crashed store writes").isEqualTo(life);
          write(batch);
        },
        SharedStoreConfig.defaults()
            .withCacheBytes(1 << 20)
            .withLayout(new LayoutLimits(2_048, 8_192, /* hintedPuts= */ 2)));
    store.useNewestFormats(database);
    return store;
  }

  /**
   * Returns an executor that drops the tasks that are due after the next crash. They would read
   * what it has left.
   */
  Executor untilCrash(Executor executor) {
    int life = crashes;
    return task -> executor.execute(() -> {
      if (crashes == life) {
        task.run();
      }
    });
  }

  void write(WriteBatch batch) {
    try {
      unsynced.push(stateBefore(batch.data()));
    } catch (IOException | RocksDBException e) {
      throw new AssertionError(e);
    }
    database.write(batch);
  }

  void sync() {
    unsynced.clear();
  }

  /** Loses the last few unsynced writes, any number of them, or all. */
  void crash(SimScheduler scheduler) {
    crashes++;
    long lost = scheduler.pick(0, scheduler.chance(0.3) ? 4 : unsynced.size() * 2L);
    try (WriteBatch undo = new WriteBatch()) {
      for (int i = 0; i < lost && !unsynced.isEmpty(); i++) {
        for (Before before : unsynced.pop()) {
          if (before.value() == null) {
            undo.delete(before.family(), before.key());
          } else {
            undo.put(before.family(), before.key(), before.value());
          }
        }
      }
      database.write(undo);
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
    sync();
  }

  private List<Before> stateBefore(byte[] batch) throws IOException, RocksDBException {
    List<Before> state = new ArrayList<>();
    CodedInputStream records =
        CodedInputStream.newInstance(batch, BATCH_HEADER, batch.length - BATCH_HEADER);
    while (!records.isAtEnd()) {
      int type = records.readRawByte();
      assertThat(type).as("type of a record").isIn(DELETE, PUT, DELETE_RANGE);
      ColumnFamilyHandle family = Objects.requireNonNull(families.get(records.readRawVarint32()));
      byte[] key = records.readByteArray();
      if (type == DELETE_RANGE) {
        addRange(family, key, records.readByteArray(), state);
      } else {
        state.add(new Before(family, key, database.db().get(family, key)));
        if (type == PUT) {
          records.skipRawBytes(records.readRawVarint32());
        }
      }
    }
    return state;
  }

  private void addRange(ColumnFamilyHandle family, byte[] from, byte[] to, List<Before> state) {
    try (Slice end = new Slice(to);
        ReadOptions options = new ReadOptions().setTotalOrderSeek(true).setIterateUpperBound(end);
        RocksIterator keys = database.db().newIterator(family, options)) {
      for (keys.seek(from); keys.isValid(); keys.next()) {
        state.add(new Before(family, keys.key(), keys.value()));
      }
    }
  }
}
