package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.failure.DiskFailedException;
import io.quorate.raft.GroupId;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Stores the {@link SnapshotMetadata} of each group in family {@code raft}. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class SnapshotMetadataStore {
  private final RaftDatabase database;

  public SnapshotMetadataStore(RaftDatabase database) {
    this.database = database;
  }

  public Optional<SnapshotMetadata> read(GroupId group) {
    byte[] key = RaftKeys.raft(group, RaftKeys.SNAPSHOT);
    return database
        .get(database.raftFamily(), key)
        .map(value -> SnapshotMetadata.decode(key, value));
  }

  /**
   * Adds the metadata to the caller's batch, so that it becomes durable together with the state it
   * describes.
   */
  public void put(WriteBatch batch, GroupId group, SnapshotMetadata snapshot) {
    byte[] key = RaftKeys.raft(group, RaftKeys.SNAPSHOT);
    try {
      batch.put(database.raftFamily(), key, snapshot.encode(key));
    } catch (RocksDBException e) {
      throw new DiskFailedException("group=" + group + " snapshot record could not be written", e);
    }
  }

  /** Writes the metadata after all earlier writes. It is durable when the method returns. */
  public void save(GroupId group, SnapshotMetadata snapshot) {
    database.logWriter().append(encode(group, snapshot));
  }

  /**
   * Writes the metadata of a log truncation without waiting for a flush. A crash may lose it, and
   * loses it in any case if it loses an earlier write.
   */
  public void saveReplayable(GroupId group, SnapshotMetadata snapshot) {
    database.saveReplayable(encode(group, snapshot));
  }

  private WriteBatchEncoder encode(GroupId group, SnapshotMetadata snapshot) {
    byte[] key = RaftKeys.raft(group, RaftKeys.SNAPSHOT);
    byte[] value = snapshot.encode(key);
    return new WriteBatchEncoder(value.length + 64).put(database.raftFamily().getID(), key, value);
  }
}
