package io.quorate.cli.admin;

import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.RegionId;
import io.quorate.proto.CheckRegionsResponse;
import io.quorate.proto.RegionCheck;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts consistency checks of regions and waits until their replicas have reported the results.
 * Blocks the command's thread.
 *
 * <p>A command is lost if the region is being split or merged, or changes its leader. So the check
 * is started again for regions with an incomplete result, at doubling intervals: a new check
 * discards the work of a slow replica.
 *
 * @param placement polled for the results
 * @param before last check of each region before the new one was started, by region id
 */
public record ConsistencyCheckLoop(PlacementClient placement, Map<Long, RegionCheck> before) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final Duration ORDER_AGAIN = Duration.ofSeconds(5);

  /**
   * Result of the checks.
   *
   * @param regions regions that have reported a result in time
   * @param silent ids of the others
   */
  public record Results(List<Located> regions, Set<Long> silent) {
    /** Returns whether every replica of every region has the data of its leader. */
    boolean passed() {
      return silent.isEmpty()
          && regions.stream()
              .allMatch(region -> region.down().isEmpty()
                  && region
                      .check()
                      .filter(check ->
                          check.getFailedCount() == 0 && check.getWaitingReplicasCount() == 0)
                      .isPresent());
    }
  }

  public static ConsistencyCheckLoop begin(PlacementClient placement) {
    Map<Long, RegionCheck> before = new HashMap<>();
    RegionListCommand.all(placement)
        .forEach(region -> region.check().ifPresent(check -> before.put(id(region), check)));
    return new ConsistencyCheckLoop(placement, before);
  }

  /**
   * Starts the checks and waits for the results.
   *
   * @param ids regions to check; empty: all current regions
   * @param revision lowest revision to check; 0: the compacted revision
   */
  public Results run(List<RegionId> ids, long revision, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    CheckRegionsResponse ordered = placement.admin().check(ids, revision).join();
    Set<Long> wanted = new TreeSet<>(ordered.getRegionIdsList());
    wanted.addAll(ordered.getLeaderlessList());
    Set<Long> missing = Set.of();
    // Kept, because a region may later be merged, or report an older check from another leader.
    Map<Long, Located> reported = new LinkedHashMap<>();
    long interval = ORDER_AGAIN.toNanos();
    long orderAgain = System.nanoTime() + interval;
    while (true) {
      List<Located> known = RegionListCommand.all(placement).stream()
          .filter(region -> wanted.contains(id(region)))
          .toList();
      known.stream()
          .filter(this::isNew)
          .forEach(region -> reported.merge(id(region), region, ConsistencyCheckLoop::decisive));
      Set<Long> open = new TreeSet<>(wanted);
      reported.values().stream()
          .filter(ConsistencyCheckLoop::isComplete)
          .forEach(region -> open.remove(id(region)));
      long now = System.nanoTime();
      if (open.isEmpty() || now - deadline >= 0) {
        reported.keySet().retainAll(wanted);
        open.removeAll(reported.keySet());
        return new Results(List.copyOf(reported.values()), open);
      }
      if (now - orderAgain >= 0) {
        Set<Long> unknown = new TreeSet<>(open);
        known.forEach(region -> unknown.remove(id(region)));
        // A new PD leader may not know a region yet. If it is missing twice, it was merged into its
        // neighbour.
        unknown.stream().filter(missing::contains).forEach(wanted::remove);
        missing = unknown;
        open.removeAll(unknown);
        order(open, ordered.getRevision());
        interval *= 2;
        orderAgain = now + interval;
      }
      new CompletableFuture<Void>()
          .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private void order(Set<Long> regions, long revision) {
    if (!regions.isEmpty()) {
      placement
          .admin()
          .check(regions.stream().map(RegionId::new).toList(), revision)
          .join();
    }
  }

  private static long id(Located region) {
    return region.region().id().value();
  }

  private boolean isNew(Located region) {
    long last =
        before.getOrDefault(id(region), RegionCheck.getDefaultInstance()).getIndex();
    return region.check().filter(check -> check.getIndex() > last).isPresent();
  }

  /**
   * Returns which of two reports of a region decides. A replica that counts as down, for example
   * right after its restart, may still report while other regions are checked.
   */
  static Located decisive(Located earlier, Located later) {
    boolean isFinal = isComplete(earlier)
        && (earlier.down().isEmpty() || earlier.check().orElseThrow().getFailedCount() > 0);
    return isFinal ? earlier : later;
  }

  /** Returns whether the region has no result left that is worth waiting for. */
  private static boolean isComplete(Located region) {
    return region
        .check()
        .filter(check ->
            check.getFailedCount() > 0 || region.down().containsAll(check.getWaitingReplicasList()))
        .isPresent();
  }
}
