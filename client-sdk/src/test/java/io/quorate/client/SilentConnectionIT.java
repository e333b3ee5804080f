package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.sim.SimCluster;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.Bytes;
import io.quorate.model.KeepAlive;
import io.quorate.testing.SilentProxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests connections to a store and to a placement driver that lose all bytes without a reset. */
class SilentConnectionIT {
  private static final KeepAlive SHORT =
      new KeepAlive(Duration.ofSeconds(1), Duration.ofSeconds(1));
  private static final TransportConfig TRANSPORT = TransportConfig.defaults().withKeepAlive(SHORT);

  private SimCluster cluster;
  private SilentProxy toStore;
  private SilentProxy toPd;

  @BeforeEach
  void start() {
    cluster = new SimCluster(1);
    toStore = new SilentProxy(cluster.store(1).port());
    toPd = new SilentProxy(cluster.placement().port());
    cluster.store(1).announce(toStore.port());
    cluster.placement().announce(toPd.port());
  }

  @AfterEach
  void stop() {
    toStore.close();
    toPd.close();
    cluster.close();
  }

  @Test
  void writesAndReadsGoOnOverANewConnectionToTheStore() throws Exception {
    try (QuorateClient client = QuorateClient.open(cluster.config().withTransport(TRANSPORT))) {
      client.put(Bytes.utf8("a"), Bytes.utf8("1")).get(10, TimeUnit.SECONDS);
      int before = toStore.accepted();
      toStore.silence();
      client.put(Bytes.utf8("a"), Bytes.utf8("2")).get(10, TimeUnit.SECONDS);
      assertThat(client.get(Bytes.utf8("a")).get(10, TimeUnit.SECONDS))
          .hasValueSatisfying(found -> assertThat(found.value()).isEqualTo(Bytes.utf8("2")));
      assertThat(toStore.accepted()).isGreaterThan(before);
    }
  }

  @Test
  void aWriteThatMayNotBeRepeatedIsOfUnknownOutcome() throws Exception {
    ClientConfig once =
        cluster.config().withTransport(TRANSPORT).withRetriedWrites(/* repeats= */ false);
    try (QuorateClient client = QuorateClient.open(once)) {
      client.put(Bytes.utf8("a"), Bytes.utf8("1")).get(10, TimeUnit.SECONDS);
      toStore.silence();
      assertThat(client.put(Bytes.utf8("a"), Bytes.utf8("2")))
          .failsWithin(Duration.ofSeconds(8))
          .withThrowableThat()
          .havingCause()
          .isInstanceOf(OutcomeUnknownException.class)
          .withMessageContaining("no response from");
    }
  }

  @Test
  void placementDriverIsRetriedOverANewConnection() throws Exception {
    try (ChannelFactory channels = new ChannelFactory(TRANSPORT, "test-io");
        PlacementClient client = PlacementClient.connect(
            PlacementClientConfig.defaults(List.of(Endpoint.parse(toPd.address())), 1), channels)) {
      assertThat(client.oracle().next(1).get(10, TimeUnit.SECONDS).last()).isPositive();
      toPd.silence();
      assertThat(client.oracle().next(1).get(10, TimeUnit.SECONDS).last()).isPositive();
      assertThat(client.allocateIds(3).get(10, TimeUnit.SECONDS)).isEqualTo(3);
      assertThat(toPd.accepted()).isEqualTo(2);
      assertThat(channels.silentConnections()).isEqualTo(1);
    }
  }

  @Test
  void anIdleConnectionThatResponsesStaysAndASilentOneIsClosedWithoutARequest() throws Exception {
    try (ChannelFactory channels = new ChannelFactory(TRANSPORT, "test-io");
        PlacementClient client = PlacementClient.connect(
            PlacementClientConfig.defaults(List.of(Endpoint.parse(toPd.address())), 1), channels)) {
      client.allocateIds(1).get(10, TimeUnit.SECONDS);
      // Long enough for four probes. The server must allow all of them and respond.
      Awaitility.await()
          .during(Duration.ofMillis(4500))
          .atMost(Duration.ofSeconds(10))
          .until(() -> channels.silentConnections() == 0);
      client.allocateIds(1).get(10, TimeUnit.SECONDS);
      assertThat(toPd.accepted()).isEqualTo(1);
      toPd.silence();
      Awaitility.await()
          .atMost(Duration.ofSeconds(5))
          .until(() -> channels.silentConnections() == 1);
    }
  }
}
