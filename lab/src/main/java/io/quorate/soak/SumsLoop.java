package io.quorate.soak;

import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.placement.RegionListing;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.proto.RegionCheck;
import io.quorate.soak.check.Tiling;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Waits until the cluster has recovered, then compares all replicas of all regions and reports
 * differences. Blocks the caller's thread.
 *
 * @param timeout timeout for the recovery, and again for the comparison
 */
record SumsLoop(Processes processes, Duration timeout) {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Time for a check before it is requested again. */
  private static final Duration CHECK_TIME = Duration.ofSeconds(2);

  /** Differences found, and the number of compared regions. */
  record Sums(long regions, List<String> wrong) {
    Sums {
      wrong = List.copyOf(wrong);
    }
  }

  Sums run() {
    List<String> wrong = new ArrayList<>();
    long[] compared = {0};
    try (ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "sums-io");
        PlacementClient placement = PlacementClient.connect(
            PlacementClientConfig.defaults(Endpoint.parseList(processes.pdAddresses()), 0),
            channels)) {
      String lacking = await(() -> lacking(all(placement)));
      if (lacking.isEmpty()) {
        Map<RegionId, RegionCheck> before = checks(all(placement));
        lacking = await(() -> {
          // Request the check again each time: a new leader does not know the earlier request.
          placement.admin().check(unreported(all(placement), before), 0).join();
          Waits.pause(CHECK_TIME);
          List<Located> now = all(placement);
          compared[0] = now.size();
          List<RegionId> unreported = unreported(now, before);
          return unreported.isEmpty()
              ? lacking(now)
              : "regions " + unreported + " were not compared";
        });
      }
      if (!lacking.isEmpty()) {
        wrong.add("ReplicasAreEqual: not confirmed within " + timeout + ": " + lacking);
      }
    }
    processes.stores().forEach(store -> {
      String problem = processes.problem(store);
      if (!problem.isEmpty()) {
        wrong.add("ReplicasAreEqual: " + store + ": " + problem);
      }
    });
    return new Sums(compared[0], wrong);
  }

  private interface Check {
    /** Returns what is still missing, or an empty string. */
    String check();
  }

  private String await(Check check) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      String lacking;
      try {
        lacking = check.check();
      } catch (PlacementException | CompletionException e) {
        lacking = String.valueOf(e.getMessage());
      }
      if (lacking.isEmpty() || System.nanoTime() - deadline >= 0) {
        return lacking;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static List<Located> all(PlacementClient placement) {
    List<Located> regions = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    while (true) {
      RegionListing page = placement.lookup(KeyRange.of(from, Bytes.EMPTY), 0).join();
      regions.addAll(page.regions());
      if (!page.more() || page.regions().isEmpty()) {
        return regions;
      }
      from = page.regions().get(page.regions().size() - 1).region().range().end();
    }
  }

  private static String lacking(List<Located> regions) {
    Tiling tiling = Tiling.of(regions.stream().map(Located::region).toList());
    if (!tiling.holes().isEmpty() || !tiling.overlaps().isEmpty()) {
      return "the region map has holes or overlaps: " + tiling;
    }
    Optional<Located> unhealthy = regions.stream()
        .filter(region -> region.leader().isEmpty()
            || !region.down().isEmpty()
            || !region.pending().isEmpty()
            || region.region().peers().stream().anyMatch(peer -> peer.role() != PeerRole.VOTER))
        .findFirst();
    return unhealthy.map(region -> "unhealthy region: " + region).orElse("");
  }

  private static Map<RegionId, RegionCheck> checks(List<Located> regions) {
    Map<RegionId, RegionCheck> checks = new HashMap<>();
    regions.forEach(
        region -> region.check().ifPresent(check -> checks.put(region.region().id(), check)));
    return checks;
  }

  private static List<RegionId> unreported(
      List<Located> regions, Map<RegionId, RegionCheck> before) {
    return regions.stream()
        .filter(region -> region
            .check()
            .filter(check -> check.getIndex()
                > before
                    .getOrDefault(region.region().id(), RegionCheck.getDefaultInstance())
                    .getIndex())
            .filter(check -> check.getWaitingReplicasCount() == 0 && check.getFailedCount() == 0)
            .isEmpty())
        .map(region -> region.region().id())
        .toList();
  }
}
