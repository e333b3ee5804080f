package io.quorate.raft.host;

import io.quorate.api.Api;
import io.quorate.raft.SnapshotHooks;
import java.util.Optional;

/**
 * Defines how a group's log is truncated, and how a replica recovers that needs truncated entries.
 */
@Api
public sealed interface Snapshots {
  /**
   * For state machines with a small state. The whole state is saved with each truncation and sent
   * to replicas that need it.
   */
  static Snapshots smallState(SnapshotHooks hooks) {
    return new SmallState(hooks);
  }

  /**
   * For state machines that write their state to the host's database before {@code apply} returns.
   * A truncation records only metadata. The state cannot be transferred, so the log is truncated
   * only up to the index that every replica has.
   */
  static Snapshots selfPersisted() {
    return new SelfPersisted(Optional.empty());
  }

  /**
   * Like {@link #selfPersisted}, with snapshots that are created on demand for replicas that need
   * truncated entries.
   */
  static Snapshots ranges(RangeSnapshots ranges) {
    return new SelfPersisted(Optional.of(ranges));
  }

  record SmallState(SnapshotHooks hooks) implements Snapshots {}

  record SelfPersisted(Optional<RangeSnapshots> ranges) implements Snapshots {}
}
