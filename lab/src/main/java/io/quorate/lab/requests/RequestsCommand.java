package io.quorate.lab.requests;

import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.load.DataSet;
import io.quorate.bench.load.KeyRequests;
import io.quorate.bench.ycsb.AsyncStore;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.bench.ycsb.YcsbBinding;
import io.quorate.cli.option.ConnectionOptions;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.SplitKeys;
import io.quorate.lab.requests.Row.Client;
import io.quorate.model.Bytes;
import io.quorate.soak.time.Waits;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate bench requests}: the table of {@code bench/features}. */
@Command(
    name = "requests",
    hidden = true,
    sortOptions = false,
    description = {
      "Measures each kind of request on Quorate, etcd and RheaKV in turns, and splits Quorate's keys in between. Run it with bench/features.",
      "Exits with 1 if a request has failed."
    },
    mixinStandardHelpOptions = true)
public final class RequestsCommand implements Callable<Integer> {
  private static final Duration BEFORE_WINDOW = Duration.ofSeconds(1);
  private static final Duration QUIET = Duration.ofSeconds(5);
  private static final Duration BALANCE_TIMEOUT = Duration.ofMinutes(3);
  private static final int USUAL_IN_FLIGHT = 64;

  @Mixin
  private ConnectionOptions cluster = new ConnectionOptions();

  @Option(names = "--etcd", required = true, split = ",", description = "Its client addresses.")
  private List<String> etcd = List.of();

  @Option(names = "--rheakv", description = "Its peers. Default: none.")
  private @Nullable String rheakv;

  @Option(names = "--rheakv-path", description = "Class path of its client.")
  private String rheakvPath = "";

  @Option(names = "--kinds", split = ",", description = "Kinds of requests. Default: all.")
  private List<String> kinds = List.of();

  @Option(
      names = "--regions",
      required = true,
      split = ",",
      description = "Ascending numbers of regions.")
  private List<Integer> regions = List.of();

  @Option(names = "--clients", required = true, split = ",", description = "Requests in flight.")
  private List<Integer> inFlight = List.of();

  @Option(
      names = "--jit",
      required = true,
      description = "Seconds of each kind by each JVM's client before the first window.")
  private int jit;

  @Option(names = "--seconds", required = true, description = "Length of a window.")
  private int seconds;

  @Mixin
  private DataSet data = new DataSet();

  private final Map<Client, Requests> clients = new EnumMap<>(Client.class);
  private final Set<Bytes> borders = new LinkedHashSet<>();
  private long errors;

  @Override
  public Integer call() throws Exception {
    List<RequestKind> chosen = RequestKind.named(kinds);
    PrintStream out = System.out;
    // RheaKV's libraries print to standard output, which is reserved for the table.
    System.setOut(System.err);
    try (QuorateClient sdk = cluster.open();
        EtcdStore gateway = new EtcdStore(List.of(cluster.pd().split(",", -1)), cluster.timeout());
        EtcdStore peer = new EtcdStore(etcd, cluster.timeout());
        AsyncStore rhea = connectRheakv()) {
      RandomKeys keys = new RandomKeys(data);
      fill(new AsyncStore.Sdk(sdk));
      fill(peer);
      clients.put(Client.ETCD, new EtcdRequests(peer, keys));
      clients.put(Client.ETCD_API, new EtcdRequests(gateway, keys));
      clients.put(Client.SDK, new SdkRequests(sdk, keys));
      if (rhea != null) {
        fill(rhea);
        clients.put(Client.RHEAKV, Requests.basic(rhea, keys));
      }
      out.println(Row.HEADER);
      List<Row> rows = new ArrayList<>();
      for (int wanted : regions) {
        split(sdk, wanted);
        // Requests over several regions run further code, which a second warm-up compiles.
        if (regions.indexOf(wanted) < 2 && jit > 0) {
          warmUp(chosen);
        }
        for (RequestKind kind : chosen) {
          for (int count : inFlight) {
            rows.add(measure(sdk.placement().listRegions().join().size(), kind, count));
            out.println(rows.getLast().markdown());
          }
        }
      }
      summarize(rows, out);
    } finally {
      System.setOut(out);
    }
    return errors == 0 ? 0 : 1;
  }

  private @Nullable AsyncStore connectRheakv() throws Exception {
    return rheakv == null
        ? null
        : AsyncStore.of(new YcsbBinding(
            "io.quorate.peers.RheaYcsb", rheakvPath, Map.of("rheakv.peers", rheakv)));
  }

  private void fill(AsyncStore store) throws InterruptedException {
    LoadGenerator load = new LoadGenerator(USUAL_IN_FLIGHT);
    errors += new KeyRequests(store, data, /* zipfian= */ false).createAll(load);
    load.requireNoFailure();
  }

  private void split(QuorateClient client, int wanted) {
    List<Bytes> further = SplitKeys.evenly(wanted, "user").stream()
        .filter(key -> !borders.contains(key))
        .limit(Math.max(0, wanted - 1 - borders.size()))
        .toList();
    if (!further.isEmpty()) {
      borders.addAll(further);
      client.placement().admin().split(further, /* scatter= */ false).join();
      awaitBalance(client, borders.size() + 1);
    }
  }

  private static void awaitBalance(QuorateClient client, int regionCount) {
    BooleanSupplier changes = () -> client.placement().listRegions().join().size() < regionCount
        || !client.placement().admin().listOperators(0).join().isEmpty();
    // PD plans the transfers of leaders in rounds, with pauses between them.
    if (!Waits.untilConfirmed(() -> !Waits.untilConfirmed(changes, QUIET), BALANCE_TIMEOUT)) {
      throw new IllegalStateException("PD has not split and balanced " + regionCount + " regions");
    }
  }

  private void warmUp(List<RequestKind> chosen) throws InterruptedException {
    for (RequestKind kind : chosen) {
      for (Client client : clients.keySet()) {
        if (client != Client.ETCD) {
          var _ = window(client, kind, USUAL_IN_FLIGHT, Duration.ofSeconds(jit));
        }
      }
    }
  }

  private Row measure(int regionCount, RequestKind kind, int count) throws InterruptedException {
    Map<Client, Double> rates = new EnumMap<>(Client.class);
    for (Client client : clients.keySet()) {
      window(client, kind, count, Duration.ofSeconds(seconds))
          .ifPresent(result -> rates.put(client, result.operations() / result.seconds()));
    }
    return new Row(regionCount, kind, count, rates);
  }

  private Optional<LoadResult> window(Client client, RequestKind kind, int count, Duration length)
      throws InterruptedException {
    Optional<LoadGenerator.Request> request =
        Optional.ofNullable(clients.get(client)).flatMap(requests -> requests.of(kind));
    if (request.isEmpty()) {
      return Optional.empty();
    }
    LoadGenerator load = new LoadGenerator(count).startClients(request.get());
    LoadResult result =
        load.measureAndStop(client.name(), kind.label(), BEFORE_WINDOW, length, List.of());
    if (load.errors() > 0) {
      errors += load.errors();
      System.err.println(load.errors() + " requests failed: " + kind.label() + " by " + client);
    }
    return Optional.of(result);
  }

  private static void summarize(List<Row> rows, PrintStream out) {
    List<Row> ordered = rows.stream()
        .filter(row -> row.ratio(Client.ETCD_API, Client.ETCD).isPresent())
        .sorted(Comparator.comparingDouble(
            row -> row.ratio(Client.ETCD_API, Client.ETCD).orElseThrow()))
        .toList();
    if (!ordered.isEmpty()) {
      out.println("\nBy etcd's API, the worst ratio is " + ordered.getFirst().summary()
          + ", and the best is " + ordered.getLast().summary() + ".");
    }
  }
}
