package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.raft.GroupId;
import java.util.Optional;
import org.rocksdb.WriteBatch;

/**
 * @deprecated use {@link SnapshotMetadataStore}
 * @hidden
 */
@Internal
@Deprecated
public final class SnapshotRecords {
  private final SnapshotMetadataStore store;

  public SnapshotRecords(RaftDatabase database) {
    this.store = new SnapshotMetadataStore(database);
  }

  public Optional<SnapshotRecord> read(GroupId group) {
    return store.read(group).map(SnapshotRecord::of);
  }

  public void put(WriteBatch batch, GroupId group, SnapshotRecord snapshot) {
    store.put(batch, group, snapshot.metadata());
  }

  public void save(GroupId group, SnapshotRecord snapshot) {
    store.save(group, snapshot.metadata());
  }
}
