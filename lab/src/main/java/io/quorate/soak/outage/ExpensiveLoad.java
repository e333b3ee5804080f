package io.quorate.soak.outage;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.quorate.bench.setup.Endpoints;
import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.soak.load.RepeatedSteps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Creates expensive load on the etcd API: ranges over all keys, watches whose events are never
 * read, bursts of large puts, and JSON clients with long connections. Owned by one thread.
 */
public final class ExpensiveLoad implements AutoCloseable {
  private static final int RESPONSE_BYTES_MAX = 256 << 20;
  private static final Duration RANGE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RANGE_PAUSE = Duration.ofSeconds(2);
  private static final Duration WATCH_PAUSE = Duration.ofSeconds(1);
  private static final Duration JSON_PAUSE = Duration.ofSeconds(1);

  private final OutcomeCounts counts = new OutcomeCounts();
  private final RepeatedSteps steps = new RepeatedSteps();
  private final List<ManagedChannel> channels;
  private final List<EtcdStore> readers;
  private final PutStorm storm;
  private final List<JsonClient> jsonClients;

  ExpensiveLoad(List<String> storeAddresses, OutageSoakLoop.Pace pace) {
    this.channels = storeAddresses.stream().map(ExpensiveLoad::open).toList();
    this.readers = channels.stream()
        .map(channel -> new EtcdStore(Endpoints.over(List.of(channel), RANGE_TIMEOUT)))
        .toList();
    this.storm = new PutStorm(channels, counts);

    for (int i = 0; i < pace.readers(); i++) {
      int first = i;
      steps.start("large-ranges-" + i, RANGE_PAUSE, iteration -> readAll(first + iteration));
    }
    StalledWatchers watchers = new StalledWatchers(channels, pace.watchers(), counts);
    steps.start("stalled-watchers", WATCH_PAUSE, watchers::step);
    steps.start("put-storms", pace.stormPause(), storm::step);
    this.jsonClients =
        storeAddresses.stream().map(store -> new JsonClient(store, counts)).toList();
    jsonClients.forEach(client -> steps.start("json-client", JSON_PAUSE, client::step));
  }

  public static ManagedChannel open(String address) {
    return ManagedChannelBuilder.forTarget("dns:///" + address)
        .usePlaintext()
        .keepAliveTime(10, TimeUnit.SECONDS)
        .keepAliveTimeout(5, TimeUnit.SECONDS)
        .maxInboundMessageSize(RESPONSE_BYTES_MAX)
        .build();
  }

  /**
   * Reads all keys from the store of that iteration. Every fourth request also reads the values.
   */
  private void readAll(int iteration) {
    EtcdStore store = readers.get(iteration % readers.size());
    try {
      counts.add(
          "large_range_keys",
          store.readAll(/* keysOnly= */ iteration % 4 != 0).join().getKvsCount());
      counts.add("large_ranges", 1);
    } catch (CompletionException e) {
      counts.failed("large_ranges", Status.fromThrowable(e));
    }
  }

  /** Stops the requests. The watches stay open until {@link #close}. */
  void stop() {
    steps.stop();
  }

  Map<String, Long> counts() {
    return counts.counts();
  }

  /**
   * Returns lost acknowledged puts and failures of the clients themselves. Call it after
   * {@link #stop}.
   */
  List<String> violations() {
    List<String> violations = storm.lost();
    jsonClients.forEach(client -> violations.addAll(client.violations()));
    violations.addAll(steps.failures());
    return violations;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }
}
