package io.quorate.soak.outage;

import io.quorate.soak.check.Op;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Longest time without a successful request of one client to one key. Immutable.
 *
 * @param key number of the key
 * @param length duration
 * @param began start time in monotonic nanoseconds
 */
record KeySilence(int key, Duration length, long began) {

  /** Returns the longest time without a successful read. */
  static KeySilence ofReads(List<Op> ops, LoadKeys keys, long from, long to) {
    return longest(ops, keys, op -> op.isRead() && op.outcome() == Op.Outcome.OK, from, to);
  }

  /**
   * Returns the longest time without a successful put.
   *
   * @param outOfSpace rejected puts that count as successful, because a disk was full
   */
  static KeySilence ofPuts(
      List<Op> ops, Collection<Op> outOfSpace, LoadKeys keys, long from, long to) {
    Set<Op> responses = new HashSet<>(outOfSpace);
    return longest(ops, keys, op -> op.isAcked() || responses.contains(op), from, to);
  }

  private static KeySilence longest(
      List<Op> ops, LoadKeys keys, Predicate<Op> isResponse, long from, long to) {
    return IntStream.range(0, keys.count())
        .mapToObj(key -> ofKey(
            key,
            ops.stream()
                .filter(op -> op.key() == key)
                .filter(isResponse)
                .mapToLong(Op::ended)
                .toArray(),
            from,
            to))
        .max(Comparator.comparing(KeySilence::length))
        .orElseThrow();
  }

  private static KeySilence ofKey(int key, long[] responses, long from, long to) {
    Arrays.sort(responses);
    long longest = 0;
    long startedAt = from;
    long before = from;
    for (long response : responses) {
      if (response - before > longest) {
        longest = response - before;
        startedAt = before;
      }
      before = Math.max(before, response);
    }
    return to - before > longest
        ? new KeySilence(key, Duration.ofNanos(to - before), before)
        : new KeySilence(key, Duration.ofNanos(longest), startedAt);
  }
}
