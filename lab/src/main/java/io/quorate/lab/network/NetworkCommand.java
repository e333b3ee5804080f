package io.quorate.lab.network;

import io.quorate.client.QuorateClient;
import io.quorate.lab.network.RoundTrips.Operation;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.soak.network.Link;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate bench network}: the measurements of {@code bench/network}. */
@Command(
    name = "network",
    hidden = true,
    sortOptions = false,
    description =
        "Starts three servers that are far apart, and counts the round trips of each operation. Run it with bench/network.",
    mixinStandardHelpOptions = true)
public final class NetworkCommand implements Callable<Integer> {
  private static final int WARM_UP_SAMPLES = 30;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(names = "--launcher", required = true, description = "The program quorate to measure.")
  private String launcher = "";

  @Option(
      names = "--dir",
      required = true,
      description = "Empty directory for the data and the logs.")
  private Path directory = Path.of("");

  @Option(names = "--base-port", required = true, description = "The first of six free ports.")
  private int basePort;

  @Option(
      names = "--rtt",
      required = true,
      description = "Milliseconds of a round trip between two servers.")
  private int roundTripMillis;

  @Option(names = "--loss", required = true, description = "Share of lost packets.")
  private double loss;

  @Option(names = "--samples", required = true, description = "Requests for each figure.")
  private int samples;

  @Option(
      names = "--hold-seconds",
      required = true,
      description = "Above 0: counts elections and lost leases for this time instead.")
  private int holdSeconds;

  @Override
  public Integer call() throws IOException {
    if (roundTripMillis < 1 || samples < 1) {
      throw new ParameterException(spec.commandLine(), "--rtt and --samples must be 1 or more");
    }
    PrintWriter out = spec.commandLine().getOut();
    if (holdSeconds > 0) {
      Endurance.Result result = withQuorate(this::hold);
      out.printf(
          Locale.ROOT,
          "%d requests, %d failed; %d leases lost; %d elections%n",
          result.requests(),
          result.failed(),
          result.lostLeases(),
          result.elections());
      return result.lostLeases() == 0 && result.elections() == 0 ? 0 : 1;
    }
    List<Map<Operation, Long>> etcd = ofEtcd();
    List<Map<Operation, Long>> quorate = withQuorate(this::ofQuorate);
    out.printf("| operation | etcd | Quorate |%n|---|---|---|%n");
    for (Operation operation : Operation.values()) {
      out.printf(
          "| %s | %s | %s |%n", operation.title(), cell(etcd, operation), cell(quorate, operation));
    }
    return 0;
  }

  /** Returns the figure at the server that leads, which is measured first, and the worst one. */
  private static String cell(List<Map<Operation, Long>> places, Operation operation) {
    List<Long> figures =
        places.stream().map(place -> place.getOrDefault(operation, -1L)).toList();
    return figures.get(0) + ", "
        + figures.stream().mapToLong(Long::longValue).max().orElseThrow();
  }

  private List<Map<Operation, Long>> ofEtcd() throws IOException {
    try (DistantServers servers =
        new DistantServers(Files.createDirectory(directory.resolve("etcd")), basePort)) {
      servers.startEtcd("etcd");
      servers.setLinks(link());
      int leader = IntStream.range(0, DistantServers.COUNT)
          .filter(server -> leads(servers.at(server).status().join()))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("etcd has no leader"));
      return List.of(measure(servers, leader), measure(servers, leader + 1));
    }
  }

  private static boolean leads(StatusResponse status) {
    return status.getLeader() == status.getHeader().getMemberId();
  }

  private <T> T withQuorate(BiFunction<DistantServers, Leaders, T> work) throws IOException {
    try (DistantServers servers =
        new DistantServers(Files.createDirectory(directory.resolve("quorate")), basePort)) {
      String splitKeys =
          String.join(",", RoundTrips.PREFIXES.subList(1, RoundTrips.PREFIXES.size()));
      servers.startQuorate(
          launcher,
          List.of("--memory=512MiB", "--enable-merge=false", "--split-keys=" + splitKeys));
      for (int server = 0; server < DistantServers.COUNT; server++) {
        new RoundTrips(servers.at(server), Duration.ofMillis(1), WARM_UP_SAMPLES).measure();
      }
      servers.setLinks(link());
      try (QuorateClient client = QuorateClient.connect(servers.address(0))) {
        return work.apply(servers, new Leaders(servers, client));
      }
    }
  }

  /** Measures every relation of the client, PD's leader and the leader of the regions. */
  private List<Map<Operation, Long>> ofQuorate(DistantServers servers, Leaders leaders) {
    int pd = leaders.ofPlacement();
    List<Map<Operation, Long>> places = new ArrayList<>();
    leaders.place(region -> pd);
    places.add(measure(servers, pd));
    places.add(measure(servers, pd + 1));
    leaders.place(region -> (pd + 1) % DistantServers.COUNT);
    IntStream.range(0, DistantServers.COUNT)
        .forEach(server -> places.add(measure(servers, server)));
    if (leaders.ofPlacement() != pd) {
      throw new IllegalStateException("PD's leader has changed during the measurement: repeat it");
    }
    return places;
  }

  private Endurance.Result hold(DistantServers servers, Leaders leaders) {
    leaders.place(region -> region % DistantServers.COUNT);
    return new Endurance().run(servers, leaders, Duration.ofSeconds(holdSeconds));
  }

  private Map<Operation, Long> measure(DistantServers servers, int server) {
    return new RoundTrips(
            servers.at(server % DistantServers.COUNT), Duration.ofMillis(roundTripMillis), samples)
        .measure();
  }

  private Link link() {
    return Link.of(Duration.ofMillis(roundTripMillis), loss);
  }
}
