package io.quorate.raft.storage;

import io.quorate.raft.GroupId;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Where the log of a group begins. Stored in family {@code raft}.
 *
 * @param first first index of the log, also if the log is empty
 * @param start position in the segmented log from which on the records of the group belong to this
 *     log; 0 if they all do. Versions before the segmented log neither wrote nor read it
 */
record LogBounds(long first, long start) {
  static Optional<LogBounds> read(RaftDatabase database, GroupId group) {
    byte[] key = RaftKeys.raft(group, RaftKeys.BOUNDS);
    return database.get(database.raftFamily(), key).map(value -> decode(key, value));
  }

  /**
   * Returns whether the log begins here or later even if a crash loses all unflushed replayable
   * writes.
   */
  boolean isRecoverable(RaftDatabase database, GroupId group) {
    byte[] key = RaftKeys.raft(group, RaftKeys.BOUNDS);
    return database
        .getRecoverable(database.raftFamily(), key)
        .map(value -> decode(key, value))
        .filter(stored -> stored.start == start && stored.first >= first)
        .isPresent();
  }

  static LogBounds decode(byte[] key, byte[] value) {
    ByteBuffer in = RecordFrame.open(key, value);
    return new LogBounds(in.getLong(), in.hasRemaining() ? in.getLong() : 0);
  }

  byte[] encode(byte[] key) {
    ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES).putLong(first);
    if (start > 0) {
      out.putLong(start);
    }
    return RecordFrame.seal(key, out.flip());
  }

  void put(WriteBatchEncoder batch, RaftDatabase database, GroupId group) {
    byte[] key = RaftKeys.raft(group, RaftKeys.BOUNDS);
    batch.put(database.raftFamily().getID(), key, encode(key));
  }
}
