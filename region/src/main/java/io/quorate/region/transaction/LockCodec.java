package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import java.util.List;
import java.util.Optional;

/** Encodes locks and transaction records: {@code format ‖ kind ‖ fields ‖ checksum}. Stateless. */
public final class LockCodec {
  private static final int FORMAT = 1;
  private static final int WRITE = 1;
  private static final int READ = 2;
  private static final int RECORD = 3;

  /**
   * Same fields as {@link #WRITE}. Older builds would take the flags of its intent for a deletion.
   */
  private static final int FLAGGED_WRITE = 4;

  /** The fields of {@link #WRITE}, the update, and whether it is committed. */
  private static final int SHARED_WRITE = 5;

  private static final int DELETE_FLAG = 1;
  private static final int TTL_FLAG = 2;
  private static final int BLIND_FLAG = 4;
  private static final int UPDATE_FLAG = 8;
  private static final int RANGE_FLAG = 16;
  private static final int KEEP_DEADLINE_FLAG = 32;
  private static final int KEEP_LEASE_FLAG = 64;
  private static final int SHARED_FLAG = 128;

  /** Above the 32 bits of a holder's time to live. */
  private static final long YIELDING_FLAG = 1L << 32;

  /** The log contains positions in this list, so its order must never change. */
  private static final List<NumberChange.Kind> NUMBER_CHANGES =
      List.of(NumberChange.Kind.ADD, NumberChange.Kind.MIN, NumberChange.Kind.MAX);

  private LockCodec() {}

  public static byte[] encode(Lock lock) {
    ByteWriter out = new ByteWriter(128).putByte(FORMAT);
    if (lock instanceof WriteLock write) {
      out.putByte(
              write.isShared() ? SHARED_WRITE : write.intent().isBasic() ? WRITE : FLAGGED_WRITE)
          .putBytes(write.key());
      write(out, write.lockHolder());
      out.putVarint(write.minCommit());
      write(out, new ReadWriteSet.Write(write.key(), write.intent()));
      Ranges.write(out, write.spans());
      write.shared().ifPresent(update -> {
        write(out, update.change());
        out.putByte(update.committed() ? 1 : 0);
      });
    } else if (lock instanceof ReadLock read) {
      out.putByte(READ).putBytes(read.range().start()).putBytes(read.range().end());
      write(out, read.lockHolder());
    }
    return out.putChecksum(0).toByteArray();
  }

  /**
   * Decodes a lock.
   *
   * @throws IllegalStateException if it is corrupt, or has a format or kind that this build does
   *     not support
   */
  public static Lock decode(byte[] record) {
    ByteReader in = open(record, "lock");
    int kind = in.takeByte();
    return switch (kind) {
      case WRITE, FLAGGED_WRITE, SHARED_WRITE -> {
        Bytes key = in.takeBytes();
        yield new WriteLock(
            key,
            readHolder(in),
            in.takeVarint(),
            readWrite(in, key).intent(),
            Ranges.read(in),
            kind == SHARED_WRITE
                ? Optional.of(new WriteLock.SharedUpdate(readNumberChange(in), in.takeByte() != 0))
                : Optional.empty());
      }

      case READ -> new ReadLock(new KeyRange(in.takeBytes(), in.takeBytes()), readHolder(in));
      default ->
        throw in.corrupt("kind " + kind + " is not supported by this version; run a newer one");
    };
  }

  public static byte[] encode(TxnRecord record) {
    ByteWriter out = new ByteWriter(96).putByte(FORMAT).putByte(RECORD).putBytes(record.key());
    record.txn().write(out);
    out.putVarint(record.start()).putVarint(record.committed());
    Ranges.write(out, record.spans());
    return out.putChecksum(0).toByteArray();
  }

  /** Decodes a transaction record. Fails like {@link #decode}. */
  public static TxnRecord decodeRecord(byte[] record) {
    ByteReader in = open(record, "transaction record");
    int kind = in.takeByte();
    if (kind != RECORD) {
      throw in.corrupt("kind " + kind + " is not supported by this version; run a newer one");
    }
    return new TxnRecord(
        in.takeBytes(), TxnId.read(in), in.takeVarint(), in.takeVarint(), Ranges.read(in));
  }

  private static ByteReader open(byte[] record, String what) {
    ByteReader in = new ByteReader(record, what).checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    return in;
  }

  public static void write(ByteWriter out, LockHolder lockHolder) {
    lockHolder.txn().write(out);
    out.putVarint(lockHolder.start())
        .putBytes(lockHolder.primary())
        .putVarint(lockHolder.ttlMillis() | (lockHolder.yielding() ? YIELDING_FLAG : 0));
  }

  public static LockHolder readHolder(ByteReader in) {
    TxnId txn = TxnId.read(in);
    long start = in.takeVarint();
    Bytes primary = in.takeBytes();
    long ttl = in.takeVarint();
    return new LockHolder(txn, start, primary, (int) ttl, (ttl & YIELDING_FLAG) != 0);
  }

  /** Writes a planned write without its key. */
  static void write(ByteWriter out, ReadWriteSet.Write write) {
    WriteLock.Intent intent = write.intent();
    out.putVarint(intent.sub())
        .putByte((intent.delete() ? DELETE_FLAG : 0)
            | (intent.ttlMillis() > 0 ? TTL_FLAG : 0)
            | (intent.blind() ? BLIND_FLAG : 0)
            | (write.update().isPresent() ? UPDATE_FLAG : 0)
            | (intent.range().isPresent() ? RANGE_FLAG : 0)
            | (intent.keepDeadline() ? KEEP_DEADLINE_FLAG : 0)
            | (write.keepsLease() ? KEEP_LEASE_FLAG : 0)
            | (write.shared() ? SHARED_FLAG : 0))
        .putLong(intent.lease())
        .putBytes(intent.value());
    if (intent.ttlMillis() > 0) {
      out.putVarint(intent.ttlMillis());
    }
    intent.range().ifPresent(range -> out.putBytes(range.end()).putByte(range.committed() ? 1 : 0));
    write.update().ifPresent(change -> write(out, change));
  }

  static ReadWriteSet.Write readWrite(ByteReader in, Bytes key) {
    int sub = (int) in.takeVarint();
    int flags = in.takeByte();
    WriteLock.Intent intent = new WriteLock.Intent(
        sub,
        (flags & DELETE_FLAG) != 0,
        in.takeLong(),
        in.takeBytes(),
        (flags & TTL_FLAG) != 0 ? in.takeVarint() : 0,
        (flags & BLIND_FLAG) != 0,
        (flags & RANGE_FLAG) != 0
            ? Optional.of(new WriteLock.DeletedRange(in.takeBytes(), in.takeByte() != 0))
            : Optional.empty(),
        (flags & KEEP_DEADLINE_FLAG) != 0);
    return new ReadWriteSet.Write(
        key,
        intent,
        (flags & UPDATE_FLAG) != 0 ? Optional.of(readNumberChange(in)) : Optional.empty(),
        (flags & KEEP_LEASE_FLAG) != 0,
        (flags & SHARED_FLAG) != 0);
  }

  public static void write(ByteWriter out, NumberChange change) {
    out.putByte(NUMBER_CHANGES.indexOf(change.kind())).putLong(change.operand());
  }

  public static NumberChange readNumberChange(ByteReader in) {
    int kind = in.takeByte();
    if (kind >= NUMBER_CHANGES.size()) {
      throw in.corrupt("update " + kind + " is not supported by this version; run a newer one");
    }
    return new NumberChange(NUMBER_CHANGES.get(kind), in.takeLong());
  }

  /** Returns the part of the storage key that distinguishes read locks with the same start. */
  public static Bytes suffix(ReadLock lock) {
    ByteWriter out = new ByteWriter(TxnId.BYTES + lock.range().end().length());
    lock.txn().write(out);
    return Bytes.wrap(out.putRaw(lock.range().end()).toByteArray());
  }
}
