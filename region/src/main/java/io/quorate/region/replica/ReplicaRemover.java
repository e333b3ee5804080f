package io.quorate.region.replica;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.Tombstone;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops replicas that are no longer members of their region, and deletes their data. Runs under the
 * engine's lock.
 */
final class ReplicaRemover {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRemover.class);

  private final RunningReplicas running;
  private final DamagedReplicas corruptReplicas;
  private final ReplicaDeletion deletion;
  private final RangeClaims claims;
  private final SharedStore store;
  private final RaftDatabase database;

  ReplicaRemover(
      RunningReplicas running,
      DamagedReplicas corruptReplicas,
      ReplicaDeletion deletion,
      RangeClaims claims,
      SharedStore store,
      RaftDatabase database) {
    this.running = running;
    this.corruptReplicas = corruptReplicas;
    this.deletion = deletion;
    this.claims = claims;
    this.store = store;
    this.database = database;
  }

  /** Stops and deletes the log of a region that was merged into its left neighbour. */
  void ended(RegionId region) {
    RunningReplicas.Running over = running.get(region);
    if (over != null
        && !over.machine().inner().map(machine -> machine.store().isOver()).orElse(true)) {
      return;
    }
    running.stop(region);
    deletion.deleteLog(region);
    LOG.info("log of merged region deleted: region={}", region);
  }

  /**
   * Destroys a replica that its region no longer lists.
   *
   * @param membership epoch that proves the removal; a replica that knows a later epoch, or is a
   *     member at this one, is kept
   * @return whether the replica is gone now
   */
  boolean destroy(RegionId region, long replica, long membership) {
    RunningReplicas.Running toRemove = running.get(region);
    if (toRemove == null) {
      return corruptReplicas.destroyIfRemoved(region, replica, membership, claims);
    }
    Optional<RegionDescriptor> known =
        toRemove.machine().inner().map(RegionStateMachine::descriptor);
    boolean contradicts = known.isPresent()
        && (known.get().epoch().membership() > membership
            || (known.get().epoch().membership() == membership
                && known.get().peers().stream().anyMatch(peer -> peer.replica() == replica)));
    if (toRemove.machine().self().replica() != replica || contradicts) {
      LOG.info(
          "replica not destroyed, another replica exists here: region={} replica={} existing={} descriptor={}",
          region,
          replica,
          toRemove.machine().self(),
          known);
      return false;
    }
    destroy(toRemove, membership);
    return true;
  }

  /**
   * Destroys a replica of a region that no longer exists. Keeps it while it is frozen for a left
   * neighbour with a replica on this store: the neighbour's log or a snapshot will take over the
   * range.
   *
   * @return whether the replica is gone now
   */
  boolean destroyMerged(RegionId region, long replica) {
    RunningReplicas.Running over = running.get(region);
    if (over == null) {
      corruptReplicas.destroyOf(region, replica, claims);
      return !corruptReplicas.isHere(region, replica);
    }
    boolean awaited = over.machine()
        .inner()
        .flatMap(inner -> inner.store().mergeState().frozen())
        .filter(frozen -> running.has(frozen.left()))
        .isPresent();
    if (awaited || over.machine().self().replica() != replica) {
      return false;
    }
    destroy(over, Long.MAX_VALUE);
    return true;
  }

  /** Stops the replica, then deletes all its data in one write. */
  void destroy(RunningReplicas.Running toRemove, long membership) {
    ReplicaStateMachine machine = toRemove.machine();
    RegionId region = machine.region();
    running.stop(region);
    Optional<RegionStore> held = machine.inner().map(RegionStateMachine::store);
    held.ifPresent(RegionStore::retire);
    Optional<KeyRange> range = held.map(had -> had.descriptor().range());
    Runnable write =
        () -> deletion.destroy(region, range, new Tombstone(machine.self().replica(), membership));
    if (held.isEmpty()) {
      write.run();
    } else if (!held.get().end(write)) {
      // The range belongs to another region now, whose data must not be deleted.
      deletion.deleteLog(region);
    }
    database.sync();
    range.ifPresent(store::forget);
    corruptReplicas.forget(region);
    LOG.info("replica destroyed: region={} replica={}", region, machine.self().replica());
  }
}
