package io.quorate.lab.failover;

import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate bench failover}: the measurement of {@code bench/failover}, which prepares the
 * machine and injects the faults.
 */
@Command(
    name = "failover",
    hidden = true,
    description = "Measures Quorate and etcd under the same faults. Started by bench/failover.",
    mixinStandardHelpOptions = true)
public final class FailoverCommand implements Callable<Integer> {
  @Option(
      names = "--faults",
      required = true,
      paramLabel = "FILE",
      description = "Program that starts the failing server, and injects its faults.")
  private String faults = "";

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory for the data and logs of the servers.")
  private Path directory = Path.of("");

  @Option(
      names = "--launcher",
      required = true,
      paramLabel = "FILE",
      description = "bin/quorate of the servers.")
  private String launcher = "";

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "etcd's server. Without it, only Quorate runs.")
  private String etcd = "";

  @Option(
      names = "--base-port",
      required = true,
      paramLabel = "PORT",
      description = "First of the ports on loopback.")
  private int basePort;

  @Option(
      names = "--warmup",
      required = true,
      paramLabel = "N",
      description = "Seconds of load on new clusters.")
  private int warmup;

  @Option(
      names = "--settle",
      required = true,
      paramLabel = "N",
      description = "Seconds between the placing of the leaders and a fault.")
  private int settle;

  @Option(
      names = "--seconds",
      required = true,
      paramLabel = "N",
      description = "Length of each fault.")
  private int seconds;

  @Parameters(
      paramLabel = "CELL",
      arity = "1..*",
      description =
          "FAULT:VICTIM:REGIONS:BYTES. Neighbours with the same data share their clusters.")
  private List<String> texts = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    List<Cell> cells = texts.stream().map(Cell::parse).toList();
    System.out.println(Figures.HEADER);
    int first = 0;
    for (int next = 1; next <= cells.size(); next++) {
      if (next == cells.size() || !cells.get(next).hasDataOf(cells.get(first))) {
        measure(cells.subList(first, next), directory.resolve(Integer.toString(first)));
        first = next;
      }
    }
    return 0;
  }

  private void measure(List<Cell> cells, Path own) throws IOException, InterruptedException {
    Cell data = cells.get(0);
    List<String> server = new ArrayList<>(
        List.of(launcher, "server", "run", "--memory=2GiB", "--enable-merge=false"));
    if (data.regions() > 1) {
      server.add("--split-keys=" + String.join(",", LightLoad.splitKeys(data.regions())));
    }
    List<FailingCluster> clusters = new ArrayList<>();
    try {
      if (!etcd.isEmpty()) {
        clusters.add(new FailingCluster(
            own.resolve("etcd"),
            basePort + 10,
            List.of(etcd, "--quota-backend-bytes=" + (8L << 30)),
            faults,
            /* quorate= */ false));
      }
      clusters.add(new FailingCluster(
          own.resolve("quorate"), basePort, server, faults, /* quorate= */ true));
      for (FailingCluster cluster : clusters) {
        cluster.start();
      }
      clusters.forEach(cluster -> cluster.startLoad(data));
      Waits.pause(Duration.ofSeconds(warmup));
      for (Cell cell : cells) {
        measure(cell, clusters);
      }
      for (FailingCluster cluster : clusters) {
        cluster.stopLoad();
      }
    } finally {
      clusters.forEach(FailingCluster::close);
    }
  }

  /** Both systems have the fault at the same time, so the machine's noise meets both. */
  private void measure(Cell cell, List<FailingCluster> clusters)
      throws IOException, InterruptedException {
    clusters.forEach(cluster -> cluster.place(cell.victim()));
    Waits.pause(Duration.ofSeconds(settle));
    List<Process> injectors = new ArrayList<>();
    long from = System.nanoTime();
    for (FailingCluster cluster : clusters) {
      injectors.add(cluster.begin(cell.fault()));
    }
    // The fault must find the leaders where they were placed.
    Waits.pause(Duration.ofSeconds(1));
    clusters.forEach(FailingCluster::resumeBalancing);
    Waits.pause(Duration.ofSeconds(seconds).minusNanos(System.nanoTime() - from));
    long to = System.nanoTime();
    clusters.forEach(cluster -> cluster.rows(cell, from, to).forEach(System.out::println));
    for (int i = 0; i < clusters.size(); i++) {
      clusters.get(i).recover(cell.fault(), injectors.get(i));
    }
  }
}
