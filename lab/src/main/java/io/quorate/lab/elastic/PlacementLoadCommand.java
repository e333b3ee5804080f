package io.quorate.lab.elastic;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.setup.Measurement;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.concurrent.TaskScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench placement}: measures what a placement driver can serve. */
@Command(
    name = "placement",
    description = {
      "Joins simulated stores to a new cluster, and measures their heartbeats, requests for revisions and lookups of routes.",
      "The placement drivers must wait for as many stores (--bootstrap-stores). The cluster is unusable afterwards."
    },
    mixinStandardHelpOptions = true)
public final class PlacementLoadCommand implements Callable<Integer> {
  private static final int REVISIONS_PER_REQUEST = 64;
  private static final int LOOKUP_CLIENTS = 64;

  @Option(names = "--pd", required = true, split = ",", description = "Placement driver addresses.")
  List<String> drivers = List.of();

  @Option(
      names = "--stores",
      defaultValue = "100",
      description = "Number of simulated stores (default ${DEFAULT-VALUE}).")
  int count;

  @Option(names = "--idle", description = "Send only heartbeats.")
  boolean onlyHeartbeats;

  @Mixin
  private Measurement measurement = new Measurement();

  @Override
  public Integer call() throws InterruptedException, ExecutionException {
    List<Endpoint> endpoints = drivers.stream().map(Endpoint::parse).toList();
    List<SimulatedStore> stores = new CopyOnWriteArrayList<>();
    TaskScheduler heartbeats = new TaskScheduler("simulated-stores");
    try (ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "simulated")) {
      try (PlacementClient first =
          PlacementClient.connect(PlacementClientConfig.defaults(endpoints, 1), channels)) {
        if (!first.listStores().join().isEmpty()) {
          throw new IllegalArgumentException("the cluster has stores: start a new one without any");
        }
      }
      heartbeats
          .task("simulated heartbeats", () -> stores.forEach(SimulatedStore::sendHeartbeat))
          .every(() -> Duration.ofNanos(Math.floorMod(-System.nanoTime(), 1_000_000_000L)));
      for (int number = 1; number <= count; number++) {
        stores.add(new SimulatedStore(endpoints, channels, number));
      }
      // Retried until PD has created the regions.
      List<Located> regions = stores.get(0).placement().listRegions().join();
      CompletableFuture.runAsync(() -> stores.forEach(store -> store.lead(regions)), heartbeats)
          .get();
      long errors = 0;
      if (onlyHeartbeats) {
        Thread.sleep(measurement.warmUp().toMillis());
      } else {
        errors = measureRequests(stores, regions);
      }
      measureIdle(regions.size());
      return errors == 0 ? 0 : 1;
    } finally {
      heartbeats.interrupt(Duration.ZERO);
    }
  }

  /** Returns the number of failed requests. */
  private long measureRequests(List<SimulatedStore> stores, List<Located> regions)
      throws InterruptedException {
    // A store has one request for revisions in flight, which serves all its regions.
    Queue<SimulatedStore> idle = new ConcurrentLinkedQueue<>(stores);
    LoadResult revisions = run("revisions", count, random -> {
      SimulatedStore store = idle.remove();
      return store
          .placement()
          .oracle()
          .next(REVISIONS_PER_REQUEST)
          .whenComplete((block, failure) -> idle.add(store));
    });
    LoadResult lookups = run(
        "lookup",
        LOOKUP_CLIENTS,
        random -> stores
            .get(random.nextInt(count))
            .placement()
            .lookup(regions.get(random.nextInt(regions.size())).region().range().start()));
    return revisions.errors() + lookups.errors();
  }

  private void measureIdle(int regions) throws InterruptedException {
    ProcessCost before = ProcessCost.of(measurement.pids());
    Thread.sleep(measurement.time().toMillis());
    System.out.printf(
        Locale.ROOT,
        "heartbeats and scheduling of %d stores with %d regions: %.1f %% of a core%n",
        count,
        regions,
        100.0
            * ProcessCost.of(measurement.pids()).since(before).cpuMillis()
            / measurement.time().toMillis());
  }

  private LoadResult run(String name, int clients, LoadGenerator.Request request)
      throws InterruptedException {
    LoadResult result = new LoadGenerator(clients)
        .startClients(request)
        .measureAndStop("pd", name, measurement.warmUp(), measurement.time(), measurement.pids());
    System.out.println(measurement.json() ? result.toJson() : result);
    return result;
  }
}
