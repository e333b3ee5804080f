package io.quorate.region.storage;

import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;

/**
 * Progress of garbage collection for one replica's region. Stored in the column family {@code meta}
 * under kind {@code h}, and sent with snapshots, since it describes their data.
 *
 * @param upTo no key has more than one version at or below this revision, and none has a tombstone
 *     there
 * @param indexedFrom all changes above this revision are in this store's change index under the
 *     region's own id; earlier ones may be missing or under other ids
 */
public record GcCheckpoint(long upTo, long indexedFrom) {
  /** Checkpoint of a region that starts empty. */
  static final GcCheckpoint EMPTY = new GcCheckpoint(0, 0);

  private static final int FORMAT = 1;

  /**
   * Returns whether the change index may lack changes that must still be collected. Then all keys
   * must be scanned.
   */
  boolean needsScan() {
    return upTo < indexedFrom;
  }

  /** Returns the revision above which the change index is complete under the region's own id. */
  long wholeAbove() {
    return Math.max(upTo, indexedFrom);
  }

  byte[] encode() {
    return new ByteWriter(24)
        .putByte(FORMAT)
        .putVarint(upTo)
        .putVarint(indexedFrom)
        .putChecksum(0)
        .toByteArray();
  }

  static GcCheckpoint decode(byte[] record) {
    ByteReader in = new ByteReader(record, "GC checkpoint").checkWhole();
    int format = in.takeByte();
    if (format != FORMAT) {
      throw in.corrupt("format " + format + " is not supported by this version; run a newer one");
    }
    return new GcCheckpoint(in.takeVarint(), in.takeVarint());
  }
}
