package io.quorate.placement.node;

import io.quorate.model.Protocol;
import io.quorate.placement.node.admin.ScheduleHost;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.recovery.EpochHost;
import io.quorate.raft.storage.LostLogStore;
import io.quorate.raft.storage.RaftDatabase;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes events of the Raft group to the parts that need them. */
record GroupEvents(
    PlacementGroup group,
    ScheduleHost schedules,
    PlacementLoop loop,
    CompletableFuture<String> failure,
    EpochHost epochs,
    RaftDatabase database)
    implements PlacementStateMachine.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementNode.class);

  @Override
  public void onLeading(long term) {
    LOG.info("became PD leader: pd={} term={}", group.log().self().store(), term);
    group.oracle().onLeading(term);
    epochs.onLeading(term);
    group.registry().onLeading(term);
    schedules.onLeading(term);
    loop.wake();
  }

  @Override
  public void onLeadershipLost(long term) {
    LOG.info("lost PD leadership: pd={} term={}", group.log().self().store(), term);
    group.oracle().onLeadershipLost(term);
    schedules.onLeadershipLost(term);
    group.registry().onLeadershipLost(term);
  }

  @Override
  public void onImage() {
    group.registry().onImage();
    if (group.machine().image().featureLevel() >= Protocol.FEATURE_LEVEL_MIN) {
      // This also enables the summaries of truncated logs.
      new LostLogStore(database).enable();
    }
  }

  @Override
  public void onFailure(String reason) {
    LOG.error("PD failed: pd={} cause={}", group.log().self().store(), reason);
    group.oracle().onLeadershipLost(Long.MAX_VALUE);
    schedules.onLeadershipLost(Long.MAX_VALUE);
    group.registry().onLeadershipLost(Long.MAX_VALUE);
    failure.complete(reason);
  }
}
