package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import java.util.Optional;

/**
 * One version of a key: a value or a tombstone. A key without versions has {@link #NONE}, whose
 * numbers are those that etcd returns for an absent key.
 *
 * @param modRevision revision of the write; 0 only for {@link #NONE}
 * @param sub position of the operation within the revision, from 0
 * @param createRevision revision that created the key after its last deletion; 0 for a tombstone
 * @param version number of puts since the key was created; 0 for a tombstone
 * @param lease id of the attached lease; 0 means none
 * @param value empty for a tombstone, or if the value was not requested
 * @param ttlMillis time after the write at which the key is deleted; 0 means never
 */
public record Version(
    long modRevision,
    int sub,
    long createRevision,
    long version,
    long lease,
    Bytes value,
    long ttlMillis) {
  /** Represents a key without versions. */
  public static final Version NONE = new Version(0, 0, 0, 0, 0, Bytes.EMPTY);

  /** Creates a version without a time to live. */
  public Version(
      long modRevision, int sub, long createRevision, long version, long lease, Bytes value) {
    this(modRevision, sub, createRevision, version, lease, value, 0);
  }

  /** Returns a tombstone. It has only a revision, like the key in etcd's delete events. */
  public static Version tombstone(long revision, int sub) {
    return new Version(revision, sub, 0, 0, 0, Bytes.EMPTY);
  }

  /** Returns the version that a put creates on top of the key's newest version. */
  public static Version over(Version newest, long revision, int sub, long lease, Bytes value) {
    long created = newest.isLive() ? newest.createRevision() : revision;
    return new Version(revision, sub, created, newest.version() + 1, lease, value);
  }

  /** Returns whether the key exists at this version. */
  public boolean isLive() {
    return version > 0;
  }

  /** Returns this version, or {@link #NONE} for a tombstone. */
  public Version orAbsent() {
    return isLive() ? this : NONE;
  }

  public Version withoutValue() {
    return withValue(Bytes.EMPTY);
  }

  public Version withValue(Bytes other) {
    return new Version(modRevision, sub, createRevision, version, lease, other, ttlMillis);
  }

  public Version withTtl(long millis) {
    return millis == ttlMillis
        ? this
        : new Version(modRevision, sub, createRevision, version, lease, value, millis);
  }

  /** Returns the value if the key exists at this version. */
  public Optional<Bytes> liveValue() {
    return isLive() ? Optional.of(value) : Optional.empty();
  }
}
