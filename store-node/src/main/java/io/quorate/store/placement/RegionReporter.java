package io.quorate.store.placement;

import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes region changes to the heartbeats. Regions start before the heartbeats exist. Thread-safe.
 */
public final class RegionReporter implements RegionListener {
  private static final Logger LOG = LoggerFactory.getLogger(RegionReporter.class);

  private volatile @Nullable HeartbeatLoop heartbeats;

  public void reportTo(HeartbeatLoop heartbeats) {
    this.heartbeats = heartbeats;
  }

  @Override
  public void onChanged(RegionHost region) {
    HeartbeatLoop to = heartbeats;
    if (to != null) {
      to.changed(region.descriptor().id());
    }
  }

  @Override
  public void onFailed(RegionHost region, String reason) {
    LOG.error(
        "replica stopped on this store: region={} epoch={} cause={}",
        region.descriptor().id(),
        region.descriptor().epoch(),
        reason);
    onChanged(region);
  }
}
