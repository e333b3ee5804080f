package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;

/**
 * Entry of the index of keys with a time to live. A write that keeps the deadline does not change
 * it.
 *
 * @param modRevision revision of the write that started the time
 * @param restoredAt revision of the command that restored the version; 0 if a client wrote it
 */
public record KeyExpiry(Bytes key, long modRevision, long ttlMillis, long restoredAt) {
  private static final int FORMAT = 1;

  /** Returns the revision from whose assignment the time runs. */
  public long startRevision() {
    return Math.max(modRevision, restoredAt);
  }

  /** Encodes all fields except the key. */
  public byte[] encode() {
    return new ByteWriter(32)
        .putByte(FORMAT)
        .putVarint(modRevision)
        .putVarint(ttlMillis)
        .putVarint(restoredAt)
        .putChecksum(0)
        .toByteArray();
  }

  public static KeyExpiry decode(Bytes key, byte[] record) {
    ByteReader in = new ByteReader(record, "expiry record").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    return new KeyExpiry(key, in.takeVarint(), in.takeVarint(), in.takeVarint());
  }
}
