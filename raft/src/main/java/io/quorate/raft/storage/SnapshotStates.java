package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.raft.GroupId;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Stores the whole state of small state machines together with their {@link SnapshotMetadata}, in
 * pieces in family {@code raft}. Only one thread at a time may use it for the same group.
 *
 * @hidden
 */
@Internal
public final class SnapshotStates {
  /** A record type beside those of {@link RaftKeys}. */
  private static final byte STATE = 0;

  private static final int PIECE_BYTES = 1 << 20;

  private final RaftDatabase database;

  public SnapshotStates(RaftDatabase database) {
    this.database = database;
  }

  /** Replaces the state and the metadata in one write. Both are durable when the method returns. */
  public void save(GroupId group, SnapshotMetadata snapshot, byte[] state) {
    int family = database.raftFamily().getID();
    WriteBatchEncoder batch = new WriteBatchEncoder(state.length + 4096);
    batch.deleteRange(family, key(group, 0), key(group, Long.MAX_VALUE));
    for (int piece = 0; piece * (long) PIECE_BYTES < state.length; piece++) {
      int at = piece * PIECE_BYTES;
      byte[] key = key(group, piece);
      ByteBuffer content =
          ByteBuffer.wrap(state, at, Math.min(PIECE_BYTES, state.length - at)).slice();
      batch.put(family, key, RecordFrame.seal(key, content));
    }
    byte[] recordKey = RaftKeys.raft(group, RaftKeys.SNAPSHOT);
    batch.put(family, recordKey, snapshot.encode(recordKey));
    database.logWriter().append(batch);
  }

  /**
   * Returns the last saved state. Empty if there is none: a seeded group then has its initial
   * state.
   */
  public Optional<byte[]> read(GroupId group) {
    ByteBuffer state = ByteBuffer.allocate(0);
    boolean any = false;
    try (Slice upper = new Slice(key(group, Long.MAX_VALUE));
        ReadOptions options = new ReadOptions().setIterateUpperBound(upper);
        RocksIterator pieces = database.db().newIterator(database.raftFamily(), options)) {
      pieces.seek(key(group, 0));
      while (database.isThere(pieces)) {
        ByteBuffer content = RecordFrame.open(pieces.key(), pieces.value());
        ByteBuffer joined = ByteBuffer.allocate(state.capacity() + content.remaining());
        joined.put(state.flip()).put(content);
        state = joined;
        any = true;
        pieces.next();
      }
    }
    return any ? Optional.of(state.array()) : Optional.empty();
  }

  private static byte[] key(GroupId group, long piece) {
    byte[] key = new byte[RaftKeys.GROUP_BYTES + 1 + Long.BYTES];
    RaftKeys.putLong(key, 0, group.value());
    key[RaftKeys.GROUP_BYTES] = STATE;
    RaftKeys.putLong(key, RaftKeys.GROUP_BYTES + 1, piece);
    return key;
  }
}
