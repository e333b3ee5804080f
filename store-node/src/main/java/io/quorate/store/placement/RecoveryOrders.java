package io.quorate.store.placement;

import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ReplicaReport;
import io.quorate.region.engine.MajorityRecovery;
import io.quorate.region.engine.StoreEngine;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes PD's commands for regions that lost the majority of their replicas. Thread-safe. The
 * commands block on disk I/O.
 */
public final class RecoveryOrders {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryOrders.class);

  /** Maximum number of replicas reported in one heartbeat. Later heartbeats report the rest. */
  private static final int REPORTED_PER_HEARTBEAT = 500;

  /** Maximum number of regions that wait to be reported. PD requests the others again. */
  private static final int REQUESTED_MAX = 10_000;

  private final MajorityRecovery recovery;
  private final Runnable onUnknown;
  private final Consumer<String> onGivenUp;
  private final Map<Long, ReplicaReport> reports = new ConcurrentHashMap<>();

  /**
   * Creates the executor of one store.
   *
   * @param onUnknown called when PD does not know this store
   * @param onGivenUp receives PD's message if an operator has removed this store permanently; the
   *     store must stop then
   */
  public RecoveryOrders(StoreEngine engine, Runnable onUnknown, Consumer<String> onGivenUp) {
    this.recovery = new MajorityRecovery(engine);
    this.onUnknown = onUnknown;
    this.onGivenUp = onGivenUp;
  }

  /** Handles a heartbeat that PD refused. */
  void refused(PlacementError error) {
    if (error.getCode() == PlacementError.Code.GIVEN_UP) {
      onGivenUp.accept(error.getMessage());
    } else if (error.getCode() == PlacementError.Code.UNKNOWN_STORE) {
      onUnknown.run();
    }
  }

  void report(PlacementCommand.ReportReplicas order) {
    for (long region : order.getRegionIdsList()) {
      if (reports.size() < REQUESTED_MAX) {
        recovery.describe(new RegionId(region)).ifPresent(report -> reports.put(region, report));
      }
    }
  }

  void recover(PlacementCommand.RecoverRegion order) {
    LOG.warn(
        "region recovery started: region={} survivors={}",
        order.getRegionId(),
        order.getSurvivorsList().stream().map(Wire::peer).toList());
    recovery.recover(
        new RegionId(order.getRegionId()),
        order.getReplicaId(),
        order.getSurvivorsList().stream().map(Wire::peer).toList(),
        Wire.epoch(order.getExpectedEpoch()),
        Wire.epoch(order.getLeastEpoch()));
  }

  /** Adds the reports that PD has requested. */
  void addReports(HeartbeatRequest.Builder heartbeat) {
    Iterator<ReplicaReport> waiting = reports.values().iterator();
    for (int i = 0; i < REPORTED_PER_HEARTBEAT && waiting.hasNext(); i++) {
      heartbeat.addReports(waiting.next());
      waiting.remove();
    }
  }
}
