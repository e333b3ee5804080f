package io.quorate.region.storage.format;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionRecord;

/**
 * The newest version of a key, as the family {@code heads} stores it: {@code format ‖ revision ‖
 * sub ‖ version}, for a live key also {@code age ‖ lease ‖ time to live ‖ length of the value} and
 * a short value, then a checksum. Format 2 is a version in place. It has the idempotency key before
 * the value.
 *
 * @param version its value may be empty if it is in {@code data}
 * @param valueBytes length of the value
 * @param inPlace whether {@code data} may lack the version, so that it must be copied there before
 *     the head is replaced
 * @param client client id of the idempotency key of a version in place
 * @param sequence its sequence number; 0 if there is none
 */
public record Head(Version version, int valueBytes, boolean inPlace, long client, long sequence) {
  /** A key without versions. */
  public static final Head NONE = new Head(Version.NONE, 0);

  /**
   * Older builds stored this for a key that was written very often. Its newest version must be
   * searched in {@code data}.
   */
  public static final Head SEARCH = new Head(Version.tombstone(0, 1), 0);

  /**
   * No replica has a longer value in place. Replicas rely on this for each other, so a greater
   * limit needs a feature level.
   */
  public static final int MAX_IN_PLACE_BYTES = 2 << 10;

  /** Maximum length of a value in {@code data} that its head repeats. */
  private static final int REPEATED_BYTES = 64;

  private static final int FORMAT = 1;
  private static final int FORMAT_IN_PLACE = 2;

  /** Creates the head of a version that is in {@code data}. */
  public Head(Version version, int valueBytes) {
    this(version, valueBytes, false, 0, 0);
  }

  /**
   * Returns the stored head of a version that is in {@code data}. The version must have its value.
   */
  public static Head of(Version version) {
    int length = version.value().length();
    return new Head(length <= REPEATED_BYTES ? version : version.withoutValue(), length);
  }

  /** Like {@link #of}, but keeps a value of any length. Not for storing. */
  public static Head withValue(Version version) {
    return new Head(version, version.value().length());
  }

  /** Returns a head that is the only record of a live version. */
  public static Head inPlace(Version version, long client, long sequence) {
    return new Head(version, version.value().length(), true, sequence == 0 ? 0 : client, sequence);
  }

  public boolean hasValue() {
    return version.value().length() == valueBytes;
  }

  /** Returns only the numbers of the version. */
  public Head withoutValue() {
    return new Head(version.withoutValue(), valueBytes);
  }

  /**
   * Returns whether this is all that a write needs to replace the version, on any replica and at
   * any time. A short value in {@code data} is not: the conversion may move it into its head.
   */
  public boolean isSufficient() {
    return inPlace || !version.isLive() || valueBytes > MAX_IN_PLACE_BYTES;
  }

  /** Returns the record for {@code data} of a version in place. */
  public byte[] toVersionRecord() {
    return VersionRecord.encode(version, client, sequence);
  }

  public byte[] encode() {
    return writeNumbers(new ByteWriter(VersionRecord.HEAD_BYTES))
        .putLast(version.value())
        .putChecksum(0)
        .toByteArray();
  }

  /** Writes everything except the checksum. */
  void write(ByteWriter out) {
    writeNumbers(out).putRaw(version.value());
  }

  private ByteWriter writeNumbers(ByteWriter out) {
    out.putByte(inPlace ? FORMAT_IN_PLACE : FORMAT)
        .putVarint(version.modRevision())
        .putVarint(version.sub())
        .putVarint(version.version());
    if (version.isLive()) {
      out.putVarint(version.modRevision() - version.createRevision())
          .putVarint(version.lease())
          .putVarint(version.ttlMillis())
          .putVarint(valueBytes);
      if (inPlace) {
        out.putVarint(sequence);
      }
      if (sequence != 0) {
        out.putLong(client);
      }
    }
    return out;
  }

  public static Head decode(byte[] record) {
    return read(new ByteReader(record, "head record").checkWhole());
  }

  static Head read(ByteReader in) {
    int format = in.takeByte();
    if (format != FORMAT && format != FORMAT_IN_PLACE) {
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
    boolean inPlace = format == FORMAT_IN_PLACE;
    long sequence = inPlace ? in.takeVarint() : 0;
    long client = sequence == 0 ? 0 : in.takeLong();
    Bytes value = inPlace || valueBytes <= REPEATED_BYTES ? in.takeRaw(valueBytes) : Bytes.EMPTY;
    return new Head(
        new Version(revision, sub, created, number, lease, value, ttlMillis),
        valueBytes,
        inPlace,
        client,
        sequence);
  }
}
