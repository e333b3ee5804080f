package io.quorate.lab.overload;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench overload}: measures a flood or background work beside a light client. */
@Command(
    name = "overload",
    description = {
      "Offers each kind of request at multiples of its capacity, while a light client runs. Prints tab-separated rows.",
      "Needs a cluster for this purpose that is split at the key m, and the output of bench light-client as input."
    },
    mixinStandardHelpOptions = true)
public final class OverloadCommand implements Callable<Integer> {
  private static final String BACKGROUND = "background";
  private static final String BESIDE_WRITERS = "beside-writers";

  /** A latency up to this multiple of the quiet p99 is normal. */
  private static final int NORMAL = 5;

  private static final Duration QUIET_WARM_UP = Duration.ofSeconds(20);
  private static final Duration QUIET_TIME = Duration.ofSeconds(10);

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

  @Option(
      names = "--kinds",
      split = ",",
      defaultValue =
          "get,range,put,counter,txn,txn-two-regions,watch,beside-writers,background,lease-grant,large-put",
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
          "Length of each run. Its second half is counted, and a quarter is the flood's timeout (default ${DEFAULT-VALUE}).")
  int seconds;

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<String> known = Stream.concat(
            Arrays.stream(RequestKind.values()).map(RequestKind::label),
            Stream.of(BESIDE_WRITERS, BACKGROUND))
        .toList();
    if (seconds < 2 || !known.containsAll(kinds)) {
      System.err.println("--seconds must be 2 or more, and --kinds from " + known);
      return 2;
    }
    System.out.println(Row.HEADER);
    LightSamples probe = new LightSamples(
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
    try (QuorateClient setup = target.open()) {
      new LoadGenerator(Flood.CLOSED_LOOP)
          .prepare(RequestKind.KEYS, i -> setup.put(RequestKind.readKey(i), RequestKind.VALUE));
      double quiet = quietP99(probe);
      for (String kind : kinds) {
        if (kind.equals(BACKGROUND)) {
          new BackgroundWork(setup, probe, quiet).measure();
        } else if (kind.equals(BESIDE_WRITERS)) {
          try (QuorateClient writers = target.open()) {
            new BesideWriters(writers, Duration.ofSeconds(seconds)).measure(setup);
          }
        } else {
          measure(
              RequestKind.valueOf(kind.toUpperCase(Locale.ROOT).replace('-', '_')), probe, quiet);
        }
      }
    }
    return 0;
  }

  private void measure(RequestKind kind, LightSamples probe, double quiet)
      throws InterruptedException {
    Duration run = Duration.ofSeconds(seconds);
    try (QuorateClient client =
        target.open(config -> config.withTimeouts(run.dividedBy(4), run.dividedBy(4)))) {
      Flood flood = new Flood(client, kind);
      flood.closedLoop(run.dividedBy(2));
      long warm = System.nanoTime();
      Flood.Rates capacity = flood.closedLoop(run);
      LightSamples.Summary light = probe.between(warm, System.nanoTime());
      flood.drain();

      new Row(kind.label(), 0, capacity, light, quiet, Double.NaN).print();
      for (int factor : factors) {
        long began = System.nanoTime();
        Flood.Rates rates = flood.openLoop(run, factor * capacity.succeeded());
        long ended = System.nanoTime();
        flood.drain();
        long observed = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        double recovery = probe.secondsUntilNormal(ended, observed, NORMAL * quiet);
        new Row(kind.label(), factor, rates, probe.between(began, ended), quiet, recovery).print();
      }
    }
  }

  /** Measures before any load: the compactions that follow one would raise the baseline. */
  private static double quietP99(LightSamples probe) throws InterruptedException {
    long began = System.nanoTime() + QUIET_WARM_UP.toNanos();
    return probe.between(began, began + QUIET_TIME.toNanos()).p99Millis();
  }
}
