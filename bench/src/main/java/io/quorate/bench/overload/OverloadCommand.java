package io.quorate.bench.overload;

import io.quorate.bench.setup.BenchTarget;
import io.quorate.client.BulkImport;
import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench overload}: measures a flood or background work beside a light client. */
@Command(
    name = "overload",
    description = {
      "Offers each kind of request at multiples of its capacity, beside a light client. Prints tab-separated rows.",
      "Needs a cluster for this purpose that is split at the key m, and the output of bench light-client as input."
    },
    mixinStandardHelpOptions = true)
public final class OverloadCommand implements Callable<Integer> {
  private static final String BACKGROUND = "background";
  private static final int IMPORTED_KEYS = 200_000;
  private static final int EXPIRING_KEYS = 20_000;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(8);

  /** A latency up to this multiple of the quiet p99 is normal. */
  private static final int NORMAL = 5;

  @Mixin
  private BenchTarget target = new BenchTarget();

  @Option(
      names = "--kinds",
      split = ",",
      defaultValue =
          "get,range,put,counter,txn,txn-two-regions,watch,lease-grant,large-put,background",
      description = "What to measure (default ${DEFAULT-VALUE}).")
  List<String> kinds = List.of();

  @Option(
      names = "--factors",
      split = ",",
      defaultValue = "1,2,10",
      description = "Multiples of the capacity (default ${DEFAULT-VALUE}).")
  List<Integer> factors = List.of();

  @Option(
      names = "--seconds",
      defaultValue = "4",
      description =
          "Length of each run. Its second half is counted, and is the flood's timeout (default ${DEFAULT-VALUE}).")
  int seconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> known =
        Arrays.stream(RequestKind.values()).map(RequestKind::label).toList();
    if (seconds < 2 || !kinds.stream().allMatch(k -> k.equals(BACKGROUND) || known.contains(k))) {
      System.err.println(
          "--seconds must be 2 or more, and --kinds from " + known + " or " + BACKGROUND);
      return 2;
    }
    System.out.println(
        "kind\tfactor\toffered/s\tsucceeded/s\tlight ok %\tlight p99 ms\tquiet p99 ms\tnormal after s");
    LightSamples probe = new LightSamples(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
    try (QuorateClient setup = target.open()) {
      inGroups(RequestKind.KEYS, i -> setup.put(RequestKind.readKey(i), RequestKind.VALUE));
      for (String kind : kinds) {
        if (kind.equals(BACKGROUND)) {
          measureBackground(probe);
        } else {
          measure(
              RequestKind.valueOf(kind.toUpperCase(Locale.ROOT).replace('-', '_')),
              probe,
              setup.config());
        }
      }
    }
    return 0;
  }

  private void measure(RequestKind kind, LightSamples probe, ClientConfig config)
      throws InterruptedException {
    Duration run = Duration.ofSeconds(seconds);
    try (QuorateClient client =
        QuorateClient.open(config.withTimeouts(run.dividedBy(2), run.dividedBy(2)))) {
      Flood flood = new Flood(client, kind);
      double capacity = flood.closedLoop(run.multipliedBy(2)).succeeded();
      flood.drain();
      double quiet = quietP99(probe);
      print(
          kind.label(),
          0,
          new Flood.Rates(capacity, capacity),
          LightSamples.Summary.NONE,
          quiet,
          Double.NaN);
      for (int factor : factors) {
        long began = System.nanoTime();
        Flood.Rates rates = flood.openLoop(run, factor * capacity);
        long ended = System.nanoTime();
        flood.drain();
        long observed = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        double recovery = probe.secondsUntilNormal(ended, observed, NORMAL * quiet);
        print(kind.label(), factor, rates, probe.between(began, ended), quiet, recovery);
      }
    }
  }

  private double quietP99(LightSamples probe) throws InterruptedException {
    TimeUnit.SECONDS.sleep(1);
    long began = System.nanoTime();
    TimeUnit.MILLISECONDS.sleep(seconds * 500L);
    return probe.between(began, System.nanoTime()).p99Millis();
  }

  private void measureBackground(LightSamples probe) throws IOException, InterruptedException {
    double quiet = quietP99(probe);
    try (QuorateClient client = target.open();
        BulkImport load = BulkImport.open(client, Path.of(System.getProperty("java.io.tmpdir")))) {
      for (int i = 0; i < IMPORTED_KEYS; i++) {
        load.add(Bytes.utf8("b/" + i), RequestKind.VALUE);
      }
      long began = System.nanoTime();
      load.run(BulkImport.Options.DEFAULT, progress -> {});
      printBackground("import", IMPORTED_KEYS, probe, began, quiet);

      began = System.nanoTime();
      client
          .deleteRange(KeyRange.prefix(Bytes.utf8("b/")), DeleteOptions.DEFAULT)
          .join();
      printBackground("deletion", IMPORTED_KEYS, probe, began, quiet);

      long due = System.nanoTime() + TIME_TO_LIVE.toNanos();
      inGroups(
          EXPIRING_KEYS,
          i -> client.put(
              Bytes.utf8("c/" + i),
              Bytes.EMPTY,
              Duration.ofNanos(Math.max(1, due - System.nanoTime()))));
      TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      began = System.nanoTime();
      while (client.count(KeyRange.prefix(Bytes.utf8("c/"))).join() > 0) {
        TimeUnit.MILLISECONDS.sleep(500);
      }
      printBackground("expiry", EXPIRING_KEYS, probe, began, quiet);
    }
  }

  private static void printBackground(
      String work, int keys, LightSamples probe, long began, double quiet)
      throws InterruptedException {
    long ended = System.nanoTime();
    Flood.Rates rates = new Flood.Rates(Double.NaN, keys * 1e9 / (ended - began));
    print(work, 0, rates, probe.between(began, ended), quiet, Double.NaN);
  }

  private static void inGroups(int count, IntFunction<CompletableFuture<?>> request) {
    for (int first = 0; first < count; first += 500) {
      CompletableFuture.allOf(IntStream.range(first, Math.min(count, first + 500))
              .mapToObj(request)
              .toArray(CompletableFuture<?>[]::new))
          .join();
    }
  }

  /** Prints a row. The factor 0 marks the capacity, or background work. */
  private static void print(
      String kind,
      int factor,
      Flood.Rates rates,
      LightSamples.Summary light,
      double quiet,
      double recovery) {
    System.out.println(String.format(
            Locale.ROOT,
            "%s\t%d\t%.0f\t%.0f\t%.1f\t%.1f\t%.1f\t%.1f",
            kind,
            factor,
            rates.offered(),
            rates.succeeded(),
            light.succeededPercent(),
            light.p99Millis(),
            quiet,
            recovery)
        .replace("NaN", "-"));
  }
}
