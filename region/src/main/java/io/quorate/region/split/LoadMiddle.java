package io.quorate.region.split;

import io.quorate.model.Borders;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds a key that divides the requests of a region in halves. Not thread-safe. */
final class LoadMiddle {
  /** Samples that choose the key. As many later ones confirm it. */
  private static final int SAMPLES = 60;

  /**
   * While the key is confirmed, so many samples choose it: then it errs by about 3 % of the load.
   */
  private static final int MAX_SAMPLES = 300;

  /** Share of the later requests that each side must receive. */
  private static final double MIN_SHARE = 0.2;

  private final List<KeyRange> earlier = new ArrayList<>();
  private final List<KeyRange> later = new ArrayList<>();

  /** Adds the samples of one check. Returns whether there are enough for {@link #nextKey}. */
  boolean add(LoadSample.Window window) {
    (earlier.size() < SAMPLES ? earlier : later).addAll(window.samples());
    return later.size() >= SAMPLES;
  }

  /**
   * Returns the key, and begins to collect the samples that confirm the next one. Empty if a split
   * would spread nothing. That is so for a single hot key, for ranges that span the region, and for
   * ascending keys, which all follow any key chosen earlier.
   */
  Optional<Bytes> nextKey(KeyRange region) {
    Optional<Bytes> key = LoadSplit.choose(region, earlier)
        .map(whole -> shortened(whole, region))
        .filter(this::dividesLaterRequests);
    if (key.isEmpty()) {
      earlier.clear();
    }
    earlier.addAll(later);
    earlier.subList(0, Math.max(0, earlier.size() - MAX_SAMPLES)).clear();
    later.clear();
    return key;
  }

  /** Returns the shortest border that divides the samples like the key. */
  private Bytes shortened(Bytes key, KeyRange region) {
    return Borders.between(
        Stream.concat(Stream.of(region.start()), earlier.stream().map(KeyRange::start))
            .filter(start -> start.compareTo(key) < 0)
            .max(Comparator.naturalOrder())
            .orElseThrow(),
        key);
  }

  private boolean dividesLaterRequests(Bytes key) {
    long right =
        later.stream().filter(range -> range.start().compareTo(key) >= 0).count();
    return Math.min(right, later.size() - right) >= MIN_SHARE * later.size();
  }
}
