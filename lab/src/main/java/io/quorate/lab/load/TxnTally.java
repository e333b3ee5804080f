package io.quorate.lab.load;

import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the attempts of transactions, and how evenly the committed ones are distributed over the
 * clients. Thread-safe.
 */
final class TxnTally {
  private final LongAdder done = new LongAdder();
  private final LongAdder attempts = new LongAdder();
  /** Committed transactions by the random generator of the client, which is unique to it. */
  private final Map<Integer, LongAdder> shares = new ConcurrentHashMap<>();

  void done(SplittableRandom client, int attemptsOfIt) {
    done.increment();
    attempts.add(attemptsOfIt);
    shares
        .computeIfAbsent(System.identityHashCode(client), first -> new LongAdder())
        .increment();
  }

  /** Returns a one-line summary, which includes the warm-up. */
  @Override
  public String toString() {
    long all = Math.max(1, done.sum());
    double mean = (double) all / Math.max(1, shares.size());
    long least = shares.values().stream().mapToLong(LongAdder::sum).min().orElse(0);
    long most = shares.values().stream().mapToLong(LongAdder::sum).max().orElse(0);
    return String.format(
        Locale.ROOT,
        "%.3f attempts per transaction, %.1f %% of the attempts aborted, %d clients, transactions per client relative to the mean: min %.2f, max %.2f",
        (double) attempts.sum() / all,
        100.0 * (attempts.sum() - all) / Math.max(1, attempts.sum()),
        shares.size(),
        least / mean,
        most / mean);
  }
}
