package io.quorate.region.mvcc;

import io.quorate.model.Bytes;

/**
 * Encodes the storage value of a version: {@code format ‖ kind ‖ create ‖ version ‖ lease ‖
 * checksum of these ‖ value ‖ checksum of the value}. The head has its own checksum, so that reads
 * without values need not load the value. If the write had an idempotency key, its client id and
 * sequence number follow the kind. Format 2 has a time to live in place of the lease. Stateless.
 */
public final class VersionRecord {
  static final int FORMAT = 1;

  private static final int FORMAT_WITH_TTL = 2;

  /** Maximum length of an idempotency key: client id and sequence number. */
  private static final int NAME_BYTES = 8 + 10;

  /** Upper bound for the length of everything before the value. */
  public static final int HEAD_BYTES = 2 + NAME_BYTES + 3 * 10 + 4;

  private static final int PUT = 1;
  private static final int TOMBSTONE = 2;
  /** Added to the kind if an idempotency key follows. */
  private static final int NAMED = 2;

  private VersionRecord() {}

  public static byte[] encode(Version version) {
    return encode(version, 0, 0);
  }

  /**
   * Encodes a version with the idempotency key of its write.
   *
   * @param client client id
   * @param sequence sequence number of the client; 0 if the write has no idempotency key
   */
  public static byte[] encode(Version version, long client, long sequence) {
    ByteWriter out = new ByteWriter(HEAD_BYTES);
    int kind = version.isLive() ? PUT : TOMBSTONE;
    boolean expires = version.ttlMillis() > 0;
    out.putByte(expires ? FORMAT_WITH_TTL : FORMAT);
    if (sequence == 0) {
      out.putByte(kind);
    } else {
      out.putByte(kind + NAMED).putLong(client).putVarint(sequence);
    }
    if (!version.isLive()) {
      return out.putChecksum(0).toByteArray();
    }
    out.putVarint(version.createRevision())
        .putVarint(version.version())
        .putVarint(expires ? version.ttlMillis() : version.lease())
        .putChecksum(0);
    int value = out.length();
    return out.putLast(version.value()).putChecksum(value).toByteArray();
  }

  /**
   * Decodes a record or only its head.
   *
   * @param key storage key of the record, see {@link VersionKey}
   * @param record the whole record; its first {@link #HEAD_BYTES} suffice without the value
   * @param value whether to decode the value
   * @throws IllegalStateException if the record is corrupt
   */
  public static Version decode(byte[] key, byte[] record, boolean value) {
    ByteReader in = new ByteReader(record, () -> "version record of key " + VersionKey.key(key));
    int format = in.takeByte();
    if (format != FORMAT && format != FORMAT_WITH_TTL) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    int written = in.takeByte();
    int kind = written > TOMBSTONE ? written - NAMED : written;
    if (kind != written) {
      in.takeLong();
      in.takeVarint();
    }
    long revision = VersionKey.revision(key);
    int sub = VersionKey.sub(key);
    if (kind != (VersionKey.isTombstone(key) ? TOMBSTONE : PUT)) {
      throw in.corrupt("kind " + written + " does not match its key");
    }
    if (kind == TOMBSTONE) {
      in.checkFrom(0);
      return Version.tombstone(revision, sub);
    }
    long create = in.takeVarint();
    long version = in.takeVarint();
    long lease = format == FORMAT ? in.takeVarint() : 0;
    long ttlMillis = format == FORMAT ? 0 : in.takeVarint();
    in.checkFrom(0);
    Bytes bytes = Bytes.EMPTY;
    if (value) {
      int from = in.position();
      int length = record.length - from - 4;
      bytes = in.takeRaw(length);
      in.checkFrom(from);
    }
    return new Version(revision, sub, create, version, lease, bytes, ttlMillis);
  }

  /**
   * Returns the length of a record's value. Verifies no checksum.
   *
   * @param start at least the first {@link #HEAD_BYTES} of the record
   */
  public static int valueBytes(byte[] start, int recordBytes) {
    ByteReader in = new ByteReader(start, "version record");
    in.takeByte();
    int kind = in.takeByte();
    if (kind > TOMBSTONE) {
      kind -= NAMED;
      in.takeLong();
      in.takeVarint();
    }
    if (kind == TOMBSTONE) {
      return 0;
    }
    // Create revision, version, and lease or time to live.
    for (int field = 0; field < 3; field++) {
      in.takeVarint();
    }
    return recordBytes - in.position() - 2 * Integer.BYTES;
  }

  /**
   * Returns whether the write that created the record had this idempotency key. Accepts truncated
   * records. Verifies no checksum, so the result for a corrupt record is undefined.
   */
  public static boolean hasIdempotencyKey(byte[] record, long client, long sequence) {
    ByteReader in = new ByteReader(record, "version record");
    in.takeByte();
    return in.takeByte() > TOMBSTONE && in.takeLong() == client && in.takeVarint() == sequence;
  }

  /**
   * Returns the hash of the record's idempotency key; 0 if it has none. Reads the record like
   * {@link #hasIdempotencyKey}.
   */
  public static int idempotencyHash(byte[] record) {
    return idempotencyHash(client(record), sequence(record));
  }

  /**
   * Returns the client id of the record's idempotency key; 0 if it has none. Verifies no checksum.
   */
  public static long client(byte[] record) {
    return record[1] > TOMBSTONE ? BigEndian.getLong(record, 2) : 0;
  }

  /**
   * Returns the sequence number of the record's idempotency key; 0 if it has none. Verifies no
   * checksum.
   */
  public static long sequence(byte[] record) {
    ByteReader in = new ByteReader(record, "version record");
    in.takeByte();
    if (in.takeByte() <= TOMBSTONE) {
      return 0;
    }
    in.takeLong();
    return in.takeVarint();
  }

  /** Client ids are random, so their sum with a sequence number needs no further mixing. */
  public static int idempotencyHash(long client, long sequence) {
    return Long.hashCode(client + sequence);
  }
}
