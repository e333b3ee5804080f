package io.quorate.lab.namespace;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.quorate.bench.generator.LoadGenerator;
import io.quorate.bench.generator.LoadResult;
import io.quorate.bench.generator.ProcessCost;
import io.quorate.bench.generator.Schedule;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.cli.option.ConnectionOptions;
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
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchGrpc;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code quorate bench namespaces …}: the clients of {@code bench/namespaces}. Blocks the main
 * thread.
 */
@Command(
    name = "namespaces",
    description = "Measures namespaces on a cluster for this purpose, on this machine.",
    mixinStandardHelpOptions = true)
public final class NamespacesCommand implements Callable<Integer> {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final byte[] SMALL = new byte[256];
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int WATCHES = 50;
  private static final int LIMITED_RATE = 200;

  @Mixin
  private ConnectionOptions target = new ConnectionOptions();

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

  private final Executor threads = Executors.newCachedThreadPool(DaemonThreads.named("client"));
  private final List<EtcdStore> connected = new ArrayList<>();

  @Override
  public Integer call() throws InterruptedException {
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
  private void create() throws InterruptedException {
    try (QuorateClient operator = target.open()) {
      LoadGenerator load = new LoadGenerator(4);
      load.prepare(count, blocking(number -> createAndPut(operator, number)));
      Histogram nanos = load.interval();
      System.out.printf(
          Locale.ROOT,
          "%d namespaces, from creation to the first put: median %d ms, longest %d ms%n",
          count,
          nanos.getValueAtPercentile(50) / 1_000_000,
          nanos.getMaxValue() / 1_000_000);
    }
  }

  private void createAndPut(QuorateClient operator, int number) {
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
    }
  }

  /**
   * Kills the first process of --pids, and measures the time until every namespace has accepted a
   * put.
   */
  private void failover() {
    try (QuorateClient operator = target.open()) {
      List<QuorateClient> clients =
          IntStream.range(0, count).mapToObj(i -> operator.namespace(name(i))).toList();
      clients.forEach(client -> client.put(KEY, KEY).join());
      long quiet = putInAll(clients);
      ProcessHandle.of(pids.get(0)).orElseThrow().destroyForcibly();
      System.out.printf(
          Locale.ROOT,
          "a put in each of %d namespaces: %d ms, after kill -9 %d ms%n",
          count,
          quiet,
          putInAll(clients));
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
  private void busy() throws InterruptedException {
    List<String> keys = IntStream.range(0, WATCHES).mapToObj(i -> "key/" + i).toList();
    List<EtcdStore> tenants = IntStream.range(0, count).mapToObj(this::connect).toList();
    LongAdder events = new LongAdder();
    try {
      tenants.forEach(tenant -> countEvents(tenant, keys, events));
      LoadGenerator writers = new LoadGenerator(count)
          .start(
              Schedule.atRate(2.0 * count),
              blocking(number ->
                  put(tenants.get(number % count), keys.get(number / count % WATCHES), SMALL)));
      TimeUnit.SECONDS.sleep(seconds);
      long before = events.sum();
      LoadResult puts = measure(writers);
      writers.stop();
      ProcessCost cost = puts.servers();
      System.out.printf(
          Locale.ROOT,
          "%d processes: %.2f cores, %d MiB resident; puts: %s; %d events%n",
          pids.size(),
          cost.cpuMillis() / 1e3 / seconds,
          cost.residentBytes() >> 20,
          describe(puts.latency(), puts.errors()),
          events.sum() - before);
    } finally {
      connected.forEach(EtcdStore::close);
    }
  }

  /** Connects to the port of a namespace, and waits until it is open. */
  private EtcdStore connect(int namespace) {
    EtcdStore client = new EtcdStore(List.of("127.0.0.1:" + (firstPort + namespace)), TIMEOUT);
    connected.add(client);
    Waits.retry(() -> client.status().join(), TIMEOUT);
    return client;
  }

  private static void put(EtcdStore client, String key, byte[] value) {
    client.put(Bytes.utf8(key).unsafeArray(), value).join();
  }

  /** Watches the keys on one stream, and counts their events. Blocks until the watches exist. */
  private static void countEvents(EtcdStore tenant, List<String> keys, LongAdder events) {
    CompletableFuture<Boolean> created = new CompletableFuture<>();
    StreamObserver<WatchRequest> stream = WatchGrpc.newStub(tenant.endpoints().channel(0))
        .watch(new StreamObserver<>() {
          private int missing = keys.size();

          @Override
          public void onNext(WatchResponse response) {
            events.add(response.getEventsCount());
            if (response.getCreated() && --missing == 0) {
              created.complete(true);
            }
          }

          @Override
          public void onError(Throwable failure) {
            created.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        });
    keys.forEach(key -> stream.onNext(WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build()));
    created.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Fills a quota of 64 MiB at 1 MiB/s in the first namespace, and empties it. */
  private void quota() throws InterruptedException {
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
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      }
      client.deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT).join();
      long deleted = System.nanoTime();
      while (!accepts(client, 0)) {
        if (millisSince(deleted) > 60_000) {
          throw new IllegalStateException("writes are still refused a minute after the deletion");
        }
        Thread.sleep(50);
      }
      System.out.printf(
          Locale.ROOT,
          "quota of 64 MiB: writes stopped at %d MiB, and worked %d ms after the deletion%n",
          written >> 20,
          millisSince(deleted));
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

  /**
   * Floods the first namespace in several ways beside a light client of the second. The first needs
   * a user web with the password secret.
   */
  private int neighbour() throws InterruptedException {
    byte[] large = new byte[1_000_000];
    AuthenticateRequest login = AuthenticateRequest.newBuilder()
        .setName(name(0) + "/web")
        .setPassword("secret")
        .build();
    try (QuorateClient operator = target.open();
        Session session = operator.namespace(name(1)).blocking().leases().session(5)) {
      EtcdStore noisy = connect(0);
      EtcdStore neighbour = connect(1);
      IntStream.range(0, 100).forEach(i -> put(noisy, "large/" + i, large));
      List<Runnable> requests = List.of(
          () -> put(neighbour, "k", SMALL),
          () -> neighbour.readAll(/* keysOnly= */ false).join());
      LoadGenerator light = new LoadGenerator(4)
          .start(
              Schedule.atRate(100), blocking(number -> requests.get(number % 2).run()));
      TimeUnit.SECONDS.sleep(seconds);
      LoadResult quiet = measure(light);
      System.out.println("quiet: " + describe(quiet.latency(), quiet.errors()));
      long quietErrors = light.errors();
      flood(
          "ranges of 100 MB", 2, number -> noisy.readAll(/* keysOnly= */ false).join(), light);
      flood(
          "logins",
          32,
          number ->
              noisy.endpoints().call(AuthGrpc.getAuthenticateMethod(), login).join(),
          light);
      flood("puts of 1 MB", 64, number -> put(noisy, "large/" + number % 100, large), light);
      flood("expiring leases", 64, number -> noisy.grant(2).join(), light);
      operator
          .namespaces()
          .set(name(0), NamespaceSettings.newBuilder().setRate(LIMITED_RATE).build())
          .join();
      flood("puts with --rate " + LIMITED_RATE, 64, number -> put(noisy, "k", SMALL), light);
      light.stop();
      // Throws if the lease has ended.
      operator.namespace(name(1)).blocking().leases().keepAliveOnce(session.id());
      long failed = light.errors() - quietErrors;
      if (failed > 0) {
        System.err.println(
            failed + " requests of the light client failed during and between the floods");
      }
      return failed == 0 ? 0 : 1;
    } finally {
      connected.forEach(EtcdStore::close);
    }
  }

  /** The light client's figures include the flood's first second, and those of the flood do not. */
  private void flood(String what, int inFlight, IntConsumer request, LoadGenerator light)
      throws InterruptedException {
    long errorsBefore = light.errors();
    LoadGenerator load = new LoadGenerator(inFlight).start(Schedule.UNPACED, blocking(request));
    TimeUnit.SECONDS.sleep(1);
    LoadResult flood = measure(load);
    System.out.println(
        "beside " + what + ": " + describe(light.interval(), light.errors() - errorsBefore)
            + "; the flood: " + describe(flood.latency(), flood.errors()));
    load.stop();
  }

  private LongFunction<CompletableFuture<?>> blocking(IntConsumer request) {
    return number -> CompletableFuture.runAsync(() -> request.accept((int) number), threads);
  }

  private LoadResult measure(LoadGenerator load) throws InterruptedException {
    return load.measure("quorate", step, Duration.ofSeconds(seconds), pids);
  }

  private static String describe(Histogram nanos, long errors) {
    double perMilli = nanos.getTotalCount() == 0 ? Double.NaN : 1e6;
    return String.format(
        Locale.ROOT,
        "%d succeeded, %d failed, p50 / p99 %.1f / %.1f ms",
        nanos.getTotalCount(),
        errors,
        nanos.getValueAtPercentile(50) / perMilli,
        nanos.getValueAtPercentile(99) / perMilli);
  }
}
