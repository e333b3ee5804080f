package io.quorate.soak.load;

import static io.quorate.model.Bytes.utf8;

import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallResults;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the same keys, lease ids and watches in several namespaces, which are split, merged, dropped
 * and created again. Each has one writer, so its clients must see exactly what that one wrote.
 * Owned by one thread. Uses its own threads.
 */
public final class NamespaceLoad implements AutoCloseable {
  private static final Bytes PLAIN = utf8("a");
  private static final Bytes SPLIT = utf8("m");
  private static final Bytes LEASED = utf8("z");
  private static final int STEPS_PER_NAMESPACE = 40;
  private static final int STEPS_PER_CHANGE = 8;
  private static final long LEASE_SECONDS = 3_600;
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final QuorateClient operator;
  private final Duration timeout;
  private final RepeatedSteps steps = new RepeatedSteps();
  private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
  private volatile boolean closed;

  /** @param timeout of each request; must outlast the faults */
  public NamespaceLoad(String pdAddresses, int namespaces, Duration timeout) {
    this.timeout = timeout;
    this.operator = QuorateClient.open(
        ClientConfig.of(pdAddresses).withTimeouts(timeout, Duration.ofSeconds(2)));
    for (int i = 0; i < namespaces; i++) {
      String name = "soak-" + i;
      steps.start(name, PAUSE, generation -> recreateAndUse(name, generation));
    }
  }

  private void recreateAndUse(String name, int generation) {
    if (!change("created", () -> operator.namespaces().create(name))) {
      change("dropped", () -> operator.namespaces().drop(name));
      return;
    }
    try (QuorateClient client = operator.namespace(name);
        BlockingWatch watch = client.blocking().watch(KeyRange.ALL, WatchOptions.DEFAULT)) {
      require("keys of a new namespace", keys(client), List.of());
      for (int iteration = 1; iteration <= STEPS_PER_NAMESPACE && !closed; iteration++) {
        writeAndCheck(client, watch, iteration, utf8(name + "/" + generation + "/" + iteration));
        counts.merge("turns", 1L, Long::sum);
        if (iteration % STEPS_PER_CHANGE == 0) {
          change("splits_and_merges_ordered", () -> splitOrMerge(client.placement()));
        }
        steps.park(PAUSE);
      }
    } catch (OutcomeUnknownException e) {
      counts.merge("unknown", 1L, Long::sum);
    }
  }

  private void writeAndCheck(QuorateClient client, BlockingWatch watch, long lease, Bytes value) {
    BlockingClient blocking = client.blocking();
    CallResults.await(client.leases().grant(LEASE_SECONDS, lease), /* writes= */ true);
    blocking
        .txn()
        .then(
            TxnOp.put(PLAIN, value), TxnOp.put(LEASED, value, PutOptions.DEFAULT.withLease(lease)))
        .commit();
    List<String> both = List.of(PLAIN + "=" + value, LEASED + "=" + value);
    require("keys", keys(client), both);
    require("events", nextEvents(watch), both);
    require("leases", blocking.leases().list(), List.of(lease));
    blocking.leases().revoke(lease);
    require("events of the revocation", nextEvents(watch), List.of(LEASED + "=" + Bytes.EMPTY));
  }

  private static CompletableFuture<?> splitOrMerge(PlacementClient placement) {
    return placement
        .listRegions()
        .thenCompose(regions -> regions.size() < 2
            ? placement.admin().split(List.of(SPLIT), false)
            : placement.admin().merge(regions.get(0).region().id()));
  }

  /**
   * Returns whether PD has confirmed the change. It refuses one that conflicts, or whose first
   * attempt was applied.
   */
  private boolean change(String kind, Supplier<CompletableFuture<?>> request) {
    try {
      request.get().join();
      counts.merge(kind, 1L, Long::sum);
      return true;
    } catch (CompletionException e) {
      if (e.getCause() instanceof PlacementException) {
        return false;
      }
      throw e;
    }
  }

  private static List<String> keys(QuorateClient client) {
    return text(client.blocking().range(KeyRange.ALL).kvs().stream());
  }

  private List<String> nextEvents(BlockingWatch watch) {
    return text(watch.poll(timeout).stream()
        .flatMap(update -> update.events().stream())
        .map(WatchEvent::kv));
  }

  private static List<String> text(Stream<KeyValue> kvs) {
    return kvs.map(kv -> kv.key() + "=" + kv.value()).sorted().toList();
  }

  private static <T> void require(String what, List<T> found, List<T> expected) {
    if (!found.equals(expected)) {
      throw new IllegalStateException(what + ": expected " + expected + ", found " + found);
    }
  }

  public Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /** Returns the wrong responses and the failed requests so far. */
  public List<String> violations() {
    return steps.failures();
  }

  @Override
  public void close() {
    closed = true;
    steps.stop();
    operator.close();
  }
}
