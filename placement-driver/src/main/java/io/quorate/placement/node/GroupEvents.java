package io.quorate.placement.node;

import io.quorate.concurrent.Futures;
import io.quorate.placement.cluster.AllocateIds;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.node.admin.ScheduleHost;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.RestorePlan;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes events of the Raft group to the parts that need them. */
record GroupEvents(
    PlacementGroup group,
    ScheduleHost schedules,
    PlacementLoop loop,
    CompletableFuture<String> failure,
    RestorePlan restore)
    implements PlacementStateMachine.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementNode.class);

  @Override
  public void onLeading(long term) {
    LOG.info("became PD leader: pd={} term={}", group.log().self().store(), term);
    group.oracle().onLeading(term);
    skipRestoredNumbers(term);
    group.registry().onLeading(term);
    schedules.onLeading(term);
    loop.wake();
  }

  /**
   * A restored store may be newer than every restored PD. These entries precede the registrations
   * of the stores, and fail only with the term.
   */
  private void skipRestoredNumbers(long term) {
    ClusterImage image = group.machine().image();
    if (!image.isFounded()) {
      return;
    }
    if (image.lastId() < restore.getLastId()) {
      Futures.ignore(group
          .log()
          .propose(
              PlacementCodec.encode(
                  new AllocateIds(Math.toIntExact(restore.getLastId() - image.lastId()))),
              term));
    }
    long revision = restore.getLastRevision();
    if (image.revisionBound() < revision) {
      Futures.ignore(group
          .log()
          .propose(PlacementCodec.encode(new ExtendRevisions(revision)), term)
          .thenRun(() -> group.oracle().raise(revision)));
    }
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
