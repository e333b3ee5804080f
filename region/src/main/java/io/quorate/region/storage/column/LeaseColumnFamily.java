package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.lease.Registration;
import io.quorate.region.mvcc.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * Reads and writes a region's records in the column family {@code lease}, and merges, copies and
 * deletes them with the region. {@link RegistrationSplit} splits them. Stateless.
 *
 * <p>There are four kinds of records. {@code h ‖ lease → }{@link LeaseRecord} is stored by key like
 * data, with the lease id as key. {@code k ‖ lease ‖ user key → ∅} indexes a key under its lease,
 * and belongs to the region of the key. {@code r ‖ region ‖ lease → }{@link Registration} registers
 * a lease in a region. Every index entry has a registration in its region. So a region's index
 * entries can be found, although those of all regions are mixed. {@code t ‖ user key →
 * }{@link KeyExpiry} indexes a key with a time to live, and is stored by key like data.
 */
public final class LeaseColumnFamily {
  static final byte OWNED = 'h';
  static final byte KEY = 'k';
  static final byte REGISTRATION = 'r';
  static final byte EXPIRY = 't';
  /** Length of the kind and the lease id. */
  static final int KEY_HEAD = 9;

  private LeaseColumnFamily() {}

  /** Receives copied records. */
  public interface Sink {
    void put(byte[] key, byte[] value) throws RocksDBException;
  }

  /** Receives copied records until it has enough. */
  public interface BoundedSink {
    /** Returns whether to continue. */
    boolean put(byte[] key, byte[] value) throws RocksDBException;
  }

  /** Returns the key of a lease's record in the namespace of a region. */
  public static byte[] ownedLease(KeyRange region, long lease) {
    return ownedBound(LeaseRecord.key(region, lease));
  }

  public static byte[] key(long lease, Bytes userKey) {
    return new ByteWriter(KEY_HEAD + userKey.length())
        .putByte(KEY)
        .putLong(lease)
        .putRaw(userKey)
        .toByteArray();
  }

  public static byte[] registration(RegionId region, long lease) {
    return new ByteWriter(17)
        .putByte(REGISTRATION)
        .putLong(region.value())
        .putLong(lease)
        .toByteArray();
  }

  public static byte[] expiry(Bytes userKey) {
    return new ByteWriter(1 + userKey.length()).putByte(EXPIRY).putRaw(userKey).toByteArray();
  }

  private static byte[] expiryEnd(KeyRange range) {
    return range.isUnbounded() ? new byte[] {EXPIRY + 1} : expiry(range.end());
  }

  /**
   * Returns the first keys of the range that have a time to live, until they have about this many
   * bytes.
   */
  public static List<KeyExpiry> expiries(StoreDatabase database, KeyRange range, int maxBytes) {
    List<KeyExpiry> found = new ArrayList<>();
    try (Slice end = new Slice(expiryEnd(range));
        ReadOptions options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        RocksIterator entry =
            database.db().newIterator(database.family(StoreDatabase.LEASE), options)) {
      int bytes = 0;
      for (entry.seek(expiry(range.start())); bytes < maxBytes && entry.isValid(); entry.next()) {
        byte[] key = entry.key();
        byte[] record = entry.value();
        found.add(KeyExpiry.decode(Bytes.wrap(Arrays.copyOfRange(key, 1, key.length)), record));
        bytes += key.length + record.length;
      }
      entry.status();
    } catch (RocksDBException e) {
      throw database.readFailed("reading the keys with a time to live", e);
    }
    return found;
  }

  private static byte[] registrations(long region) {
    return new ByteWriter(KEY_HEAD).putByte(REGISTRATION).putLong(region).toByteArray();
  }

  private static byte[] ownedBound(Bytes key) {
    return new ByteWriter(1 + key.length()).putByte(OWNED).putRaw(key).toByteArray();
  }

  private static byte[] ownedEnd(KeyRange range) {
    return range.isUnbounded() ? new byte[] {OWNED + 1} : ownedBound(range.end());
  }

  /**
   * Returns the leases that the range owns, ordered by id as unsigned number, at most
   * {@code limit}. They come without their key ranges, whose size has no useful bound.
   */
  public static List<LeaseRecord> ownedLeases(StoreDatabase database, KeyRange range, int limit) {
    List<LeaseRecord> found = new ArrayList<>();
    try (ReadOptions options = new ReadOptions()) {
      scan(
          database,
          options,
          ownedBound(range.start()),
          ownedEnd(range),
          entry -> found.size() < limit
              && found.add(LeaseRecord.decode(entry.value()).withRanges(KeyRanges.NONE)));
    } catch (RocksDBException e) {
      throw database.readFailed("reading leases", e);
    }
    return found;
  }

  /** Returns the number of leases that the range owns. */
  public static long countOwned(StoreDatabase database, KeyRange range) {
    try (ReadOptions options = new ReadOptions().setFillCache(false)) {
      long[] count = {0};
      scan(database, options, ownedBound(range.start()), ownedEnd(range), entry -> {
        count[0]++;
        return true;
      });
      return count[0];
    } catch (RocksDBException e) {
      throw database.readFailed("counting leases", e);
    }
  }

  /**
   * Returns the keys of the range that are indexed under the lease, in order, at most
   * {@code limit}.
   */
  static List<Bytes> keys(StoreDatabase database, long lease, KeyRange range, int limit) {
    List<Bytes> found = new ArrayList<>();
    if (limit > 0) {
      visitKeys(database, lease, range, key -> found.add(key) && found.size() < limit);
    }
    return found;
  }

  static boolean hasKeys(StoreDatabase database, long lease, KeyRange range) {
    return !keys(database, lease, range, 1).isEmpty();
  }

  /** Receives the keys of a lease. */
  interface KeyVisitor {
    /** Returns whether to continue. */
    boolean visit(Bytes key) throws RocksDBException;
  }

  /** Visits the keys of the range that are indexed under the lease, in order. */
  static void visitKeys(StoreDatabase database, long lease, KeyRange range, KeyVisitor visitor) {
    try (ReadOptions options = new ReadOptions()) {
      visitKeys(database, options, lease, range, visitor);
    } catch (RocksDBException e) {
      throw database.readFailed("reading the keys of a lease", e);
    }
  }

  private static void visitKeys(
      StoreDatabase database, ReadOptions asOf, long lease, KeyRange range, KeyVisitor visitor)
      throws RocksDBException {
    scan(database, asOf, key(lease, range.start()), keysEnd(lease, range), entry -> {
      byte[] key = entry.key();
      return visitor.visit(Bytes.wrap(Arrays.copyOfRange(key, KEY_HEAD, key.length)));
    });
  }

  private static byte[] keysEnd(long lease, KeyRange range) {
    return range.isUnbounded()
        ? KeyRange.prefix(Bytes.wrap(key(lease, Bytes.EMPTY))).end().unsafeArray()
        : key(lease, range.end());
  }

  private interface RecordVisitor {
    /** Returns whether to continue. */
    boolean visit(RocksIterator entry) throws RocksDBException;
  }

  /**
   * RocksDB must know the end. Otherwise it passes all deleted records after it, such as the keys
   * of other leases that have ended.
   *
   * @return false if the visitor has stopped the scan
   */
  private static boolean scan(
      StoreDatabase database, ReadOptions asOf, byte[] start, byte[] end, RecordVisitor visitor)
      throws RocksDBException {
    try (Slice bound = new Slice(end);
        ReadOptions options = new ReadOptions(asOf).setIterateUpperBound(bound);
        RocksIterator entry =
            database.db().newIterator(database.family(StoreDatabase.LEASE), options)) {
      for (entry.seek(start); StoreDatabase.isValid(entry); entry.next()) {
        database.countRecordsRead(1);
        if (!visitor.visit(entry)) {
          return false;
        }
      }
      return true;
    }
  }

  static @Nullable Registration registration(StoreDatabase database, RegionId region, long lease) {
    byte[] record = database.read(StoreDatabase.LEASE, registration(region, lease));
    return record == null ? null : Registration.decode(record);
  }

  /** Returns the registrations of a region from a lease on, ordered by id as unsigned number. */
  public static List<Registration> registrations(
      StoreDatabase database, RegionId region, long fromLease, int maxBytes) {
    List<Registration> found = new ArrayList<>();
    long[] bytes = {0};
    try (ReadOptions options = new ReadOptions().setFillCache(false)) {
      scan(
          database,
          options,
          registration(region, fromLease),
          registrations(region.value() + 1),
          entry -> {
            byte[] record = entry.value();
            bytes[0] += record.length;
            return found.add(Registration.decode(record)) && bytes[0] < maxBytes;
          });
    } catch (RocksDBException e) {
      throw database.readFailed("reading lease registrations", e);
    }
    return found;
  }

  interface RegistrationVisitor {
    void visit(Registration registration) throws RocksDBException;
  }

  /**
   * Visits the registrations of a region in order. With the records of ended leases, they may be
   * too many for a list.
   */
  static void visitRegistrations(
      StoreDatabase database, RegionId region, ReadOptions options, RegistrationVisitor visitor)
      throws RocksDBException {
    scan(
        database,
        options,
        registrations(region.value()),
        registrations(region.value() + 1),
        entry -> {
          visitor.visit(Registration.decode(entry.value()));
          return true;
        });
  }

  /** Copies the records of the region in key order, with only some registrations and their keys. */
  public static void copy(
      StoreDatabase database,
      ReadOptions asOf,
      RegionId region,
      KeyRange range,
      Predicate<Registration> included,
      Sink to)
      throws RocksDBException {
    copyFrom(database, asOf, region, range, included, new byte[0], (key, value) -> {
      to.put(key, value);
      return true;
    });
  }

  /**
   * Like {@link #copy}, for the records from a storage key on.
   *
   * @return false if the sink has stopped the copy
   */
  public static boolean copyFrom(
      StoreDatabase database,
      ReadOptions asOf,
      RegionId region,
      KeyRange range,
      Predicate<Registration> included,
      byte[] from,
      BoundedSink to)
      throws RocksDBException {
    RecordVisitor copy = entry -> to.put(entry.key(), entry.value());
    // Registrations are ordered by lease id as unsigned number, as the index entries must be.
    RecordVisitor copyKeys = entry -> {
      Registration one = Registration.decode(entry.value());
      byte[] start = later(from, key(one.lease(), range.start()));
      return !included.test(one) || scan(database, asOf, start, keysEnd(one.lease(), range), copy);
    };
    RecordVisitor copyRegistration = entry -> {
      Registration one = Registration.decode(entry.value());
      return !included.test(one) || to.put(registration(region, one.lease()), one.encode());
    };
    int kind = from.length == 0 ? OWNED : from[0];
    long firstLease = kind == KEY ? ByteBuffer.wrap(from).getLong(1) : 0;
    byte[] end = registrations(region.value() + 1);
    return scan(database, asOf, later(from, ownedBound(range.start())), ownedEnd(range), copy)
        && (kind > KEY || scan(database, asOf, registration(region, firstLease), end, copyKeys))
        && scan(database, asOf, later(from, registrations(region.value())), end, copyRegistration)
        && scan(database, asOf, later(from, expiry(range.start())), expiryEnd(range), copy);
  }

  private static byte[] later(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) > 0 ? one : other;
  }

  /** Adds the record of a change to a write. */
  public static void write(
      StoreDatabase database,
      WriteBatchEncoder batch,
      RegionDescriptor region,
      LeaseChange change) {
    long lease = change.lease();
    if (change instanceof LeaseChange.Registered registered) {
      batch.put(
          database.leaseId(), registration(region.id(), lease), registered.now().encode());
    } else if (change instanceof LeaseChange.Owned ownerChange) {
      LeaseRecord now = ownerChange.now();
      if (now == null) {
        batch.delete(database.leaseId(), ownedLease(region.range(), lease));
      } else {
        batch.put(database.leaseId(), ownedLease(region.range(), lease), now.encode());
      }
    } else if (change instanceof LeaseChange.Expiry expiry) {
      KeyExpiry now = expiry.now();
      if (now == null) {
        batch.delete(database.leaseId(), expiry(expiry.key()));
      } else {
        batch.put(database.leaseId(), expiry(expiry.key()), now.encode());
      }
    } else if (change instanceof LeaseChange.Key key) {
      byte[] place = key(lease, key.key());
      if (key.attached()) {
        batch.put(database.leaseId(), place, new byte[0]);
      } else {
        batch.delete(database.leaseId(), place);
      }
    }
  }

  /** Deletes all records of the region. */
  static void delete(StoreDatabase database, WriteBatch batch, RegionId region, KeyRange range)
      throws RocksDBException {
    deletePart(database, batch, region, range);
    deleteRegistrations(database, batch, region);
  }

  /** Replaces the region's record of a lease. Leaves none if the new one has already expired. */
  static void replace(
      StoreDatabase database, WriteBatch batch, RegionId region, Registration now, long gcSafePoint)
      throws RocksDBException {
    byte[] key = registration(region, now.lease());
    if (now.isExpired(gcSafePoint)) {
      batch.delete(database.family(StoreDatabase.LEASE), key);
    } else {
      batch.put(database.family(StoreDatabase.LEASE), key, now.encode());
    }
  }

  static void deleteRegistrations(StoreDatabase database, WriteBatch batch, RegionId region)
      throws RocksDBException {
    batch.deleteRange(
        database.family(StoreDatabase.LEASE),
        registrations(region.value()),
        registrations(region.value() + 1));
  }

  /**
   * Deletes the records in a part of the region's range. Keeps the registrations, which concern the
   * whole region.
   */
  public static void deletePart(
      StoreDatabase database, WriteBatch batch, RegionId region, KeyRange part)
      throws RocksDBException {
    batch.deleteRange(
        database.family(StoreDatabase.LEASE), ownedBound(part.start()), ownedEnd(part));
    batch.deleteRange(database.family(StoreDatabase.LEASE), expiry(part.start()), expiryEnd(part));
    try (ReadOptions options = new ReadOptions()) {
      visitRegistrations(database, region, options, one -> {
        visitKeys(database, one.lease(), part, key -> {
          batch.delete(database.family(StoreDatabase.LEASE), key(one.lease(), key));
          return true;
        });
      });
    }
  }

  /**
   * Merges the registrations of another region into this region, and deletes those of the other
   * one. This is the rule before feature level 14; {@link RegistrationMerge} has the later one.
   */
  public static void unite(StoreDatabase database, WriteBatch batch, RegionId into, RegionId from)
      throws RocksDBException {
    try (ReadOptions options = new ReadOptions()) {
      visitRegistrations(database, from, options, one -> {
        Registration own = registration(database, into, one.lease());
        if (!one.equals(Registration.REPAIRED)) {
          batch.put(
              database.family(StoreDatabase.LEASE),
              registration(into, one.lease()),
              (own == null ? one : Registration.unite(own, one)).encode());
        }
      });
    }
    // The whole is repaired only if both parts are.
    if (registration(database, from, Registration.REPAIRED.lease()) == null) {
      batch.delete(
          database.family(StoreDatabase.LEASE), registration(into, Registration.REPAIRED.lease()));
    }
    deleteRegistrations(database, batch, from);
  }

  /**
   * Deletes the end records that the GC safe point has passed, since they need not refuse
   * registrations any more. Called on the region's apply thread.
   */
  public static void deleteEnded(
      StoreDatabase database, WriteBatch batch, RegionId region, long gcSafePoint)
      throws RocksDBException {
    try (ReadOptions options = new ReadOptions()) {
      visitRegistrations(database, region, options, one -> {
        if (one.isExpired(gcSafePoint)) {
          batch.delete(database.family(StoreDatabase.LEASE), registration(region, one.lease()));
        }
      });
    }
  }
}
