package io.quorate.embedded.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.ClientConfig;
import io.quorate.client.ForwardingClient;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.OperationKind;
import io.quorate.client.QuorateClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.placement.AdminClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.cost.Workload.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Checks that the {@link Cost} of each operation and recipe follows its result, and not the
 * {@link Growth} around it. {@code -Dcost.report=true} prints all costs, including those of the
 * listed exceptions.
 */
@Isolated("counts the allocations of all new threads")
class CostIT {
  private static final boolean REPORT = Boolean.getBoolean("cost.report");
  private static final int BASELINE_ROUNDS = 5;
  private static final Duration SETTLING_TIME = Duration.ofMinutes(1);
  private static final List<Workload> WORKLOADS =
      Stream.concat(OperationWorkloads.all(), RecipeWorkloads.all()).toList();

  private final Set<OperationKind> executed = ConcurrentHashMap.newKeySet();
  private final Map<String, Cost> baselines = new HashMap<>();
  private final List<String> findings = new ArrayList<>();

  @Test
  void costsGrowOnlyWithResults(@TempDir Path directory) throws Exception {
    try (CostMeter meter = new CostMeter();
        EmbeddedCluster cluster =
            EmbeddedCluster.builder().stores(1).storeMeters(meter::storeMeters).start();
        QuorateClient client = QuorateClient.open(ClientConfig.builder(cluster.pdAddresses())
            .requestTimeout(Duration.ofMinutes(2))
            .build())) {
      AdminClient admin = client.placement().admin();
      admin
          .listSchedulers()
          .join()
          .getSchedulersList()
          .forEach(scheduler ->
              admin.pauseScheduler(scheduler.getName(), Duration.ZERO).join());
      ManagedChannel etcd =
          NettyChannelBuilder.forTarget(cluster.storeAddress(1)).usePlaintext().build();
      try {
        for (Growth growth : Growth.values()) {
          Dataset data = new Dataset(growth, recording(client), etcd, directory);
          data.create();
          for (Workload workload : WORKLOADS) {
            if (growth == Growth.NONE) {
              baselines.put(workload.name(), baseline(workload.setup().on(data), meter));
            } else {
              check(workload, data, meter);
            }
            data.closeResources();
          }
        }
      } finally {
        etcd.shutdownNow();
      }
    }
    assertThat(findings)
        .as("mend these, or list them as exceptions with their reasons")
        .isEmpty();
    assertThat(executed).containsExactlyInAnyOrder(OperationKind.values());
  }

  @Test
  void everyRecipeHasAWorkload() throws IOException {
    List<String> covered = new ArrayList<>(List.of("Held", "LostException"));
    WORKLOADS.forEach(workload -> covered.addAll(List.of(workload.name().split(" "))));
    try (Stream<Path> files =
        Files.list(Path.of("../client-sdk/src/main/java/io/quorate/client/recipe"))) {
      for (Path file : files.toList()) {
        if (Files.readString(file).contains("\npublic final class ")) {
          assertThat(covered).contains(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
  }

  private static Cost baseline(Action action, CostMeter meter) throws Exception {
    List<Cost> rounds = new ArrayList<>();
    while (rounds.size() < BASELINE_ROUNDS) {
      rounds.add(meter.measure(action, 1));
    }
    return Cost.median(rounds);
  }

  /** Background work and cold caches only add to a cost, so the least of several rounds counts. */
  private void check(Workload workload, Dataset data, CostMeter meter) throws Exception {
    boolean excepted = workload.exceptions().containsKey(data.growth);
    boolean control = workload.name().equals(OperationWorkloads.SORT);
    if (excepted && !control && !REPORT) {
      return;
    }
    Action action = workload.setup().on(data);
    int callers = data.growth.factorOf(Growth.CALLERS);
    Cost cost = meter.measure(action, callers);
    Cost baseline = Objects.requireNonNull(baselines.get(workload.name()));
    long deadline = System.nanoTime() + SETTLING_TIME.toNanos();
    int rounds = 1;
    while (!excepted && cost.exceeds(baseline) && System.nanoTime() - deadline < 0) {
      rounds++;
      cost = cost.min(meter.measure(action, callers));
    }
    String line = String.format(
        Locale.ROOT,
        "%s with more %s: %s, baseline %s, rounds %d",
        workload.name(),
        data.growth,
        cost,
        baseline,
        rounds);
    if (REPORT) {
      System.out.println(line + " " + workload.exceptions().getOrDefault(data.growth, ""));
    }
    if (excepted && control) {
      assertMeterSeesGrowth(data.growth, cost, baseline);
    } else if (!excepted && cost.exceeds(baseline)) {
      findings.add(line);
    }
  }

  private static void assertMeterSeesGrowth(Growth growth, Cost sort, Cost baseline) {
    Cost single = switch (growth) {
      case REGIONS -> new Cost(sort.requests(), 0, 0);
      case DELETED_KEYS -> new Cost(0, sort.records(), 0);
      default -> new Cost(0, 0, sort.bytes());
    };
    assertThat(single.exceeds(baseline))
        .as("%s of a sort exceeds %s", single, baseline)
        .isTrue();
  }

  private KvClient recording(KvClient client) {
    return new ForwardingClient(client) {
      @Override
      public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
        executed.add(operation.kind());
        return super.execute(operation, options);
      }
    };
  }
}
