package io.quorate.bench.namespace;

import com.google.protobuf.ByteString;
import io.quorate.bench.load.ProcessCost;
import io.quorate.bench.setup.BenchTarget;
import io.quorate.client.DeleteOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate bench namespaces …}: the clients of {@code bench/namespaces}. Blocks the main thread. */
@Command(
    name = "namespaces",
    description = "Measures namespaces on a cluster for this purpose, on this machine.",
    mixinStandardHelpOptions = true)
public final class NamespacesCommand implements Callable<Integer> {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final ByteString SMALL = ByteString.copyFrom(new byte[256]);
  private static final int WATCHES = 50;
  private static final int LIMITED_RATE = 200;

  @Mixin
  private BenchTarget target = new BenchTarget();

  @Option(
      names = "--count",
      defaultValue = "100",
      description = "Number of namespaces (default ${DEFAULT-VALUE}).")
  int count;

  @Option(
      names = "--first-port",
      defaultValue = "0",
      description = "Port of the first namespace; the others follow. 0: none.")
  int firstPort;

  @Option(
      names = "--pids",
      split = ",",
      description = "The servers, whose processor time and memory are measured.")
  List<Long> pids = List.of();

  @Option(
      names = "--seconds",
      defaultValue = "30",
      description = "Length of a measurement, and of its warm-up (default ${DEFAULT-VALUE}).")
  int seconds;

  @Parameters(
      paramLabel = "STEP",
      description = "create, failover (kills the first of --pids), busy, quota or neighbour.")
  String step = "";

  @Override
  public Integer call() {
    switch (step) {
      case "create" -> create();
      case "failover" -> failover();
      case "busy" -> busy();
      case "quota" -> quota();
      case "neighbour" -> {
        return neighbour();
      }
      default -> throw new IllegalArgumentException("there is no step '" + step + "': see --help");
    }
    return 0;
  }

  private static String name(int number) {
    return "n" + number;
  }

  private static long millisSince(long nanoTime) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanoTime);
  }

  /** Creates the namespaces, four at a time, and measures the time to the first put of each. */
  private void create() {
    ExecutorService threads = Executors.newFixedThreadPool(4, DaemonThreads.named("create"));
    try (QuorateClient operator = target.open()) {
      List<CompletableFuture<Long>> creations = IntStream.range(0, count)
          .mapToObj(i -> CompletableFuture.supplyAsync(() -> createAndPut(operator, i), threads))
          .toList();
      List<Long> millis =
          creations.stream().map(CompletableFuture::join).sorted().toList();
      System.out.printf(
          "%d namespaces, from creation to the first put: median %d ms, longest %d ms%n",
          count, millis.get(count / 2), millis.get(count - 1));
    } finally {
      threads.shutdownNow();
    }
  }

  private long createAndPut(QuorateClient operator, int number) {
    long began = System.nanoTime();
    operator
        .namespaces()
        .create(
            name(number),
            NamespaceSettings.newBuilder()
                .setPort(firstPort == 0 ? 0 : firstPort + number)
                .build())
        .join();
    try (QuorateClient client = operator.namespace(name(number))) {
      client.put(KEY, KEY).join();
      return millisSince(began);
    }
  }

  /** Kills the first process of --pids, and measures the time until every namespace has accepted a put. */
  private void failover() {
    try (QuorateClient operator = target.open()) {
      List<QuorateClient> clients =
          IntStream.range(0, count).mapToObj(i -> operator.namespace(name(i))).toList();
      clients.forEach(client -> client.put(KEY, KEY).join());
      long quiet = putInAll(clients);
      ProcessHandle.of(pids.get(0)).orElseThrow().destroyForcibly();
      System.out.printf(
          "a put in each of %d namespaces: %d ms, after kill -9 %d ms%n",
          count, quiet, putInAll(clients));
    }
  }

  private static long putInAll(List<QuorateClient> clients) {
    long began = System.nanoTime();
    CompletableFuture.allOf(clients.stream()
            .map(client -> client.put(KEY, KEY))
            .toArray(CompletableFuture<?>[]::new))
        .join();
    return millisSince(began);
  }

  /** Keeps 50 watches and two puts a second on each port, by etcd's API. */
  private void busy() {
    List<String> keys = IntStream.range(0, WATCHES).mapToObj(i -> "key/" + i).toList();
    List<EtcdTenant> tenants =
        IntStream.range(0, count).mapToObj(i -> new EtcdTenant(firstPort + i)).toList();
    try (Clients writers = new Clients()) {
      tenants.forEach(tenant -> tenant.watch(keys));
      tenants.forEach(tenant -> writers.add(
          1, Duration.ofMillis(500), turn -> tenant.put(keys.get(turn % WATCHES), SMALL)));
      var unusedWarmUp = writers.after(seconds);
      ProcessCost before = ProcessCost.of(pids);
      long events = tenants.stream().mapToLong(EtcdTenant::events).sum();
      Clients.Window puts = writers.after(seconds);
      ProcessCost cost = ProcessCost.of(pids).since(before);
      System.out.printf(
          Locale.ROOT,
          "%d processes: %.2f cores, %d MiB resident; puts: %s; %d events%n",
          pids.size(),
          cost.cpuMillis() / 1e3 / seconds,
          cost.residentBytes() >> 20,
          puts,
          tenants.stream().mapToLong(EtcdTenant::events).sum() - events);
    } finally {
      tenants.forEach(EtcdTenant::close);
    }
  }

  /** Fills a quota of 64 MiB at 1 MiB/s in the first namespace, and empties it. */
  private void quota() {
    try (QuorateClient operator = target.open()) {
      operator
          .namespaces()
          .set(name(0), NamespaceSettings.newBuilder().setQuotaBytes(64 << 20).build())
          .join();
      QuorateClient client = operator.namespace(name(0));
      long written = 0;
      for (long due = System.nanoTime();
          written < 128 << 20 && accepts(client, written);
          written += 128 << 10) {
        // Only the speed near the quota matters.
        due = written < 52 << 20 ? System.nanoTime() : due + 125_000_000;
        Clients.sleepUntil(due);
      }
      client.deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT).join();
      long deleted = System.nanoTime();
      while (!accepts(client, 0)) {
        if (millisSince(deleted) > 60_000) {
          throw new IllegalStateException("writes are still refused a minute after the deletion");
        }
        Clients.sleepUntil(System.nanoTime() + 50_000_000);
      }
      System.out.printf(
          "quota of 64 MiB: writes stopped at %d MiB, and worked %d ms after the deletion%n",
          written >> 20, millisSince(deleted));
      operator
          .namespaces()
          .set(name(0), NamespaceSettings.newBuilder().setQuotaBytes(0).build())
          .join();
    }
  }

  private static boolean accepts(QuorateClient client, long number) {
    try {
      client.blocking().put(Bytes.utf8("fill/" + number), Bytes.wrap(new byte[128 << 10]));
      return true;
    } catch (RefusedException e) {
      if (e.code() != RefusalCode.NO_SPACE) {
        throw e;
      }
      return false;
    }
  }

  /** Floods the first namespace in several ways beside a light client of the second. The first needs a user web with the password secret. */
  private int neighbour() {
    ByteString large = ByteString.copyFrom(new byte[1_000_000]);
    AuthenticateRequest login = AuthenticateRequest.newBuilder()
        .setName(name(0) + "/web")
        .setPassword("secret")
        .build();
    try (QuorateClient operator = target.open();
        Session session = operator.namespace(name(1)).blocking().leases().session(5);
        EtcdTenant noisy = new EtcdTenant(firstPort);
        EtcdTenant neighbour = new EtcdTenant(firstPort + 1);
        Clients light = new Clients()) {
      IntStream.range(0, 100).forEach(i -> noisy.put("large/" + i, large));
      light
          .add(2, Duration.ofMillis(40), turn -> neighbour.put("k", SMALL))
          .add(2, Duration.ofMillis(40), turn -> neighbour.readAll());
      var unusedWarmUp = light.after(seconds);
      System.out.println("quiet: " + light.after(seconds));
      long failed = flood("ranges of 100 MB", 2, turn -> noisy.readAll(), light)
          + flood("logins", 32, turn -> noisy.call(AuthGrpc.getAuthenticateMethod(), login), light)
          + flood("puts of 1 MB", 64, turn -> noisy.put("large/" + turn % 100, large), light)
          + flood("expiring leases", 64, turn -> noisy.grant(2), light);
      operator
          .namespaces()
          .set(name(0), NamespaceSettings.newBuilder().setRate(LIMITED_RATE).build())
          .join();
      failed += flood("puts with --rate " + LIMITED_RATE, 64, turn -> noisy.put("k", SMALL), light);
      // Throws if the lease has ended.
      var unused = operator.namespace(name(1)).blocking().leases().keepAliveOnce(session.id());
      return failed == 0 ? 0 : 1;
    }
  }

  /** Returns the number of the light client's failed requests. */
  private long flood(String what, int threads, IntConsumer request, Clients light) {
    try (Clients flood = new Clients().add(threads, Duration.ZERO, request)) {
      var unusedBurst = flood.after(1);
      Clients.Window beside = light.after(seconds);
      System.out.println("beside " + what + ": " + beside + "; the flood: " + flood.after(0));
      return beside.failed();
    }
  }
}
