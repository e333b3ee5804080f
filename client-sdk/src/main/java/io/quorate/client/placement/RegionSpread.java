package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.proto.OperatorStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Splits regions and spreads them over the stores before a bulk load, while they are empty and
 * cheap to move. A failure only makes the load slower, since regions also split by their size.
 * Thread-safe. Blocks.
 *
 * @hidden
 */
@Internal
public final class RegionSpread {
  private static final Logger LOG = LoggerFactory.getLogger(RegionSpread.class);
  private static final int KEYS_PER_SPLIT = 16;
  private static final long POLL_MILLIS = 100;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final PlacementClient placement;

  public RegionSpread(PlacementClient placement) {
    this.placement = placement;
  }

  /** Returns the number of stores; 1 if it is unknown. */
  public int stores() {
    return Math.max(
        1,
        placement.listStores().thenApply(List::size).exceptionally(failure -> 1).join());
  }

  /**
   * Splits at the keys, which must ascend. Waits a limited time for the splits and the moves of the
   * new regions.
   */
  public synchronized void splitAt(List<Bytes> keys) throws InterruptedException {
    try {
      for (int from = 0; from < keys.size(); from += KEYS_PER_SPLIT) {
        List<Bytes> missing =
            keys.subList(from, Math.min(keys.size(), from + KEYS_PER_SPLIT)).stream()
                .filter(key -> !startsRegion(key))
                .toList();
        if (!missing.isEmpty()) {
          placement.admin().split(missing, /* scatter= */ true).join();
          awaitOperators(
              new KeyRange(missing.get(0), missing.get(missing.size() - 1).next()));
        }
      }
    } catch (CompletionException e) {
      LOG.info("regions not split before the load: cause={}", Futures.cause(e).getMessage());
    }
  }

  private boolean startsRegion(Bytes key) {
    return regions(KeyRange.single(key))
        .anyMatch(region -> region.range().start().equals(key));
  }

  private Stream<RegionDescriptor> regions(KeyRange range) {
    return placement.lookup(range, 0).join().regions().stream().map(located -> located.region());
  }

  /**
   * Waits until the regions of the range have had no operator at two checks: PD plans the moves
   * after the split.
   */
  private void awaitOperators(KeyRange range) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    for (int idle = 0; idle < 2 && System.nanoTime() - deadline < 0; ) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      Set<Long> ids = regions(range).map(region -> region.id().value()).collect(Collectors.toSet());
      boolean busy = placement.admin().listOperators(0).join().stream()
          .anyMatch(operator -> operator.getState() == OperatorStatus.State.RUNNING
              && ids.contains(operator.getRegionId()));
      idle = busy ? 0 : idle + 1;
    }
  }
}
