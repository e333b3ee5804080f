package io.quorate.region.replica;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStore;
import java.util.List;
import org.rocksdb.WriteBatch;

/** Creates the first replicas of new regions on disk. Blocks on disk I/O. */
public final class RegionCreator {
  /** Index and term before the first entry of every new region's log. */
  private static final long SEED_INDEX = 1;

  private static final long SEED_TERM = 1;

  private final StoreId self;
  private final RaftDatabase database;
  private final RaftHost raft;
  private final SharedStore store;

  public RegionCreator(StoreId self, RaftDatabase database, RaftHost raft, SharedStore store) {
    this.self = self;
    this.database = database;
    this.raft = raft;
    this.store = store;
  }

  /** Returns the region's peer on this store. */
  public Peer selfIn(RegionDescriptor region) {
    return region
        .peerOn(self)
        .orElseThrow(
            () -> new IllegalArgumentException(region + " has no replica on store " + self));
  }

  /**
   * Writes an empty region and the initial state of its log in one batch. Durable when the method
   * returns.
   */
  public RegionStore create(RegionDescriptor region) {
    GroupId group = new GroupId(region.id().value());
    if (raft.hasState(group)) {
      throw new IllegalStateException(
          "region=" + region.id() + " has a raft log on this store but no data");
    }
    try (WriteBatch batch = new WriteBatch()) {
      store.create(batch, region, SEED_INDEX, SEED_TERM);
      raft.seed(batch, new GroupSeed(group, SEED_INDEX, SEED_TERM, membership(region)));
      database.write(batch);
    }
    database.sync();
    return store.open(region.id());
  }

  private static Membership membership(RegionDescriptor region) {
    return new Membership(replicas(region, PeerRole.VOTER), replicas(region, PeerRole.LEARNER));
  }

  private static List<ReplicaId> replicas(RegionDescriptor region, PeerRole role) {
    return region.peers().stream()
        .filter(peer -> peer.role() == role)
        .map(peer -> new ReplicaId(peer.store().value(), peer.replica()))
        .toList();
  }
}
