package io.quorate.region.replica;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.Tombstone;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the corrupt replicas of one store, whose data differs from their leaders'. They are
 * recorded on disk and never serve again. Each is kept until it is no longer a member of its
 * region: this proves that other replicas hold the data. Changed under the engine's lock; reads are
 * thread-safe.
 */
public final class CorruptReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptReplicas.class);
  private static final String FOUND_AT_START =
      "a consistency check before the last start found data that differs from the leader's";

  /** A corrupt replica, with the cause. */
  public record Corruption(long replica, String why) {}

  private final SharedStore store;
  private final RaftDatabase database;
  private final ReplicaDeletion end;
  private final Map<RegionId, Corruption> known = new ConcurrentHashMap<>();

  /** Loads the recorded replicas from disk. */
  CorruptReplicas(SharedStore store, RaftDatabase database, ReplicaDeletion end) {
    this.store = store;
    this.database = database;
    this.end = end;
    store.replicas().forEach((region, record) -> {
      if (record.state() == ReplicaRecord.State.CORRUPT) {
        known.put(region, new Corruption(record.replica(), FOUND_AT_START));
        LOG.warn("replica is corrupt, not started: region={} replica={}", region, record.replica());
      }
    });
  }

  /** Returns the corrupt replicas by region. */
  Map<RegionId, Corruption> all() {
    return new TreeMap<>(known);
  }

  /** Records a corrupt replica. Durable when the method returns. */
  void remember(RegionId region, long replica, String reason) {
    store.recordState(region, replica, ReplicaRecord.State.CORRUPT);
    database.sync();
    known.put(region, new Corruption(replica, reason));
  }

  /**
   * Returns whether this store has a corrupt replica of the region with this id or a smaller one.
   */
  boolean isHere(RegionId region, long replica) {
    Corruption corruption = known.get(region);
    return corruption != null && corruption.replica() <= replica;
  }

  /** Called after the replica was destroyed like any other. */
  void forget(RegionId region) {
    known.remove(region);
  }

  /**
   * Destroys a corrupt replica that was not started.
   *
   * @param membership epoch that proves its removal
   * @return whether the store no longer has this replica
   */
  boolean destroyIfRemoved(RegionId region, long replica, long membership, RangeClaims claims) {
    Corruption corruption = known.get(region);
    if (corruption == null) {
      return true;
    }
    boolean contradicts = descriptor(region)
        .filter(held -> held.epoch().membership() > membership
            || (held.epoch().membership() == membership
                && held.peers().stream().anyMatch(peer -> peer.replica() == replica)))
        .isPresent();
    if (corruption.replica() != replica || contradicts) {
      LOG.info(
          "replica not destroyed, another replica exists here: region={} replica={} existing={}",
          region,
          replica,
          corruption.replica());
      return false;
    }
    destroy(region, claims);
    return true;
  }

  /** Destroys a corrupt replica whose region no longer exists. */
  void destroyOf(RegionId region, long replica, RangeClaims claims) {
    Corruption corruption = known.get(region);
    if (corruption != null && corruption.replica() == replica) {
      destroy(region, claims);
    }
  }

  /**
   * Deletes all data of the replica in one write. Durable when the method returns. No other region
   * can own its range, see {@link RangeClaims}.
   */
  void destroy(RegionId region, RangeClaims claims) {
    Corruption corruption = known.get(region);
    if (corruption == null) {
      return;
    }
    Optional<RegionDescriptor> held = descriptor(region);
    end.destroy(
        region,
        held.map(RegionDescriptor::range),
        new Tombstone(
            corruption.replica(), held.map(had -> had.epoch().membership()).orElse(0L)));
    database.sync();
    claims.release(region);
    known.remove(region);
    LOG.info("corrupt replica destroyed: region={} replica={}", region, corruption.replica());
  }

  private Optional<RegionDescriptor> descriptor(RegionId region) {
    return store.regions().stream()
        .filter(descriptor -> descriptor.id().equals(region))
        .findFirst();
  }
}
