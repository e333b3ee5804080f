package io.quorate.region.split;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the split key of a hot region, with about half of the load on each side and few requests
 * that span the key. Pure.
 */
public final class LoadSplit {
  /** Maximum difference between left and right, as a share of both. */
  private static final double MAX_IMBALANCE = 0.25;
  /** Maximum share of requests that span the split key. */
  private static final double MAX_CROSSED = 0.5;
  /** The candidates divide the samples into so many parts, which bounds the comparisons. */
  private static final int QUANTILES = 32;

  private LoadSplit() {}

  /**
   * Chooses one of the sampled keys.
   *
   * @param region range to split
   * @param samples ranges of sampled requests
   * @return empty if no key divides the load: because of a single hot key, or of ranges that span
   *     all keys
   */
  public static Optional<Bytes> choose(KeyRange region, List<KeyRange> samples) {
    Bytes best = null;
    double bestScore = Double.MAX_VALUE;
    List<Bytes> starts = samples.stream().map(KeyRange::start).sorted().toList();
    int parts = Math.min(QUANTILES, starts.size());
    for (int part = 0; part < parts; part++) {
      Bytes key = starts.get(part * starts.size() / parts);
      if (key.compareTo(region.start()) > 0 && region.contains(key)) {
        double score = score(key, samples);
        if (score < bestScore) {
          best = key;
          bestScore = score;
        }
      }
    }
    return Optional.ofNullable(best);
  }

  /**
   * Returns the score of a key. Lower is better; {@code Double.MAX_VALUE} means that the key is
   * unsuitable.
   */
  private static double score(Bytes key, List<KeyRange> samples) {
    int left = 0;
    int right = 0;
    int crossed = 0;
    for (KeyRange requestedRange : samples) {
      if (requestedRange.start().compareTo(key) >= 0) {
        right++;
      } else if (!requestedRange.end().isEmpty() && requestedRange.end().compareTo(key) <= 0) {
        left++;
      } else {
        crossed++;
      }
    }
    double across = (double) crossed / samples.size();
    if (left == 0 || right == 0 || across > MAX_CROSSED) {
      return Double.MAX_VALUE;
    }
    double imbalance = (double) Math.abs(left - right) / (left + right);
    return imbalance > MAX_IMBALANCE ? Double.MAX_VALUE : imbalance + across;
  }
}
