package io.quorate.client.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.sim.SimCluster;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.KeyRange;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeaderCallTest {
  @Test
  void aClientThatMetTheLeaderBeforeTheClusterExistedLearnsItsId() {
    try (SimCluster cluster = new SimCluster(1);
        ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "test-io");
        PlacementClient client = PlacementClient.connect(
            PlacementClientConfig.defaults(
                Endpoint.parseList("127.0.0.1:" + cluster.placement().port()), 1),
            channels)) {
      cluster.placement().foundAfter(1);
      assertThat(client.lookup(KeyRange.ALL, 0).join().regions()).hasSize(1);
      assertThat(client.clusterId()).isEqualTo(SimCluster.CLUSTER_ID);
    }
  }

  @Test
  void membersAreAwaitedBeyondTheTimeoutOfOneAttempt() {
    try (SimCluster cluster = new SimCluster(1);
        ChannelFactory channels = new ChannelFactory(TransportConfig.defaults(), "test-io");
        PlacementClient client = PlacementClient.connect(
            PlacementClientConfig.defaults(
                Endpoint.parseList("127.0.0.1:" + cluster.placement().port()), 1),
            channels)) {
      cluster.placement().ignoreMemberRequests(2);
      assertThat(client.members()).failsWithin(Duration.ofMinutes(1));
      assertThat(client.awaitMembers().join().getMembersList()).hasSize(1);
    }
  }
}
