package io.quorate.region.storage.column;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.Registration;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.column.RegistrationSplit.Part;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Which registrations the new regions of a split receive, and what that costs. */
final class RegistrationSplitTest {
  private static final RegionId PARENT = new RegionId(1);
  private static final int KEYS = 12;

  private static TestStore store;
  private static StoreDatabase database;

  @BeforeAll
  static void open(@TempDir Path directory) {
    store = new TestStore(directory, SharedStoreConfig.defaults());
    database = store.families();
  }

  @AfterAll
  static void close() {
    store.close();
  }

  @BeforeEach
  void clear() throws RocksDBException {
    database.db().deleteRange(database.family(StoreDatabase.LEASE), new byte[0], new byte[] {-1});
  }

  /** The first key is empty, and the others have bytes of both signs. */
  private static Bytes key(int number) {
    return number == 0 ? Bytes.EMPTY : Bytes.wrap(new byte[] {(byte) (number * 20)});
  }

  private static void put(byte[] key, byte[] value) throws RocksDBException {
    database.db().put(database.family(StoreDatabase.LEASE), key, value);
  }

  private static Registration register(long lease, long revokedAt) throws RocksDBException {
    Registration registration = new Registration(lease, 1, revokedAt, KeyRanges.of(KeyRange.ALL));
    put(LeaseColumnFamily.registration(PARENT, lease), registration.encode());
    return registration;
  }

  private static void split(List<Part> parts) throws RocksDBException {
    try (WriteBatch batch = new WriteBatch()) {
      RegistrationSplit.write(database, batch, PARENT, parts);
      database.write(batch);
    }
  }

  private static List<Registration> registrations(RegionId region) throws RocksDBException {
    List<Registration> found = new ArrayList<>();
    try (ReadOptions options = new ReadOptions()) {
      LeaseColumnFamily.visitRegistrations(database, region, options, found::add);
    }
    return found;
  }

  /**
   * The gaps between the parts are regions that this store does not get. Some leases have keys only
   * in other regions.
   */
  @Seeds(200)
  void aPartReceivesEndRecordsAndTheLeasesOfItsKeysAndLocks(long seed) throws RocksDBException {
    Random random = new Random(seed);
    long[] leases =
        random.longs(20).map(id -> id % 3 == 0 ? id % 4 - 1 : id).distinct().toArray();
    Map<Registration, List<Bytes>> keys = new HashMap<>();
    for (long lease : leases) {
      List<Bytes> own =
          random.ints(random.nextInt(4), 0, KEYS).mapToObj(i -> key(i)).toList();
      for (Bytes key : own) {
        put(LeaseColumnFamily.key(lease, key), new byte[0]);
      }
      if (random.nextInt(5) > 0) {
        keys.put(register(lease, random.nextInt(6) == 0 ? 9 : 0), own);
      }
    }
    List<Part> parts = new ArrayList<>();
    for (int start = 0, end; start < KEYS; start = end) {
      end = start + 1 + random.nextInt(4);
      KeyRange range = KeyRange.of(key(start), end < KEYS ? key(end) : Bytes.EMPTY);
      if (random.nextInt(4) > 0) {
        parts.add(new Part(new RegionId(2 + start), range, Set.of(leases[start % leases.length])));
      }
    }

    split(parts);

    for (Part part : parts) {
      assertThat(registrations(part.region()))
          .containsExactlyInAnyOrderElementsOf(keys.entrySet().stream()
              .filter(one -> !one.getKey().isLive()
                  || part.awaited().contains(one.getKey().lease())
                  || one.getValue().stream().anyMatch(part.range()::contains))
              .map(Map.Entry::getKey)
              .toList());
    }
  }

  @Test
  void theNumberOfPartsDoesNotMultiplyTheSeeks() throws RocksDBException {
    int leases = 500;
    for (long lease = 1; lease <= leases; lease++) {
      register(lease, 0);
      put(LeaseColumnFamily.key(lease, key(KEYS)), new byte[0]);
    }
    database.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
    database.db().getPerfContext().reset();

    split(IntStream.range(0, KEYS)
        .mapToObj(i -> new Part(new RegionId(2 + i), KeyRange.of(key(i), key(i + 1)), Set.of()))
        .toList());

    assertThat(database.db().getPerfContext().getSeekOnMemtableCount()).isBetween(1L, 2L * leases);
  }
}
