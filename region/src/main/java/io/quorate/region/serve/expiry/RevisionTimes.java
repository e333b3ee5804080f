package io.quorate.region.serve.expiry;

import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Knows by which time revisions were assigned, on the monotonic clock of one store. A result may be
 * late, never early. Pure: times are arguments, in milliseconds. Not thread-safe.
 */
final class RevisionTimes {
  /** Minimum distance between two samples. */
  static final long STEP_MILLIS = 100;

  /** An older sample is dropped if that delays results by at most this part of their age. */
  static final int AGE_PARTS = 512;

  /**
   * Number of samples at which old ones are dropped. Fewer than three quarters of them cover a
   * century.
   */
  private static final int SAMPLES_MAX = 32_768;

  /** Times by revision. Both ascend. */
  private final NavigableMap<Long, Long> samples = new TreeMap<>();

  /** Records that all revisions up to this one were assigned by the given time. */
  void add(long revision, long time, long now) {
    Map.Entry<Long, Long> later = samples.ceilingEntry(revision);
    if (later != null && later.getValue() <= time) {
      return;
    }
    // Rounding up lets the samples of one step replace each other.
    long rounded = -Math.floorDiv(-time, STEP_MILLIS) * STEP_MILLIS;
    Map.Entry<Long, Long> earlier = samples.floorEntry(revision);
    while (earlier != null && earlier.getValue() >= rounded) {
      samples.remove(earlier.getKey());
      earlier = samples.floorEntry(revision);
    }
    if (later == null || later.getValue() > rounded || later.getKey() == revision) {
      samples.put(revision, rounded);
    }
    if (samples.size() > SAMPLES_MAX) {
      thin(now);
    }
  }

  private void thin(long now) {
    Iterator<Long> newestFirst = samples.descendingMap().values().iterator();
    long kept = newestFirst.next();
    while (newestFirst.hasNext()) {
      long time = newestFirst.next();
      if ((kept - time) * AGE_PARTS <= now - time) {
        newestFirst.remove();
      } else {
        kept = time;
      }
    }
  }

  /** Returns a time by which an assigned revision was assigned. */
  long assignedBy(long revision, long now) {
    Map.Entry<Long, Long> sample = samples.ceilingEntry(revision);
    return sample == null ? now : Math.min(now, sample.getValue());
  }

  int size() {
    return samples.size();
  }
}
