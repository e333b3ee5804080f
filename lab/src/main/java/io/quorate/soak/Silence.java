package io.quorate.soak;

import io.quorate.soak.check.Op;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Calculates how long clients had no acknowledged put. Stateless. */
final class Silence {
  private Silence() {}

  /**
   * Returns the longest time between two acknowledged puts in any one region. Only intervals that
   * overlap the given period count.
   */
  static Duration longest(List<Op> ops, LoadKeys keys, long from, long to) {
    long longest = 0;
    for (int region = 0; region < keys.regions(); region++) {
      int wanted = region;
      long[] acks = ops.stream()
          .filter(op -> op.isAcked() && keys.region(op.key()) == wanted)
          .mapToLong(Op::ended)
          .sorted()
          .toArray();
      int first = Math.max(1, insertionPoint(acks, from));
      long before = acks.length == 0 ? from : acks[first - 1];
      for (int at = first; at < acks.length && before < to; at++) {
        longest = Math.max(longest, acks[at] - before);
        before = acks[at];
      }
      longest = Math.max(longest, to - before);
    }
    return Duration.ofNanos(longest);
  }

  private static int insertionPoint(long[] sorted, long value) {
    int at = Arrays.binarySearch(sorted, value);
    return at >= 0 ? at : -at - 1;
  }
}
