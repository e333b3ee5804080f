package io.quorate.region.replica;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.quorate.model.RegionId;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionListener;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long a new region has no leader after a split. Passes all events on to the store's
 * listener. Thread-safe.
 */
public final class SplitElectionMetrics implements RegionListener {
  private static final Logger LOG = LoggerFactory.getLogger(SplitElectionMetrics.class);

  private final RegionListener next;
  private final LongSupplier clock;
  private final Timer timer;
  /** Time of the split for each new region that has no leader yet. */
  private final Map<RegionId, Long> waiting = new ConcurrentHashMap<>();

  public SplitElectionMetrics(RegionListener next, MeterRegistry metrics, LongSupplier clock) {
    this.next = next;
    this.clock = clock;
    this.timer = Timer.builder("quorate.region.split.leader")
        .description("time from a split until the parent's leader store leads the new region")
        .register(metrics);
  }

  /** Called when a split has created a region for which this store campaigns. */
  void awaited(RegionId child) {
    waiting.put(child, clock.getAsLong());
  }

  /** Called when the region does not start on this store. */
  void givenUp(RegionId child) {
    waiting.remove(child);
  }

  @Override
  public void onChanged(RegionHost region) {
    RegionId id = region.descriptor().id();
    Long since = waiting.get(id);
    if (since != null) {
      boolean other =
          region.leader().filter(peer -> peer.replica() != region.selfReplica()).isPresent();
      if ((region.leading() || other) && waiting.remove(id, since)) {
        long nanos = clock.getAsLong() - since;
        if (other) {
          LOG.info(
              "region created by split has its leader on another store: region={} elapsed_ms={}",
              id,
              nanos / 1_000_000);
        } else {
          timer.record(nanos, TimeUnit.NANOSECONDS);
          LOG.info(
              "region created by split has a leader: region={} elapsed_ms={}",
              id,
              nanos / 1_000_000);
        }
      }
    }
    next.onChanged(region);
  }

  @Override
  public void onFailed(RegionHost region, String reason) {
    waiting.remove(region.descriptor().id());
    next.onFailed(region, reason);
  }
}
