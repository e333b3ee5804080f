package io.quorate.placement.load;

import java.time.Duration;

/**
 * Bounds of the load history.
 *
 * @param slice time between two recordings; longer than the stores' region heartbeats, so that each
 *     has told once
 * @param recent slices kept as they were recorded
 * @param merged older slices that become one
 * @param older merged slices kept
 * @param rows key ranges in one slice
 */
public record LoadLimits(Duration slice, int recent, int merged, int older, int rows) {
  public LoadLimits {
    if (slice.toMillis() < 100 || recent < 1 || merged < 1 || older < 0 || rows < 2) {
      throw new IllegalArgumentException("load slices must last 100 ms or longer, and there must be"
          + " at least one with two rows");
    }
  }

  /** An hour by half minutes, and a day by ten minutes: at most 8 MB. */
  public static LoadLimits defaults() {
    return new LoadLimits(Duration.ofSeconds(30), 120, 20, 138, 512);
  }

  public LoadLimits withSlice(Duration other) {
    return new LoadLimits(other, recent, merged, older, rows);
  }
}
