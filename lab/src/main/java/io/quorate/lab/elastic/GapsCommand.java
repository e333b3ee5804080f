package io.quorate.lab.elastic;

import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code quorate bench gaps}: measures how long a fault keeps regions from acknowledging writes.
 */
@Command(
    name = "gaps",
    description = {
      "Writes the first key of every region continuously.",
      "For each line of standard input, prints the longest time in milliseconds that a region needed to acknowledge a put since the previous line."
    },
    mixinStandardHelpOptions = true)
public final class GapsCommand implements Callable<Integer> {
  private static final int MAX_REGIONS = 1000;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--pause-ms",
      defaultValue = "100",
      description = "Mean pause between two puts to a region (default ${DEFAULT-VALUE}).")
  long pauseMillis;

  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean stopped;

  @Override
  public Integer call() throws IOException {
    try (QuorateClient client = target.open()) {
      List<AtomicLong> due = new ArrayList<>();
      for (Located region :
          client.placement().lookup(KeyRange.ALL, MAX_REGIONS).join().regions()) {
        Bytes start = region.region().range().start();
        AtomicLong dueNanos = new AtomicLong(System.nanoTime());
        due.add(dueNanos);
        write(client, start.isEmpty() ? Bytes.wrap(new byte[1]) : start, dueNanos);
      }
      BufferedReader in =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      while (in.readLine() != null) {
        // A gap that has not ended counts, too.
        due.forEach(dueNanos -> record(System.nanoTime() - dueNanos.get()));
        System.out.println(TimeUnit.NANOSECONDS.toMillis(longestNanos.getAndSet(0)));
      }
      stopped = true;
    }
    return 0;
  }

  private void write(QuorateClient client, Bytes key, AtomicLong dueNanos) {
    // Random pauses keep the regions apart, so that some put starts right at a fault.
    long pause = ThreadLocalRandom.current().nextLong(2 * pauseMillis + 1);
    Futures.onComplete(client.put(key, key), (result, failure) -> {
      if (failure == null) {
        long now = System.nanoTime();
        record(now - dueNanos.getAndSet(now + TimeUnit.MILLISECONDS.toNanos(pause)));
      }
      if (!stopped) {
        CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, Runnable::run)
            .execute(() -> write(client, key, dueNanos));
      }
    });
  }

  private void record(long gapNanos) {
    longestNanos.accumulateAndGet(gapNanos, Math::max);
  }
}
