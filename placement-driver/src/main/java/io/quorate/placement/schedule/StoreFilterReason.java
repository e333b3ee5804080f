package io.quorate.placement.schedule;

import io.quorate.model.StoreDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Reasons why a store does not receive or give a replica or leader. Planning and diagnostics share
 * these filters.
 */
public enum StoreFilterReason {
  RETIRED("it is retired"),
  DRAINING("it is being drained"),
  MAINTENANCE("it is in maintenance"),
  STOPPING(
      "it is stopping, its CPU limit is too low, or other stores or the clients do not reach it"),
  SILENT("no recent heartbeat was received from it"),
  LOW_SPACE("its disk is nearly full (low-space-ratio)"),
  NO_SPACE("its disk is full and it rejects writes (--disk-reserve)"),
  SNAPSHOTS("it reached the limit of concurrent snapshots (max-snapshot-count)"),
  PENDING("it reached the limit of lagging replicas (max-pending-peer-count)"),
  ADD_LIMIT("it reached the limit of added replicas per minute (store-limit-add-peer)"),
  REMOVE_LIMIT("it reached the limit of removed replicas per minute (store-limit-remove-peer)"),
  HOLDS("it already holds a replica of the region"),
  ISOLATION("the replicas would be spread less (location-labels)"),
  NO_BETTER("the replicas would not be spread better"),
  DISK_STALLED("its disk is stalled (--disk-stall-timeout)"),
  RAMPING_UP(
      "it has just started, has paused or lost elections, or was too slow for a leader transfer, and receives leaders gradually"),
  LEARNER("its server is a learner, and receives only missing replicas");

  /**
   * With fewer regions, a fixed amount of free space is sufficient regardless of the ratio. This
   * helps small clusters on shared disks.
   */
  private static final int FEW_REGIONS = 100;

  private static final long FREE_ENOUGH = 8L << 30;

  private final String description;

  StoreFilterReason(String description) {
    this.description = description;
  }

  /** Returns whether the store only has to wait for its turn. */
  boolean isLimit() {
    return this == SNAPSHOTS || this == PENDING || this == ADD_LIMIT;
  }

  public String words() {
    return description;
  }

  /** Returns why the store may not receive a replica; null if it may. */
  static @Nullable StoreFilterReason ofTarget(StoreView store, ScheduleConfig scheduleConfig) {
    StoreFilterReason ineligible = ofService(store);
    if (ineligible != null) {
      return ineligible;
    }
    if (isLowOnSpace(store, scheduleConfig)) {
      return LOW_SPACE;
    }
    if (store.tally().snapshots() >= scheduleConfig.count(Setting.MAX_SNAPSHOT_COUNT)) {
      return SNAPSHOTS;
    }
    if (store.tally().pending() >= scheduleConfig.count(Setting.MAX_PENDING_PEER_COUNT)) {
      return PENDING;
    }
    if (store.quota().add() <= 0) {
      return ADD_LIMIT;
    }
    return store.isLearner() ? LEARNER : null;
  }

  /** Returns why the store may not receive more leaders; null if it may. */
  static @Nullable StoreFilterReason ofLeader(StoreView store) {
    return ofService(store);
  }

  /** Returns why balancing may not give the store another leader; null if it may. */
  static @Nullable StoreFilterReason ofBalancedLeader(StoreView store, ClusterView view) {
    StoreFilterReason ineligible = ofLeader(store);
    double share = store.quota().leaderShare();
    if (ineligible != null || share >= 1) {
      return ineligible;
    }
    double mean = (double) view.regionCount() / view.storeCount();
    return store.tally().leaders() + 1 > share * mean ? RAMPING_UP : null;
  }

  /** Returns why balancing may not take a replica from the store; null if it may. */
  static @Nullable StoreFilterReason ofSource(StoreView store, ScheduleConfig scheduleConfig) {
    if (store.tally().snapshots() >= scheduleConfig.count(Setting.MAX_SNAPSHOT_COUNT)) {
      return SNAPSHOTS;
    }
    return store.quota().remove() <= 0 ? REMOVE_LIMIT : null;
  }

  private static @Nullable StoreFilterReason ofService(StoreView store) {
    return switch (store.store().state()) {
      case RETIRED -> RETIRED;
      case DRAINING -> DRAINING;
      case MAINTENANCE -> MAINTENANCE;
      case UP, DISCONNECTED, DOWN -> {
        if (store.liveness() != StoreDescriptor.State.DISCONNECTED
            && store.disk().isStalled()) {
          yield DISK_STALLED;
        }
        if (store.liveness() != StoreDescriptor.State.UP) {
          yield SILENT;
        }
        if (store.stopping()) {
          yield STOPPING;
        }
        yield store.disk().isFull() ? NO_SPACE : null;
      }
    };
  }

  static boolean isLowOnSpace(StoreView store, ScheduleConfig scheduleConfig) {
    return isLowOnSpace(store, (double) store.disk().available(), scheduleConfig);
  }

  /** Returns whether the store would be low on space with so many available bytes. */
  static boolean isLowOnSpace(StoreView store, double available, ScheduleConfig scheduleConfig) {
    long capacity = store.disk().capacity();
    if (capacity == 0 || (store.tally().replicas() < FEW_REGIONS && available > FREE_ENOUGH)) {
      return false;
    }
    return available / capacity < 1 - scheduleConfig.ratio(Setting.LOW_SPACE_RATIO);
  }
}
