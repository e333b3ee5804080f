package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateException;
import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeyRange;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.region.split.SplitLimits;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.testing.SilentProxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * A snapshot whose connection falls silent is fetched again, long before the leader's timeout of 5
 * minutes.
 */
class SilentSnapshotIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long NEW_STORE = 4;

  private final List<SilentProxy> betweenStores = new CopyOnWriteArrayList<>();

  private StoreConfig behindProxy(StoreConfig config) {
    List<Integer> ports = FreePorts.take(2);
    SilentProxy proxy = new SilentProxy(ports.get(1));
    betweenStores.add(proxy);
    return config.withAddresses(new StoreAddresses(
        new HostPort("127.0.0.1", ports.get(0)),
        new HostPort("127.0.0.1", ports.get(1)),
        Optional.empty(),
        Optional.of(HostPort.parse(proxy.address()))));
  }

  private int accepted() {
    return betweenStores.stream().mapToInt(SilentProxy::accepted).sum();
  }

  @Test
  void itsTransferEndsAndIsRepeated() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(3)
        .configureStores(this::behindProxy)
        .start()) {
      cluster.client().blocking().put(Bytes.utf8("key"), Bytes.utf8("value"));
      // What the new store opens to the others is silent: its fetch of the snapshot, too.
      List<SilentProxy> sources = List.copyOf(betweenStores);
      sources.forEach(SilentProxy::silenceNew);
      int before = accepted();
      cluster.startStore((int) NEW_STORE);
      cluster
          .client()
          .placement()
          .admin()
          .changeStore(new StoreId(1), ChangeStoreRequest.Change.DRAIN)
          .join();
      Awaitility.await().atMost(TIMEOUT).until(() -> isHeld(cluster) && accepted() > before);
      sources.forEach(SilentProxy::heal);
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(QuorateException.class)
          .until(() ->
              cluster.client().placement().lookup(KeyRange.ALL, 0).join().regions().stream()
                  .allMatch(located -> located
                      .region()
                      .peerOn(new StoreId(NEW_STORE))
                      .filter(peer -> peer.role() == PeerRole.VOTER)
                      .isPresent()));
    } finally {
      betweenStores.forEach(SilentProxy::close);
    }
  }

  @Test
  void itsRegionSplitsOnlyAfterTheMove() {
    SplitLimits limits = new SplitLimits(64 << 20, 10, 1_000_000, 1L << 30);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .stores(1)
        .replicas(1)
        .splitKeys(List.of(Bytes.utf8("b")))
        .configureStores(store -> behindProxy(store.withSplit(store.split().withLimits(limits))))
        .start()) {
      AdminClient admin = cluster.client().placement().admin();
      admin.pauseScheduler("balance-region-scheduler", Duration.ofHours(1)).join();
      betweenStores.get(0).silenceNew();
      cluster.startStore(2);
      Awaitility.await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> !admin
              .movePeer(regions(cluster, "a").get(0).region().id(), new StoreId(1), new StoreId(2))
              .join()
              .isEmpty());
      Awaitility.await()
          .atMost(TIMEOUT)
          .until(() -> !regions(cluster, "a").get(0).pending().isEmpty());

      fill(cluster, "a");
      // Two splits of the neighbour, one after the other, enclose a whole check of all regions.
      for (String prefix : List.of("b", "c")) {
        fill(cluster, prefix);
        Awaitility.await().atMost(TIMEOUT).until(() -> regions(cluster, prefix).size() > 1);
      }
      assertThat(regions(cluster, "a")).hasSize(1);

      betweenStores.get(0).heal();
      Awaitility.await().atMost(TIMEOUT).until(() -> regions(cluster, "a").size() > 1);
    } finally {
      betweenStores.forEach(SilentProxy::close);
    }
  }

  private static void fill(EmbeddedCluster cluster, String prefix) {
    for (int key = 0; key < 20; key++) {
      cluster.client().blocking().put(Bytes.utf8(prefix + key), Bytes.utf8("value"));
    }
  }

  private static List<Located> regions(EmbeddedCluster cluster, String prefix) {
    return cluster
        .client()
        .placement()
        .lookup(KeyRange.prefix(Bytes.utf8(prefix)), 0)
        .join()
        .regions();
  }

  /** Whether the new store has a replica, which then fetches its snapshot. */
  private static boolean isHeld(EmbeddedCluster cluster) {
    return !Engines.of(cluster, (int) NEW_STORE).held().isEmpty();
  }
}
