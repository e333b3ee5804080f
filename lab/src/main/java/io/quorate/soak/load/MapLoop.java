package io.quorate.soak.load;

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
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Tiling;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads PD's region map repeatedly, and checks each version. It remembers the past versions of the
 * regions, so that stores also receive requests with outdated regions. Owned by one round. Uses its
 * own thread. Any thread may read the results.
 */
public final class MapLoop implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** Maximum number of remembered region versions. */
  private static final int DESCRIPTORS_MAX = 512;

  /**
   * Larger maps are returned in pages. These do not belong to one moment, so they are not checked.
   */
  private static final int REGIONS_MAX = 1_000;

  /** One of this many requests uses a past version of a region. */
  private static final int PAST_SHARE = 3;

  private final Duration holeMax;
  private final ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "maps-io");
  private final PlacementClient placement;
  private final RepeatedSteps steps = new RepeatedSteps();
  private final Deque<RegionDescriptor> descriptors = new ArrayDeque<>();
  private final List<String> violations = new ArrayList<>();
  private List<Located> newest = List.of();
  private Map<StoreId, Map<String, String>> serving = Map.of();
  private long maps;
  private long holes;
  private long holeSince;
  private long longestHoleNanos;

  /**
   * Reads the first map and starts the thread.
   *
   * @param holeMax maximum time that a range may have no region in the map. A new region is added
   *     to the map after the first heartbeat of its leader.
   */
  public MapLoop(String pdAddresses, Duration holeMax) {
    this.holeMax = holeMax;
    this.placement = PlacementClient.connect(
        PlacementClientConfig.defaults(Endpoint.parseList(pdAddresses), 0), channels);
    take();
    steps.start("maps", INTERVAL, iteration -> {
      try {
        take();
      } catch (PlacementException | CompletionException e) {
        // There is no PD leader at the moment.
        checkGaps(System.nanoTime(), false);
      }
    });
  }

  private void take() {
    RegionListing listing = placement.lookup(KeyRange.ALL, REGIONS_MAX).join();
    List<StoreStatus> stores = placement.listStores().join();
    List<RegionDescriptor> regions =
        listing.regions().stream().map(Located::region).toList();
    Tiling tiling = listing.more() ? new Tiling(List.of(), List.of()) : Tiling.of(regions);
    synchronized (this) {
      maps++;
      newest = listing.regions();
      serving = stores.stream()
          .filter(store -> store.getStore().getState() == StoreState.UP)
          .collect(Collectors.toMap(
              store -> new StoreId(store.getStore().getStoreId()),
              store -> store.getStore().getLabelsMap()));
      regions.stream()
          .filter(region -> !descriptors.contains(region))
          .forEach(descriptors::addFirst);
      while (descriptors.size() > DESCRIPTORS_MAX) {
        descriptors.removeLast();
      }
      tiling.overlaps().forEach(pair -> print("two regions of one map overlap: " + pair));
      holes += tiling.holes().size();
    }
    checkGaps(System.nanoTime(), !tiling.holes().isEmpty());
  }

  private synchronized void checkGaps(long now, boolean open) {
    if (!open) {
      holeSince = 0;
    } else if (holeSince == 0) {
      holeSince = now;
    } else {
      long lasted = now - holeSince;
      if (lasted > holeMax.toNanos() && longestHoleNanos <= holeMax.toNanos()) {
        print("the map had a range without a region for more than " + holeMax);
      }
      longestHoleNanos = Math.max(longestHoleNanos, lasted);
    }
  }

  private void print(String violation) {
    if (violations.size() < Invariant.REPORTED_MAX) {
      violations.add("MapsTile: " + violation);
    }
  }

  /** Returns the regions of the newest map. */
  public synchronized List<Located> regions() {
    return newest;
  }

  /** Returns the labels of the stores in state UP. */
  synchronized Map<StoreId, Map<String, String>> serving() {
    return serving;
  }

  /**
   * Returns a region that contains the key now or contained it earlier. Returns empty if none is
   * known, because the map has a hole there.
   */
  synchronized Optional<RegionDescriptor> owner(Bytes key, SplittableRandom random) {
    List<RegionDescriptor> past = random.nextInt(PAST_SHARE) == 0
        ? descriptors.stream()
            .filter(descriptor -> descriptor.range().contains(key))
            .toList()
        : List.of();
    return past.isEmpty()
        ? newest.stream()
            .map(Located::region)
            .filter(region -> region.range().contains(key))
            .findFirst()
        : Optional.of(past.get(random.nextInt(past.size())));
  }

  /** Returns the counters by name. */
  public synchronized Map<String, Long> counts() {
    return Map.of(
        "maps",
        maps,
        "map_holes",
        holes,
        "map_longest_hole_ms",
        TimeUnit.NANOSECONDS.toMillis(longestHoleNanos),
        "regions",
        (long) newest.size());
  }

  public synchronized List<String> violations() {
    return Stream.concat(violations.stream(), steps.failures().stream()).toList();
  }

  @Override
  public void close() {
    steps.stop();
    placement.close();
    channels.close();
  }
}
