package io.quorate.region.engine;

import io.quorate.model.RegionId;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.merge.MergeLoop;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.StoreServices;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The periodic work of a store's regions. Runs on the tick thread. */
final class EngineTicks implements Runnable {
  private final Map<RegionId, RegionHost> hosts;
  private final StoreServices services;
  private final MergeLoop merges;
  private final RaftHost raft;
  private final long ticksToResolve;
  private long ticks;

  EngineTicks(
      StoreEngineConfig config,
      Map<RegionId, RegionHost> hosts,
      StoreServices services,
      MergeLoop merges,
      RaftHost raft) {
    this.hosts = hosts;
    this.services = services;
    this.merges = merges;
    this.raft = raft;
    this.ticksToResolve = Math.max(1, config.resolveEvery().dividedBy(config.tick()));
  }

  /** Returns the replicas that have work or a deadline. Thread-safe. */
  List<RegionHost> active() {
    return services.active().current().stream()
        .map(hosts::get)
        .filter(Objects::nonNull)
        .toList();
  }

  @Override
  public void run() {
    // A mailbox that waits for a stalled disk cannot report its work.
    Collection<RegionHost> due = raft.diskStall().isEmpty() ? active() : hosts.values();
    due.forEach(RegionHost::tick);
    if (due.stream().anyMatch(host -> host.mergeState().isUnderWay())) {
      merges.wake();
    }
    services.leases().times().tick(services.clock().getAsLong());
    if (++ticks % ticksToResolve == 0) {
      services.resolved().wantAll(hosts.values());
    }
  }
}
