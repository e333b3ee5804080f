package io.quorate.store.placement;

import io.quorate.api.Internal;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Peer;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.RestorePlan;
import io.quorate.raft.GroupId;
import io.quorate.region.engine.MajorityRecovery;
import io.quorate.region.engine.StoreEngine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Executes a store's part of the plan for restored volumes. Each step has no effect once it is
 * done, so every start repeats the plan. Has its own thread.
 *
 * @hidden
 */
@Internal
public final class RestoredRegionLoop implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final Duration DONE_PERIOD = Duration.ofDays(1);

  private final StoreId self;
  private final MajorityRecovery recovery;
  private final List<RestorePlan.Region> pending;
  private final TaskScheduler thread;

  private RestoredRegionLoop(StoreEngine engine, StoreId self, RestorePlan plan) {
    this.self = self;
    recovery = new MajorityRecovery(engine);
    Set<RegionId> removed = Set.copyOf(engine.tombstones());
    pending = new ArrayList<>(plan.getRegionsList());
    pending.removeIf(
        region -> removed.contains(id(region)) && engine.region(id(region)).isEmpty());
    thread = new TaskScheduler("store-" + self + "-restore");
    thread
        .task("recovery of restored regions", () -> pending.removeIf(this::advance))
        .every(() -> pending.isEmpty() ? DONE_PERIOD : PERIOD);
  }

  /** Starts the engine without its outdated replicas. Returns a loop unless the plan is empty. */
  public static Optional<RestoredRegionLoop> startEngine(
      StoreEngine engine, StoreId self, RestorePlan plan) {
    if (plan.getRegionsCount() == 0) {
      engine.start();
      return Optional.empty();
    }
    // An outdated replica that was the only voter elects itself, and must send nothing.
    engine.raft().abstain(Long.MAX_VALUE);
    engine.start();
    for (RestorePlan.Region region : plan.getRegionsList()) {
      GroupId group = new GroupId(region.getRegionId());
      engine
          .raft()
          .recovery()
          .setRequiredLog(
              group, region.getRequiredLog().getTerm(), region.getRequiredLog().getIndex());
      engine
          .region(id(region))
          .filter(host -> region.getOutdatedList().stream()
              .anyMatch(peer -> peer.getReplicaId() == host.selfReplica()))
          .ifPresent(host -> engine.raft().stop(group));
    }
    engine.raft().endAbstention();
    return Optional.of(new RestoredRegionLoop(engine, self, plan));
  }

  /** Returns whether this store has nothing more to do for the region. */
  private boolean advance(RestorePlan.Region region) {
    List<Peer> voters = region.getVotersList().stream().map(Wire::peer).toList();
    Optional<Peer> own = voters.stream()
        .limit(region.getForced() ? 1 : voters.size())
        .filter(voter -> voter.store().equals(self))
        .findFirst();
    if (own.isEmpty()) {
      return true;
    }
    Optional<MajorityRecovery.Survivor> replica = recovery.report(id(region));
    if (replica.isEmpty()) {
      return false;
    }
    RegionEpoch epoch = replica.get().region().epoch();
    RegionEpoch least = Wire.epoch(region.getLeastEpoch());
    if (epoch.version() >= least.version()) {
      return true;
    }
    if (region.getForced() || replica.get().leading()) {
      recovery.recover(id(region), own.get().replica(), voters, epoch, least);
    }
    return false;
  }

  private static RegionId id(RestorePlan.Region region) {
    return new RegionId(region.getRegionId());
  }

  @Override
  public void close() {
    thread.close();
  }
}
