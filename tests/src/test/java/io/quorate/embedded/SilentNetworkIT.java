package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.testing.SilentProxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests a cluster with default timeouts whose connections become silent without a reset. Requests
 * and watches must continue within 10 seconds.
 */
class SilentNetworkIT {
  private static final long SECONDS_MAX = 10;
  private static final Bytes KEY = Bytes.utf8("key");

  private static final List<SilentProxy> TO_PD = new CopyOnWriteArrayList<>();
  private static final List<SilentProxy> TO_STORES = new CopyOnWriteArrayList<>();
  private static final List<SilentProxy> BETWEEN_STORES = new CopyOnWriteArrayList<>();
  private static EmbeddedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder()
        .pds(1)
        .configurePds(SilentNetworkIT::behindProxy)
        .configureStores(SilentNetworkIT::behindProxies)
        .start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
    TO_PD.forEach(SilentProxy::close);
    TO_STORES.forEach(SilentProxy::close);
    BETWEEN_STORES.forEach(SilentProxy::close);
  }

  private static PlacementConfig behindProxy(PlacementConfig config) {
    return config.withMember(
        config.memberId(),
        config.listen(),
        proxy(HostPort.parse(config.listen()).port(), TO_PD).toString(),
        config.members());
  }

  private static StoreConfig behindProxies(StoreConfig config) {
    List<Integer> ports = FreePorts.take(2);
    return config.withAddresses(new StoreAddresses(
        new HostPort("127.0.0.1", ports.get(0)),
        new HostPort("127.0.0.1", ports.get(1)),
        Optional.of(proxy(ports.get(0), TO_STORES)),
        Optional.of(proxy(ports.get(1), BETWEEN_STORES))));
  }

  private static HostPort proxy(int port, List<SilentProxy> among) {
    SilentProxy proxy = new SilentProxy(port);
    among.add(proxy);
    return HostPort.parse(proxy.address());
  }

  private static void put(String value) throws Exception {
    cluster.client().put(KEY, Bytes.utf8(value)).get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static int accepted(List<SilentProxy> proxies) {
    return proxies.stream().mapToInt(SilentProxy::accepted).sum();
  }

  @Test
  void writesGoOnWhenTheConnectionsToThePlacementDriverFallSilent() throws Exception {
    put("before");
    int before = accepted(TO_PD);
    TO_PD.forEach(SilentProxy::silence);
    put("after");
    Awaitility.await()
        .atMost(Duration.ofSeconds(SECONDS_MAX))
        .until(() -> accepted(TO_PD) > before);
  }

  @Test
  void writesGoOnWhenTheConnectionsBetweenStoresFallSilent() throws Exception {
    put("before");
    int before = accepted(BETWEEN_STORES);
    BETWEEN_STORES.forEach(SilentProxy::silence);
    put("after");
    assertThat(accepted(BETWEEN_STORES)).isGreaterThan(before);
  }

  @Test
  void watchReceivesAllEventsOnceAfterASilentConnection() throws Exception {
    Bytes watched = Bytes.utf8("watched");
    ConcurrentLinkedQueue<Bytes> values = new ConcurrentLinkedQueue<>();
    try (QuorateClient other = QuorateClient.open(ClientConfig.of(cluster.pdAddresses()));
        Watch watch = cluster
            .client()
            .watch(
                watched,
                update -> update.events().stream()
                    .map(WatchEvent::kv)
                    .forEach(kv -> values.add(kv.value())))) {
      watch.started().get(SECONDS_MAX, TimeUnit.SECONDS);
      cluster.client().put(watched, Bytes.utf8("1")).get(SECONDS_MAX, TimeUnit.SECONDS);
      Awaitility.await().atMost(Duration.ofSeconds(SECONDS_MAX)).until(() -> values.size() == 1);
      TO_STORES.forEach(SilentProxy::silence);
      other.put(watched, Bytes.utf8("2")).get(SECONDS_MAX, TimeUnit.SECONDS);
      Awaitility.await().atMost(Duration.ofSeconds(SECONDS_MAX)).until(() -> values.size() == 2);
      assertThat(values).containsExactly(Bytes.utf8("1"), Bytes.utf8("2"));
    }
  }
}
