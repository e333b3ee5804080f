package io.quorate.region.storage.dedupe;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Keyspace;
import io.quorate.proto.RefusalCode;
import io.quorate.region.command.DedupeResult;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.Refusal;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.VersionKey;
import io.quorate.region.storage.column.DataRange;
import io.quorate.region.storage.column.StoreDatabase;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;

/**
 * Idempotency keys on disk. The versions that a write created carry its key. Dedupe records of
 * other writes are in the column family {@code dedupe}: {@code key as in data ‖ client ‖ sequence →
 * format ‖ revision ‖ refusal ‖ checksum}. Both are stored by user key, so they are split, merged,
 * copied and deleted with the data. Stateless.
 */
public final class DedupeStore {
  private static final int FORMAT = 1;

  private DedupeStore() {}

  public static byte[] place(Bytes key, IdempotencyKey idempotencyKey) {
    byte[] prefix = VersionKey.prefix(Keyspace.USER, key);
    return new ByteWriter(prefix.length + 16)
        .putRaw(Bytes.wrap(prefix))
        .putLong(idempotencyKey.client())
        .putLong(idempotencyKey.sequence())
        .toByteArray();
  }

  public static byte[] encodeRecord(long revision, @Nullable Refusal refusal) {
    ByteWriter out = new ByteWriter(96).putByte(FORMAT).putVarint(revision);
    if (refusal == null) {
      out.putByte(0);
    } else {
      out.putByte(1)
          .putVarint(refusal.code().getNumber())
          .putBytes(Bytes.utf8(refusal.message()))
          .putVarint(refusal.compacted());
    }
    return out.putChecksum(0).toByteArray();
  }

  private static DedupeResult read(byte[] mark) {
    ByteReader in = new ByteReader(mark, "idempotency record").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    long revision = in.takeVarint();
    if (in.takeByte() == 0) {
      return new DedupeResult(revision, false, Optional.empty());
    }
    RefusalCode code = RefusalCode.forNumber((int) in.takeVarint());
    Refusal refusal = new Refusal(
        code == null ? RefusalCode.REFUSAL_UNSPECIFIED : code,
        in.takeBytes().toUtf8(),
        in.takeVarint());
    return new DedupeResult(revision, false, Optional.of(refusal));
  }

  /** Returns the revision of the write that left a record. */
  public static long revision(byte[] record) {
    return read(record).revision();
  }

  /** Returns the dedupe record at the key, if there is one. */
  static Optional<DedupeResult> findRecord(
      StoreDatabase database, Bytes key, IdempotencyKey idempotencyKey) {
    return Optional.ofNullable(database.read(StoreDatabase.DEDUPE, place(key, idempotencyKey)))
        .map(DedupeStore::read);
  }

  /**
   * Deletes the dedupe records whose idempotency keys have expired. Called on the region's apply
   * thread.
   */
  public static void deleteExpired(
      StoreDatabase database, WriteBatch batch, KeyRange range, long horizon)
      throws RocksDBException {
    scan(database, range, record -> {
      if (revision(record.value()) <= horizon) {
        batch.delete(database.family(StoreDatabase.DEDUPE), record.key());
      }
    });
  }

  /** Returns the greatest revision of the dedupe records in the range; 0 if there is none. */
  public static long newestRevision(StoreDatabase database, KeyRange range) {
    long[] newest = {0};
    try {
      scan(database, range, record -> newest[0] = Math.max(newest[0], revision(record.value())));
    } catch (RocksDBException e) {
      throw database.readFailed("reading dedupe records", e);
    }
    return newest[0];
  }

  private interface Visitor {
    void visit(RocksIterator record) throws RocksDBException;
  }

  private static void scan(StoreDatabase database, KeyRange range, Visitor visitor)
      throws RocksDBException {
    try (Slice lower = new Slice(DataRange.lower(range));
        Slice upper = new Slice(DataRange.upper(range.end()));
        ReadOptions options =
            new ReadOptions().setIterateLowerBound(lower).setIterateUpperBound(upper);
        RocksIterator marks =
            database.db().newIterator(database.family(StoreDatabase.DEDUPE), options)) {
      for (marks.seekToFirst(); marks.isValid(); marks.next()) {
        visitor.visit(marks);
      }
      marks.status();
    }
  }
}
