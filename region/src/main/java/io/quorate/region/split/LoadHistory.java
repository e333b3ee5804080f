package io.quorate.region.split;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the recent load whether a hot region is split, and at which key. Not thread-safe.
 *
 * @deprecated PD decides about splits by load, from the reports of {@link BusyRegions}
 */
@Deprecated
public final class LoadHistory {
  /** Number of consecutive checks that must find the region hot. */
  static final int HOT_CHECKS = 10;
  /**
   * A part is split again only if it carries so much more than its share of the load before the
   * last split.
   */
  private static final double MIN_GAIN = 1.25;

  private final List<KeyRange> samples = new ArrayList<>();
  private int hot;
  /** Requests since it became hot, and the time they took. */
  private double requests;

  private double seconds;
  /**
   * Requests per second of this part before the last split; 0 if there was none. Doubles when the
   * parts are merged.
   */
  private double share;

  private @Nullable KeyRange range;
  private boolean cooled;

  public LoadHistory() {
    this(0);
  }

  private LoadHistory(double share) {
    this.share = share;
  }

  /** The history of each part after a split at the key that {@link #look} returned. */
  public LoadHistory afterSplit() {
    return new LoadHistory(seconds == 0 ? 0 : requests / seconds / 2);
  }

  /**
   * Adds the load since the last check.
   *
   * @param elapsed seconds since the last check
   * @return split key, if the region was hot in {@link #HOT_CHECKS} consecutive checks and a key
   *     divides the load
   */
  public Optional<Bytes> look(
      KeyRange region, LoadSample.Window window, double elapsed, SplitLimits limits) {
    if (range != null && !range.contains(region)) {
      // The split was undone because it had lowered the throughput.
      share *= 2;
      cooled = false;
      hot = 0;
    }
    range = region;
    if (hot == 0) {
      requests = 0;
      seconds = 0;
    }
    boolean isHot = window.requests() >= limits.loadRequests() * elapsed
        || window.bytes() >= limits.loadBytes() * elapsed;
    requests += window.requests();
    seconds += elapsed;
    // Another load: what the last split did to the former one says nothing about it.
    cooled |= window.requests() < share / 2 * elapsed;
    if (!isHot) {
      hot = 0;
      samples.clear();
      return Optional.empty();
    }
    samples.addAll(window.samples());
    if (++hot < HOT_CHECKS) {
      return Optional.empty();
    }
    Optional<Bytes> key = isWithoutGain() ? Optional.empty() : LoadSplit.choose(region, samples);
    hot = 0;
    samples.clear();
    return key;
  }

  /** Whether the last split did not raise the throughput: then the next one would not either. */
  private boolean isWithoutGain() {
    return !cooled && requests < MIN_GAIN * share * seconds;
  }
}
