package io.quorate.store;

import io.quorate.api.Api;
import io.quorate.region.split.SplitLimits;
import java.time.Duration;

/**
 * Configures when and how a store splits the regions that it leads.
 *
 * @param limits sizes and loads that cause a split
 * @param sizeEvery interval of the size checks ({@code split-check-interval})
 * @param loadEvery interval of the load checks; PD splits a region after ten consecutive checks
 *     above the limit
 * @param maxVersions maximum number of versions to scan for the keys of one split
 * @param timeout timeout of each step of a split
 */
@Api
public record SplitConfig(
    SplitLimits limits,
    Duration sizeEvery,
    Duration loadEvery,
    long maxVersions,
    Duration timeout) {
  public SplitConfig {
    if (sizeEvery.toMillis() < 1 || loadEvery.toMillis() < 1 || maxVersions < 2) {
      throw new IllegalArgumentException("split check interval and limits must be positive");
    }
  }

  public static SplitConfig defaults() {
    return new SplitConfig(
        SplitLimits.defaults(),
        Duration.ofSeconds(2),
        Duration.ofSeconds(1),
        20_000_000,
        Duration.ofSeconds(10));
  }

  public SplitConfig withLimits(SplitLimits newLimits) {
    return new SplitConfig(newLimits, sizeEvery, loadEvery, maxVersions, timeout);
  }
}
