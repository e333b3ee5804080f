package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientState;
import io.quorate.client.relay.PathSelector;
import io.quorate.client.route.UnreachableLeaders;
import io.quorate.client.store.StoreLink;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.Bytes;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UnreachableLeadersIT {
  private static final StoreId REPLACED = new StoreId(99);

  @Test
  void aStoreAtTheAddressOfAReplacedOneIsReachable() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      cluster.client().blocking().put(Bytes.utf8("key"), Bytes.utf8("value"));
      UnreachableLeaders leaders = new ClientState(cluster.client()).unreachableLeaders();
      PathSelector paths = leaders.channels().paths().orElseThrow();
      String address = cluster.storeAddress(1);

      // As after a request whose route still named the former store at this address.
      new StoreLink(
              leaders.channels().open(Endpoint.parse(address)),
              Wire.clientEnvelope(leaders.placement().clusterId(), /* clientId= */ 1, REPLACED))
          .onMisdirected();
      await().atMost(Duration.ofMinutes(1)).until(() -> paths.unreachable().containsKey(address));

      await().atMost(Duration.ofMinutes(1)).until(() -> {
        assertThat(leaders.find().join()).isEmpty();
        return paths.unreachable().isEmpty();
      });
    }
  }
}
