package io.quorate.region.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;

/**
 * Record of a lease in its owner region. Part of the replicated state. An id may be granted again,
 * so the id and the grant revision together identify a lease. Immutable.
 *
 * @param id any number except 0
 * @param grantRevision revision of the grant
 * @param ttl granted TTL in seconds
 * @param remaining remaining seconds at the last checkpoint; 0 means no checkpoint, so the full TTL
 *     applies
 * @param revoking whether the lease has ended and its keys are being deleted
 * @param ranges ranges that may contain keys of the lease
 */
public record LeaseRecord(
    long id, long grantRevision, long ttl, long remaining, boolean revoking, KeyRanges ranges) {
  private static final int FORMAT = 1;

  /**
   * Returns the position of the lease among the keys of its namespace. The region that contains it
   * is the owner region.
   */
  public static Bytes key(long id) {
    return Bytes.wrap(new ByteWriter(Long.BYTES).putLong(id).toByteArray());
  }

  /**
   * Returns the position of the lease in the namespace of a region. Equal ids of two namespaces
   * have different positions.
   */
  public static Bytes key(KeyRange region, long id) {
    return NamespaceKeys.prefix(NamespaceKeys.of(region)).concat(key(id));
  }

  /** Returns whether the region with this range is the owner region of the lease. */
  public static boolean isOwnedBy(KeyRange region, long id) {
    return region.contains(key(region, id));
  }

  public LeaseRecord withRemaining(long seconds) {
    return new LeaseRecord(id, grantRevision, ttl, seconds, revoking, ranges);
  }

  public LeaseRecord withRanges(KeyRanges known) {
    return new LeaseRecord(id, grantRevision, ttl, remaining, revoking, known);
  }

  public LeaseRecord ended() {
    return new LeaseRecord(id, grantRevision, ttl, remaining, true, ranges);
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter(64 + ranges.weight())
        .putByte(FORMAT)
        .putLong(id)
        .putVarint(grantRevision)
        .putVarint(ttl)
        .putVarint(remaining)
        .putByte(revoking ? 1 : 0);
    ranges.write(out);
    return out.putChecksum(0).toByteArray();
  }

  public static LeaseRecord decode(byte[] record) {
    ByteReader in = Registration.open(record, "lease");
    return new LeaseRecord(
        in.takeLong(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeVarint(),
        in.takeByte() == 1,
        KeyRanges.read(in));
  }
}
