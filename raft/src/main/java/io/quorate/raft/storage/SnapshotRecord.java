package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.raft.Membership;
import java.util.Optional;

/**
 * @deprecated use {@link SnapshotMetadata}
 * @hidden
 */
@Internal
@Deprecated
public record SnapshotRecord(
    long index, long term, Membership membership, Optional<Membership> previous) {
  static SnapshotRecord of(SnapshotMetadata snapshot) {
    return new SnapshotRecord(
        snapshot.index(), snapshot.term(), snapshot.membership(), snapshot.previous());
  }

  SnapshotMetadata metadata() {
    return new SnapshotMetadata(index, term, membership, previous);
  }
}
