package io.quorate.store.placement;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.Termination;
import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.PlacementCommand;
import io.quorate.raft.GroupId;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicaId;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.store.background.SplitLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes PD's commands. A command that fails or does not fit into the queue is dropped. PD
 * repeats it until the heartbeats show that it is done.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread, since commands write to disk.
 */
public final class PlacementCommandLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementCommandLoop.class);
  private static final int WAITING_RESPONSES_MAX = 4;
  private static final int CLOSE_SECONDS = 5;

  private final StoreId self;
  private final StoreEngine engine;
  private final SplitLoop splits;
  private final RecoveryOrders recovery;
  private final Duration targetSilenceMax;
  private final Runnable onDone;
  private final ThreadPoolExecutor executor;

  /** @param onDone called after the commands of one heartbeat response, and after each removal */
  public PlacementCommandLoop(
      StoreId self,
      StoreEngine engine,
      SplitLoop splits,
      RecoveryOrders recovery,
      Duration targetSilenceMax,
      Runnable onDone) {
    this.self = self;
    this.engine = engine;
    this.splits = splits;
    this.recovery = recovery;
    this.targetSilenceMax = targetSilenceMax;
    this.onDone = onDone;
    this.executor = new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(WAITING_RESPONSES_MAX),
        DaemonThreads.named("store-" + self + "-orders"));
  }

  public void take(List<PlacementCommand> orders) {
    if (orders.isEmpty()) {
      return;
    }
    try {
      executor.execute(() -> {
        orders.forEach(this::execute);
        // A removal is only queued. PD would answer each heartbeat with the same command.
        if (!orders.stream().allMatch(PlacementCommand::hasDestroy)) {
          onDone.run();
        }
      });
    } catch (RejectedExecutionException e) {
      LOG.debug("PD commands dropped, earlier ones are still running: commands={}", orders.size());
    }
  }

  private void execute(PlacementCommand order) {
    try {
      switch (order.getKindCase()) {
        case CREATE -> create(order.getCreate());
        case TRANSFER_LEADER -> transfer(order.getTransferLeader());
        case CHANGE_PEER -> change(order.getChangePeer());
        case DESTROY -> destroy(order.getDestroy());
        case SPLIT -> split(order.getSplit());
        case CHECK -> check(order.getCheck());
        case MERGE -> merge(order.getMerge());
        case REPORT -> report(order.getReport());
        case RECOVER -> recovery.recover(order.getRecover());
        case KIND_NOT_SET -> LOG.warn("PD sent a command that this version does not support");
      }
    } catch (IllegalArgumentException | IllegalStateException e) {
      LOG.warn("PD command rejected: cause={}", e.getMessage());
    }
  }

  private void report(PlacementCommand.ReportReplicas order) {
    order.getRegionIdsList().forEach(region -> engine.raft().cancelDownload(new GroupId(region)));
    recovery.report(order);
  }

  private void create(PlacementCommand.CreateRegion order) {
    RegionDescriptor region = Wire.region(order.getRegion());
    if (engine.region(region.id()).isEmpty()) {
      boolean campaign = order.getPreferredLeaderStore() == self.value();
      engine.createRegion(region, campaign);
    }
  }

  /**
   * PD notices a failed store only after seconds, and repeats its command meanwhile. Each attempt
   * to transfer to such a store would stop the region for an election timeout.
   */
  private void transfer(PlacementCommand.TransferLeader order) {
    Peer to = Wire.peer(order.getTo());
    engine
        .region(new RegionId(order.getRegionId()))
        .filter(region -> region.descriptor().epoch().equals(Wire.epoch(order.getEpoch())))
        .filter(region -> region
                .silenceOf(to.store())
                .minusNanos(engine.raft().roundTripNanos(to.store().value()))
                .compareTo(targetSilenceMax)
            < 0)
        .ifPresent(region -> {
          Futures.ignore(region.transferLeadership(to).exceptionally(failure -> {
            LOG.info(
                "leadership transfer failed: region={} to={} cause={}",
                order.getRegionId(),
                to,
                failure.getMessage());
            return null;
          }));
        });
  }

  private static MembershipChange change(MembershipChange.Kind kind, io.quorate.proto.Peer peer) {
    return new MembershipChange(kind, new ReplicaId(peer.getStoreId(), peer.getReplicaId()));
  }

  /**
   * Changes the peers. Fails if this store does not lead the region or its epoch has changed. PD
   * then plans again after the region's next heartbeat.
   */
  private void change(PlacementCommand.ChangePeer order) {
    MembershipChange.Kind kind = switch (order.getChange()) {
      case ADD_LEARNER -> MembershipChange.Kind.ADD_LEARNER;
      case PROMOTE -> MembershipChange.Kind.PROMOTE;
      case REMOVE -> MembershipChange.Kind.REMOVE;
      case UNRECOGNIZED ->
        throw new IllegalArgumentException(
            "the membership change is not supported by this version");
    };
    List<MembershipChange> together = new ArrayList<>(List.of(change(kind, order.getPeer())));

    order
        .getAlsoPromotedList()
        .forEach(peer -> together.add(change(MembershipChange.Kind.PROMOTE, peer)));
    order
        .getAlsoRemovedList()
        .forEach(peer -> together.add(change(MembershipChange.Kind.REMOVE, peer)));
    engine.region(new RegionId(order.getRegionId())).ifPresent(region -> {
      Runnable change = () -> change(region, Wire.epoch(order.getEpoch()), together);
      if (kind == MembershipChange.Kind.ADD_LEARNER) {
        splits.splitOrMove(region, change);
      } else {
        change.run();
      }
    });
  }

  private static void change(RegionHost region, RegionEpoch epoch, List<MembershipChange> changes) {
    Futures.onComplete(region.change(epoch, changes), (changed, failure) -> {
      if (failure != null) {
        LOG.info(
            "membership change failed: region={} changes={} cause={}",
            region.descriptor().id(),
            changes,
            failure.getMessage());
      }
    });
  }

  private void destroy(PlacementCommand.DestroyReplica order) {
    RegionId region = new RegionId(order.getRegionId());
    engine.queueRemoval(region, () -> {
      boolean gone = order.getMerged()
          ? engine.destroyMerged(region, order.getReplicaId())
          : engine.destroy(region, order.getReplicaId(), order.getEpoch().getMembership());
      if (gone) {
        onDone.run();
      }
    });
  }

  private void split(PlacementCommand.SplitRegion order) {
    splits.order(
        new RegionId(order.getRegionId()),
        Wire.epoch(order.getEpoch()),
        order.getKeysList().stream().map(Bytes::of).toList(),
        order.getStartsNamespaces());
  }

  /**
   * Starts a merge. Fails if this store does not lead the region or a merge is in progress. PD
   * repeats the command while it is useful.
   */
  private void merge(PlacementCommand.MergeRegions order) {
    RegionDescriptor right = Wire.region(order.getRight());
    Futures.onComplete(
        engine.merge(new RegionId(order.getRegionId()), Wire.epoch(order.getEpoch()), right),
        (begun, failure) -> {
          if (failure == null) {
            LOG.info("merge started: region={} right={}", order.getRegionId(), right);
          } else {
            LOG.info(
                "merge failed: region={} right={} cause={}",
                order.getRegionId(),
                right,
                failure.getMessage());
          }
        });
  }

  private void check(PlacementCommand.CheckReplicas order) {
    engine
        .region(new RegionId(order.getRegionId()))
        .filter(RegionHost::leading)
        .ifPresent(region -> {
          Futures.onComplete(region.check(order.getRevision()), (sum, failure) -> {
            if (failure == null) {
              LOG.info("consistency check started: region={} check={}", order.getRegionId(), sum);
            } else {
              LOG.info(
                  "consistency check failed: region={} cause={}",
                  order.getRegionId(),
                  failure.getMessage());
            }
          });
        });
  }

  @Override
  public void close() {
    if (!Termination.interrupt(executor, Duration.ofSeconds(CLOSE_SECONDS))) {
      LOG.warn("PD command is still running: elapsed_s={}", CLOSE_SECONDS);
    }
  }
}
