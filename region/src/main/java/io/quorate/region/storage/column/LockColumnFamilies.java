package io.quorate.region.storage.column;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.format.RegionMeta;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockCodec;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnKey;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * Reads, writes and splits a region's transaction state in the column families {@code lock} and
 * {@code txn}. Stateless.
 *
 * <p>The storage key of a write lock is {@code key ‖ w}, that of a shared one {@code key ‖ w ‖
 * transaction}, that of a read lock {@code start ‖ r ‖ transaction ‖ end}, and that of a
 * transaction record {@code key ‖ transaction}. The first part is encoded as in {@code data}. So
 * both column families are split and copied by key. Only a read lock may span the key at which a
 * region is split.
 */
public final class LockColumnFamilies {
  private static final byte READ = 'r';
  private static final byte WRITE = 'w';

  private LockColumnFamilies() {}

  private static byte[] place(Bytes key, int kind, Bytes rest) {
    byte[] head = VersionKey.prefix(Keyspace.USER, key);
    return new ByteWriter(head.length + 1 + rest.length())
        .putRaw(Bytes.wrap(head))
        .putByte(kind)
        .putRaw(rest)
        .toByteArray();
  }

  private static byte[] place(TxnKey lock) {
    return place(lock.key(), WRITE, lock.isFirst() ? Bytes.EMPTY : lock.txn().toBytes());
  }

  private static byte[] place(ReadLock lock) {
    return place(lock.range().start(), READ, LockCodec.suffix(lock));
  }

  private static byte[] place(Bytes key, TxnId txn) {
    byte[] head = VersionKey.prefix(Keyspace.USER, key);
    return new ByteWriter(head.length + TxnId.BYTES)
        .putRaw(Bytes.wrap(head))
        .putRaw(txn.toBytes())
        .toByteArray();
  }

  /** Adds a change to the batch. */
  public static void write(
      StoreDatabase database, WriteBatchEncoder batch, RegionId region, LockChange change) {
    int locks = database.family(StoreDatabase.LOCK).getID();
    int records = database.family(StoreDatabase.TXN).getID();
    if (change instanceof LockChange.Write write) {
      WriteLock now = write.now();
      if (now == null) {
        batch.delete(locks, place(write.id()));
      } else {
        batch.put(locks, place(write.id()), LockCodec.encode(now));
      }
    } else if (change instanceof LockChange.Read read) {
      if (read.held()) {
        batch.put(locks, place(read.lock()), LockCodec.encode(read.lock()));
      } else {
        batch.delete(locks, place(read.lock()));
      }
    } else if (change instanceof LockChange.Decision record) {
      TxnRecord now = record.now();
      byte[] place = place(record.key(), record.txn());
      if (now == null) {
        batch.delete(records, place);
      } else {
        batch.put(records, place, LockCodec.encode(now));
      }
    } else if (change instanceof LockChange.MinStart start) {
      batch.put(
          database.metaId(),
          RegionMeta.key(RegionMeta.MIN_START, region),
          RegionMeta.number(start.now()));
    }
  }

  /** Loads all locks and transaction records of the region. */
  public static LockTable load(StoreDatabase database, RegionId region, KeyRange range) {
    List<LockChange> all = new ArrayList<>();
    Map<LockHolder, LockHolder> holders = new HashMap<>();
    scan(database, StoreDatabase.LOCK, range, record -> {
      Lock lock = LockCodec.decode(record);
      // Each record has a copy of the primary key, which the locks in memory share.
      LockHolder holder = holders.computeIfAbsent(lock.lockHolder(), first -> first);
      all.add(
          lock instanceof WriteLock write
              ? LockChange.held(new WriteLock(
                  write.key(),
                  holder,
                  write.minCommit(),
                  write.intent(),
                  write.spans(),
                  write.shared()))
              : new LockChange.Read(new ReadLock(lock.range(), holder), true));
    });
    scan(database, StoreDatabase.TXN, range, bytes -> {
      TxnRecord record = LockCodec.decodeRecord(bytes);
      all.add(new LockChange.Decision(record.key(), record.txn(), record));
    });
    all.add(new LockChange.MinStart(minStart(database, region)));
    return LockTable.of(all);
  }

  public static long minStart(StoreDatabase database, RegionId region) {
    byte[] record = database.readMeta(RegionMeta.MIN_START, region);
    return record == null ? 0 : RegionMeta.number(record, "lowest start revision");
  }

  private static void scan(
      StoreDatabase database, String family, KeyRange range, Consumer<byte[]> each) {
    try (Slice lower = new Slice(DataRange.lower(range));
        Slice upper = new Slice(DataRange.upper(range.end()));
        ReadOptions options =
            new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
        RocksIterator entry = database.db().newIterator(database.family(family), options)) {
      for (entry.seekToFirst(); entry.isValid(); entry.next()) {
        each.accept(entry.value());
      }
      entry.status();
    } catch (RocksDBException e) {
      throw database.readFailed("reading locks", e);
    }
  }

  /**
   * Adds the changes of a split to the batch: read locks that span a split key are divided.
   *
   * @param parts regions that remain on this store, including the parent
   */
  public static void split(
      StoreDatabase database, WriteBatch batch, LockTable locks, List<RegionDescriptor> parts)
      throws RocksDBException {
    for (ReadLock lock : locks.allReads()) {
      for (RegionDescriptor part : parts) {
        boolean whole = part.range().contains(lock.range());
        if (!whole && part.range().overlaps(lock.range())) {
          batch.delete(database.family(StoreDatabase.LOCK), place(lock));
        }
      }
    }
    for (ReadLock lock : locks.allReads()) {
      for (RegionDescriptor part : parts) {
        boolean whole = part.range().contains(lock.range());
        if (!whole && part.range().overlaps(lock.range())) {
          ReadLock cut = new ReadLock(lock.range().intersect(part.range()), lock.lockHolder());
          batch.put(database.family(StoreDatabase.LOCK), place(cut), LockCodec.encode(cut));
        }
      }
    }
    for (RegionDescriptor part : parts) {
      database.putMeta(batch, RegionMeta.MIN_START, part.id(), RegionMeta.number(locks.minStart()));
    }
  }
}
