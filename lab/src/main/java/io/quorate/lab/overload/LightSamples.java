package io.quorate.lab.overload;

import io.quorate.concurrent.DaemonThreads;
import java.io.BufferedReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads the output of {@link LightClientCommand}. Both processes must run on one machine, where
 * they share the monotonic clock. Not thread-safe.
 */
final class LightSamples {
  private static final long SILENCE_SECONDS = 60;

  /** One request. Its latency counts from the time at which it was due. */
  record Sample(long due, long latency, boolean succeeded) {
    static CompletableFuture<Sample> of(long due, CompletableFuture<?> request) {
      return request.handle(
          (result, failure) -> new Sample(due, System.nanoTime() - due, failure == null));
    }

    String line() {
      return due + " " + latency + " " + succeeded;
    }

    static Sample parse(String line) {
      String[] words = line.split(" ", -1);
      return new Sample(
          Long.parseLong(words[0]), Long.parseLong(words[1]), Boolean.parseBoolean(words[2]));
    }
  }

  /** The requests that were due in some period. */
  record Summary(double succeededPercent, double p50Millis, double p99Millis) {
    static Summary of(List<Sample> all) {
      long[] good = all.stream()
          .filter(Sample::succeeded)
          .mapToLong(Sample::latency)
          .sorted()
          .toArray();
      return new Summary(100.0 * good.length / all.size(), millis(good, 50), millis(good, 99));
    }

    private static double millis(long[] sorted, int percentile) {
      return sorted.length == 0 ? Double.NaN : sorted[sorted.length * percentile / 100] / 1e6;
    }
  }

  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
  private final List<Sample> samples = new ArrayList<>();

  LightSamples(BufferedReader input) {
    // A full pipe would stop the light client.
    DaemonThreads.named("bench-light")
        .newThread(() -> input.lines().forEach(lines::add))
        .start();
  }

  /** Waits for the requests that are due in the period. */
  private List<Sample> await(long from, long to) throws InterruptedException {
    while (samples.isEmpty() || samples.get(samples.size() - 1).due() - to < 0) {
      String line = lines.poll(SILENCE_SECONDS, TimeUnit.SECONDS);
      if (line == null) {
        throw new IllegalStateException(
            "no input: pipe quorate bench light-client into this command");
      }
      samples.add(Sample.parse(line));
    }
    return samples.stream()
        .filter(sample -> sample.due() - from >= 0 && sample.due() - to < 0)
        .toList();
  }

  Summary between(long from, long to) throws InterruptedException {
    return Summary.of(await(from, to));
  }

  /**
   * Returns the seconds from the start of a period until its last request that failed or took
   * longer than the limit.
   */
  double secondsUntilNormal(long from, long to, double limitMillis) throws InterruptedException {
    return await(from, to).stream()
        .filter(sample -> !sample.succeeded() || sample.latency() / 1e6 > limitMillis)
        .mapToDouble(sample -> (sample.due() + sample.latency() - from) / 1e9)
        .max()
        .orElse(0);
  }
}
