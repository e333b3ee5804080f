package io.quorate.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreDescriptor;
import io.quorate.store.placement.PeerAddressCache;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A store learns whom to refuse when it registers, which is before it opens its port to Raft. */
class GivenUpPeersIT {
  @Test
  void aStoreThatStartsKnowsTheGivenUpStoresBeforeItsFirstHeartbeat() {
    AtomicReference<StoreConfig> config = new AtomicReference<>();
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .pds(1)
        .configureStores(each -> config.updateAndGet(last -> each))
        .start()) {
      PlacementClient admin = cluster.client().placement();
      List<StoreDescriptor> stores = admin.lookup(KeyRange.ALL, 1).join().stores();
      StoreDescriptor survivor = stores.stream()
          .filter(store -> store.clientAddress().equals(cluster.storeAddress(1)))
          .findAny()
          .orElseThrow();
      List<StoreDescriptor> lost =
          stores.stream().filter(store -> !store.equals(survivor)).toList();
      cluster.killStore(2);
      cluster.killStore(3);
      await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> {
        admin.recovery().giveUp(lost.stream().map(StoreDescriptor::id).toList()).join();
        return true;
      });

      cluster.stopStore(1);
      PeerAddressCache peers = new PeerAddressCache(OptionalLong::empty);
      try (QuorateClient restarted = QuorateClient.connect(cluster.pdAddresses())) {
        new JoinClient(
                restarted.placement(),
                Objects.requireNonNull(config.get()),
                new CompletableFuture<>())
            .join(
                new StoreIdentity(admin.clusterId(), survivor.id(), survivor.incarnation()),
                survivor,
                Optional.empty(),
                peers);
      }

      assertThat(lost)
          .hasSize(2)
          .allSatisfy(store ->
              assertThat(peers.incarnation(store.id().value())).isNotIn(0L, store.incarnation()));
    }
  }
}
