package io.quorate.region.replica;

import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.GroupId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStore;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.Tombstone;
import java.util.Optional;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes what a crash has interrupted, at the start of a store: snapshot installations and
 * removals of replicas. Stateless.
 */
public final class ReplicaRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaRecovery.class);

  private ReplicaRecovery() {}

  /**
   * Runs the recovery. Must be called before any region is opened. Resets replicas with an
   * incomplete snapshot, and destroys removed ones.
   */
  public static void recover(SharedStore store, RaftDatabase database, RaftHost raft) {
    SnapshotInstaller install = new SnapshotInstaller(store, database);
    ReplicaDeletion end = new ReplicaDeletion(store, database, raft);
    store.replicas().forEach((region, record) -> {
      switch (record.state()) {
        case INSTALLING -> {
          try (WriteBatch batch = new WriteBatch()) {
            wipe(batch, install, raft, region, record);
            database.write(batch);
          }
        }
        case REMOVED -> {
          Optional<RegionDescriptor> held = store.regions().stream()
              .filter(descriptor -> descriptor.id().equals(region))
              .findFirst();
          long membership =
              held.map(descriptor -> descriptor.epoch().membership()).orElse(0L);
          end.destroy(
              region,
              held.map(RegionDescriptor::range),
              new Tombstone(record.replica(), membership));
          LOG.info("removed replica destroyed: region={} replica={}", region, record.replica());
        }
        case MERGED -> {
          end.deleteLog(region);
          LOG.info("raft log of merged region deleted: region={}", region);
        }
        default -> {}
      }
    });
    int indexes = store.deleteChangesOfMergedRegions();
    if (indexes > 0) {
      LOG.info("change indexes of merged regions deleted: regions={}", indexes);
    }
    database.sync();
  }

  /** Turns a replica with an incomplete snapshot into an empty one. */
  static void wipe(
      WriteBatch batch,
      SnapshotInstaller install,
      RaftHost raft,
      RegionId region,
      ReplicaRecord half) {
    install.wipe(batch, region, half);
    raft.empty(batch, new GroupId(region.value()));
    LOG.warn("incomplete snapshot deleted, it will be fetched again: region={}", region);
  }
}
