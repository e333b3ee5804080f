package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Decides which running stores are much worse than the median one. What all stores suffer, such as
 * an overload or a pause of their host, makes none of them sick. It uses only their latest reports,
 * so a new leader of PD decides as the last one did. Pure.
 *
 * @param running the statistics of the running stores
 * @hidden
 */
@Internal
public record SickStores(List<StoreStats> running) {
  /** A store may be this much worse than the median one. */
  private static final double TOLERANCE = 1.5;

  /** A quarter of a processor. With less, a leader is slow even under a light load. */
  private static final double STARVED = 4;

  /** Thousandths of the time that a store waits for its disk. */
  private static final double SLOW_DISK = 500;

  /** One failure has faded to these values after 10 s and after 30 s. */
  private static final double NO_LEADERS = 0.967;

  private static final double ALL_LEADERS = 0.905;

  /** More than one failure. */
  private static final double FAILING = 1.5;

  public static SickStores of(List<StoreStatus> stores) {
    return new SickStores(stores.stream()
        .filter(store -> !store.getUnresponsive() && store.getStats().getUptimeMs() > 0)
        .map(StoreStatus::getStats)
        .toList());
  }

  /** Returns by how much a store exceeds what is tolerated beside the median store. */
  private double excess(StoreStats store, ToDoubleFunction<StoreStats> trouble) {
    double[] all = running.stream().mapToDouble(trouble).sorted().toArray();
    return all.length == 0
        ? 0
        : trouble.applyAsDouble(store) - TOLERANCE * all[(all.length - 1) / 2];
  }

  /**
   * Returns whether a store must give up its leaderships, because its CPU limit is far below that
   * of the others.
   */
  public boolean isStarved(StoreStats store) {
    return store.getProcessorLimit() > 0
        && excess(
                store,
                each -> each.getProcessorLimit() == 0 ? 0 : 1_000.0 / each.getProcessorLimit())
            > STARVED;
  }

  private boolean hasSlowDisk(StoreStats store) {
    return store.getDiskWait() > SLOW_DISK && excess(store, StoreStats::getDiskWait) > SLOW_DISK;
  }

  private double failures(StoreStats store) {
    return store.getRecentFailures() > ALL_LEADERS
        ? excess(store, StoreStats::getRecentFailures)
        : 0;
  }

  /** Returns the share of the mean number of leaders that a store may receive, from 0 to 1. */
  public double leaderShare(StoreStats store) {
    return hasSlowDisk(store)
        ? 0
        : Math.clamp((NO_LEADERS - failures(store)) / (NO_LEADERS - ALL_LEADERS), 0, 1);
  }

  /** Describes how a store is sick, and what to check; empty if it is not. */
  public Optional<String> symptom(StoreStats store) {
    if (isStarved(store)) {
      return Optional.of("its CPU limit is " + (store.getProcessorLimit() + 9) / 10
          + " % of a processor, so it gives up its leaderships: raise the limit");
    }
    if (failures(store) > FAILING) {
      return Optional.of(
          "it has paused or lost elections more often than the other stores, so it receives no leaderships for some minutes: check its machine and its network");
    }
    if (hasSlowDisk(store)) {
      return Optional.of("it waits for its disk " + store.getDiskWait() / 10
          + " % of the time, far more than the other stores: check the disk");
    }
    return Optional.empty();
  }

  /** Returns the number of sick stores. */
  public long count() {
    return running.stream().filter(store -> symptom(store).isPresent()).count();
  }
}
