package io.quorate.embedded;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Determines the keys at which a new cluster is split into regions. Pure.
 *
 * @hidden
 */
@Internal
public final class SplitKeys {
  private static final int EVEN_REGIONS_MAX = 500;

  /** Highest hash of YCSB, as a fraction of 10^19. */
  private static final double HASH_MAX = 0.9223;

  private SplitKeys() {}

  /**
   * Returns the given keys in order.
   *
   * @throws IllegalArgumentException if a key is empty or occurs twice
   */
  public static List<Bytes> of(List<String> keys) {
    TreeSet<Bytes> sorted = new TreeSet<>();
    for (String key : keys) {
      if (key.isEmpty()) {
        throw new IllegalArgumentException("a split key must not be empty");
      }
      if (!sorted.add(Bytes.utf8(key))) {
        throw new IllegalArgumentException("split key '" + key + "' is given twice");
      }
    }
    return List.copyOf(sorted);
  }

  /**
   * Returns keys that divide YCSB's key space into regions with about the same number of keys.
   * YCSB's keys consist of the prefix and a hash from 0 to 2^63, in decimal without leading zeros.
   *
   * @param regions 1 to 500
   */
  public static List<Bytes> evenly(int regions, String prefix) {
    if (regions < 1 || regions > EVEN_REGIONS_MAX) {
      throw new IllegalArgumentException(
          "regions must be 1 to " + EVEN_REGIONS_MAX + ", not " + regions);
    }
    // In lexicographic order a number counts as 0.ddd…, at least 0.1. Numbers of 19 digits (all but
    // a share of 0.1 /
    // HASH_MAX) are evenly distributed in [0.1, HASH_MAX), the others in [0.1, 1).
    double keysPerUnit = (1 + 0.1 / 0.9) / HASH_MAX;
    List<Bytes> keys = new ArrayList<>();
    for (int i = 1; i < regions; i++) {
      double place = 0.1 + (double) i / regions / keysPerUnit;
      keys.add(Bytes.utf8(prefix + Math.min(9999, Math.round(10_000 * place))));
    }
    return List.copyOf(keys);
  }
}
