package io.quorate.placement.history;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Maps times to revisions by samples in ascending order. Older samples are thinned out: the
 * distance between two neighbours is at most a fixed part of their age. Immutable.
 *
 * <p>Time is the cluster's age: the sum of what PD's leaders measured with their monotonic clocks,
 * one after the other. It never decreases and never runs ahead of real time. Without a leader it
 * does not advance. So retention by age keeps history longer, never shorter, and does not depend on
 * wall clocks.
 */
public record TimeMap(List<Sample> samples) {
  public static final TimeMap EMPTY = new TimeMap(List.of());

  /** Two neighbours are at most 1/64 of their age apart, unless they are consecutive samples. */
  static final int PARTS = 64;

  /** Maximum number of samples. With {@link #PARTS} it is not reached within a century. */
  static final int MAX_SAMPLES = 4_096;

  /**
   * One sample.
   *
   * @param age age of the cluster in milliseconds
   * @param revision newest assigned revision
   * @param drawn number of revisions assigned so far, without those lost by changes of PD's leader
   * @param wallMillis wall-clock time, for display only
   */
  public record Sample(long age, long revision, long drawn, long wallMillis) {
    public static final Sample NONE = new Sample(0, 0, 0, 0);
  }

  public TimeMap {
    samples = List.copyOf(samples);
  }

  /** Returns the newest sample. */
  public Sample last() {
    return samples.isEmpty() ? Sample.NONE : samples.get(samples.size() - 1);
  }

  /** Adds a sample if it is newer than the last one, and thins out older ones. */
  public TimeMap with(Sample sample) {
    Sample before = last();
    if (sample.age() <= before.age()
        || sample.revision() < before.revision()
        || sample.drawn() < before.drawn()) {
      return this;
    }
    Sample[] all = samples.toArray(new Sample[samples.size() + 1]);
    all[samples.size()] = sample;
    return new TimeMap(thinned(all, Math.max(0, all.length - MAX_SAMPLES), sample.age()));
  }

  /**
   * Returns the samples from the last one at or below a revision on. That one shows when the
   * revision became outdated.
   */
  public List<Sample> since(long revision) {
    int first = 0;
    while (first + 1 < samples.size() && samples.get(first + 1).revision() <= revision) {
      first++;
    }
    return samples.subList(first, samples.size());
  }

  /** Overwrites the array. */
  private static List<Sample> thinned(Sample[] all, int from, long now) {
    int kept = 0;
    long older = 0;
    for (int i = from; i < all.length; i++) {
      if (kept == 0 || i + 1 == all.length || (all[i + 1].age() - older) * PARTS > now - older) {
        older = all[i].age();
        all[kept++] = all[i];
      }
    }
    return List.of(Arrays.copyOf(all, kept));
  }

  /** Returns the last sample that is not after this age. */
  public Optional<Sample> atAge(long age) {
    return last(samples, sample -> sample.age() <= age);
  }

  /** Returns the last sample at which at most this many revisions had been assigned. */
  public Optional<Sample> atDrawn(long drawn) {
    return last(samples, sample -> sample.drawn() <= drawn);
  }

  private interface Test {
    boolean holds(Sample sample);
  }

  /**
   * Returns the last sample for which the test holds, by binary search. The test must hold for a
   * prefix of the samples.
   */
  private static Optional<Sample> last(List<Sample> samples, Test test) {
    int low = 0;
    int high = samples.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.holds(samples.get(middle))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? Optional.empty() : Optional.of(samples.get(low - 1));
  }
}
