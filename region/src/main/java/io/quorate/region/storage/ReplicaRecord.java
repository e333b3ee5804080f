package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.List;

/**
 * Special state of a replica. A region without this record was created on this store and is
 * complete.
 *
 * @param replica replica id
 * @param state state of the replica
 * @param ranges with {@code INSTALLING}, all ranges that the snapshot replaces
 */
public record ReplicaRecord(long replica, State state, List<KeyRange> ranges) {
  private static final int FORMAT = 1;

  // Records contain positions in this list. Never reorder it; append new states at the end.
  private static final List<State> STATES = List.of(
      State.EMPTY, State.INSTALLING, State.HELD, State.REMOVED, State.CORRUPT, State.MERGED);

  /** State of a replica. */
  public enum State {
    /**
     * Created because its leader sent a message. Waits for a snapshot, holds no data and does not
     * vote.
     */
    EMPTY,
    /** A snapshot is being installed. The ranges contain a mixture of old and new data. */
    INSTALLING,
    /** Created from a snapshot, and complete. */
    HELD,
    /** Has applied its own removal, and must be destroyed. */
    REMOVED,
    /** Its data differs from the leader's. It is never started again, and waits to be destroyed. */
    CORRUPT,
    /** The region was merged into its left neighbour. Only the remaining log must be deleted. */
    MERGED
  }

  public ReplicaRecord {
    ranges = List.copyOf(ranges);
  }

  static ReplicaRecord of(long replica, State state) {
    return new ReplicaRecord(replica, state, List.of());
  }

  byte[] encode() {
    ByteWriter out = new ByteWriter(64)
        .putByte(FORMAT)
        .putByte(STATES.indexOf(state))
        .putVarint(replica)
        .putVarint(ranges.size());
    ranges.forEach(range -> out.putBytes(range.start()).putBytes(range.end()));
    return out.putChecksum(0).toByteArray();
  }

  static ReplicaRecord decode(byte[] record) {
    ByteReader in = RegionMeta.open(record, "replica record");
    int state = in.takeByte();
    if (state >= STATES.size()) {
      throw in.corrupt("state " + state + " is not supported by this version; run a newer one");
    }
    long replica = in.takeVarint();
    int count = in.takeCount();
    List<KeyRange> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Bytes start = in.takeBytes();
      ranges.add(new KeyRange(start, in.takeBytes()));
    }
    return new ReplicaRecord(replica, STATES.get(state), ranges);
  }
}
