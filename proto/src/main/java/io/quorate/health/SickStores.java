package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.proto.LeadershipFailures;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Decides which running stores are much worse than most others. What all stores suffer, such as an
 * overload or a pause of their host, makes none of them sick. It uses only their latest reports, so
 * a new leader of PD decides as the last one did. Pure.
 *
 * @param running the statistics of the running stores
 * @hidden
 */
@Internal
public record SickStores(List<StoreStats> running) {
  /**
   * With less CPU time, in thousandths of a processor, a leader is slow even under a light load.
   */
  private static final int PROCESSOR_LIMIT_MIN = 250;

  private static final int PROCESSOR_LIMIT_FACTOR = 4;

  /** Shares of the time that a store waits for its disk, in thousandths. */
  private static final int DISK_SLOW = 500;

  private static final int DISK_FAST = 250;

  /** Failures of several stores within this time have a common cause. */
  private static final long TOGETHER_MILLIS = 3_000;

  public static SickStores of(List<StoreStatus> stores) {
    return new SickStores(stores.stream()
        .filter(store -> !store.getUnresponsive() && store.getStats().getUptimeMs() > 0)
        .map(StoreStatus::getStats)
        .toList());
  }

  /**
   * Returns whether a store must give up its leaderships, because its CPU limit is far below that
   * of the others.
   */
  public boolean isStarved(StoreStats store) {
    int limit = store.getProcessorLimit();
    return limit > 0
        && limit < PROCESSOR_LIMIT_MIN
        && holdsForHalf(other -> other.getProcessorLimit() == 0
            || other.getProcessorLimit() >= PROCESSOR_LIMIT_FACTOR * limit);
  }

  /** Returns the share of the mean number of leaders that a store may receive, from 0 to 1. */
  public double leaderShare(StoreStats store) {
    return hasSlowDisk(store) ? 0 : shareAfterFailures(store);
  }

  private boolean hasSlowDisk(StoreStats store) {
    return store.getDiskWait() > DISK_SLOW
        && holdsForHalf(other -> other.getDiskWait() <= DISK_FAST);
  }

  private double shareAfterFailures(StoreStats store) {
    LeadershipFailures failures = store.getLeadershipFailures();
    long pause = TimeUnit.MILLISECONDS.toNanos(failures.getPauseMs());
    double share = new LeaderPause(pause, pause)
        .share(TimeUnit.MILLISECONDS.toNanos(failures.getSinceLastMs()));
    return failures.getCount() > 0
            && share < 1
            && holdsForHalf(other -> !failedTogether(failures, other.getLeadershipFailures()))
        ? share
        : 1;
  }

  /** Describes how a store is sick, and what to check; empty if it is not. */
  public Optional<String> symptom(StoreStats store) {
    if (isStarved(store)) {
      return Optional.of("its CPU limit is " + (store.getProcessorLimit() + 9) / 10
          + " % of a processor, so it gives up its leaderships: raise the limit");
    }
    int failures = store.getLeadershipFailures().getCount();
    if (failures > 1 && shareAfterFailures(store) == 0) {
      return Optional.of("it has paused or lost elections " + failures
          + " times, so it receives no leaderships for now: check its machine and its network");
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

  private static boolean failedTogether(LeadershipFailures one, LeadershipFailures other) {
    return other.getCount() > 0
        && Math.abs(one.getSinceLastMs() - other.getSinceLastMs()) < TOGETHER_MILLIS;
  }

  private boolean holdsForHalf(Predicate<StoreStats> test) {
    long count = running.stream().filter(test).count();
    return count > 0 && 2 * count >= running.size();
  }
}
