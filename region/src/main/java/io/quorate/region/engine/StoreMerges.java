package io.quorate.region.engine;

import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.merge.MergeLoop;
import io.quorate.region.serve.RegionHost;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Gives merges access to the regions of this store and to other stores. Thread-safe. */
record StoreMerges(
    StoreId self, Map<RegionId, RegionHost> hosts, RaftHost raft, RaftDatabase database)
    implements MergeLoop.StoreContext {
  @Override
  public Collection<RegionHost> regions() {
    return hosts.values();
  }

  @Override
  public Optional<RegionHost> region(RegionId id) {
    return Optional.ofNullable(hosts.get(id));
  }

  @Override
  public void sendMessage(StoreId store, byte[] bytes) {
    raft.sendStoreMessage(store.value(), bytes);
  }

  @Override
  public void sync() {
    database.sync();
  }
}
