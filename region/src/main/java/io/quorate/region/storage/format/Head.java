package io.quorate.region.storage.format;

import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;

/**
 * The newest version of a key, as the index {@code heads} stores it: {@code format ‖ revision ‖ sub ‖ version}, for a live
 * key also {@code age ‖ lease ‖ time to live ‖ length of the value}, a short value, and a checksum.
 *
 * @param version its value is empty if it is only in {@code data}
 * @param valueBytes length of the value
 */
public record Head(Version version, int valueBytes) {
  /** A key without versions. */
  public static final Head NONE = new Head(Version.NONE, 0);

  /**
   * Stored for a key that is written very often: its newest version must be searched in {@code data}. That stays true, so its
   * further writes need no head. Such a key is usually in the cache.
   */
  public static final Head SEARCH = new Head(Version.tombstone(0, 1), 0);

  /** Maximum length of an included value. Longer ones would keep the index from fitting into the cache. */
  private static final int INLINE_BYTES = 64;

  private static final int FORMAT = 1;

  /** Returns the head of a version that has its value. */
  public static Head of(Version version) {
    int length = version.value().length();
    return new Head(length <= INLINE_BYTES ? version : version.withoutValue(), length);
  }

  public boolean hasValue() {
    return version.value().length() == valueBytes;
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(32 + version.value().length())
        .putByte(FORMAT)
        .putVarint(version.modRevision())
        .putVarint(version.sub())
        .putVarint(version.version());
    if (version.isLive()) {
      out.putVarint(version.modRevision() - version.createRevision())
          .putVarint(version.lease())
          .putVarint(version.ttlMillis())
          .putVarint(valueBytes)
          .putRaw(version.value());
    }
    return out.putChecksum(0).toByteArray();
  }

  public static Head decode(byte[] record) {
    ByteReader in = new ByteReader(record, "head record").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    long revision = in.takeVarint();
    int sub = (int) in.takeVarint();
    long number = in.takeVarint();
    if (number == 0) {
      return new Head(Version.tombstone(revision, sub), 0);
    }
    long created = revision - in.takeVarint();
    long lease = in.takeVarint();
    long ttlMillis = in.takeVarint();
    int valueBytes = (int) in.takeVarint();
    return new Head(
        new Version(revision, sub, created, number, lease, in.takeRest(), ttlMillis), valueBytes);
  }
}
