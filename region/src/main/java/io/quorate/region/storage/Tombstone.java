package io.quorate.region.storage;

import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.storage.format.RegionMeta;

/**
 * Record of a replica that was permanently removed from this store. There is at most one per
 * region.
 *
 * @param replica replica id; this replica and those with smaller ids are never recreated
 * @param membership a membership epoch without the replica, as far as known
 */
public record Tombstone(long replica, long membership) {
  /** Replica id that stands for all replicas, because the region no longer exists. */
  static final long EVERY_REPLICA = Long.MAX_VALUE;

  private static final int FORMAT = 1;

  byte[] encode() {
    return new ByteWriter(16)
        .putByte(FORMAT)
        .putVarint(replica)
        .putVarint(membership)
        .putChecksum(0)
        .toByteArray();
  }

  static Tombstone decode(byte[] record) {
    ByteReader in = RegionMeta.open(record, "tombstone");
    return new Tombstone(in.takeVarint(), in.takeVarint());
  }
}
