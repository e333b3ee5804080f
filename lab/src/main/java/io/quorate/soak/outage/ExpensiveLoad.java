package io.quorate.soak.outage;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.quorate.soak.etcd.EtcdCalls;
import io.quorate.soak.load.RepeatedSteps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
  private final PutStorm storm;
  private final List<JsonClient> jsonClients;

  ExpensiveLoad(List<String> storeAddresses, OutageSoakLoop.Pace pace) {
    this.channels = storeAddresses.stream().map(ExpensiveLoad::open).toList();
    this.storm = new PutStorm(channels, counts);

    for (int reader = 0; reader < pace.readers(); reader++) {
      int first = reader;
      steps.start("large-ranges-" + reader, RANGE_PAUSE, iteration -> readAll(first + iteration));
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
    EtcdCalls store = new EtcdCalls(channels.get(iteration % channels.size()), RANGE_TIMEOUT);
    try {
      counts.add(
          "large_range_keys", store.readAll(/* keysOnly= */ iteration % 4 != 0).getKvsCount());
      counts.add("large_ranges", 1);
    } catch (StatusRuntimeException e) {
      counts.failed("large_ranges", e.getStatus());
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
