package io.quorate.client.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.sim.SimCluster;
import io.quorate.client.sim.SimPlacement;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.KeyRange;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.PlacementError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the placement client with a group of two fake PDs. The tests change their leader. */
class PlacementClientIT {
  private SimCluster cluster;
  private SimPlacement first;
  private SimPlacement second;
  private ChannelFactory channels;
  private PlacementClient client;

  @BeforeEach
  void start() {
    cluster = new SimCluster(3, "m");
    first = cluster.placement();
    second = new SimPlacement(cluster);
    lead(first, 5);
    channels = new ChannelFactory(TransportConfig.defaults(), "placement-test-io");
    client = connect(0);
  }

  @AfterEach
  void stop() {
    client.close();
    channels.close();
    second.close();
    cluster.close();
  }

  private PlacementClient connect(long clusterId) {
    List<Endpoint> endpoints = Endpoint.parseList("127.0.0.1:" + first.port());
    return PlacementClient.connect(
        PlacementClientConfig.defaults(endpoints, 1)
            .withClusterId(clusterId)
            .withTimeouts(Duration.ofSeconds(5), Duration.ofMillis(400)),
        channels);
  }

  private void lead(SimPlacement leader, long term) {
    List<Integer> members = List.of(first.port(), second.port());
    first.group(members, leader.port(), term);
    second.group(members, leader.port(), term);
  }

  @Test
  void learnsMembersClusterAndRegions() {
    assertThat(client.members().join().getMembersCount()).isEqualTo(2);
    assertThat(client.clusterId()).isEqualTo(SimCluster.CLUSTER_ID);
    RegionListing listing = client.lookup(KeyRange.ALL, 0).join();
    assertThat(listing.regions()).hasSize(2);
    assertThat(listing.stores()).hasSize(3);
  }

  @Test
  void aClusterBelowTheLowestLevelIsNotUsed() {
    first.levels(14, 14);
    second.levels(14, 14);
    assertThatThrownBy(() -> client.lookup(KeyRange.ALL, 0).join())
        .hasMessageContaining("the cluster runs release 0.8 or older");

    first.levels(14, 15);
    second.levels(14, 15);
    assertThatThrownBy(() -> client.members().join())
        .hasMessageContaining("the cluster has feature level 14");

    first.levels(15, 15);
    second.levels(15, 15);
    assertThat(client.lookup(KeyRange.ALL, 0).join().regions()).hasSize(2);
  }

  @Test
  void followsALeaderThatIsInNoConfiguration() {
    lead(second, 6);
    assertThat(client.allocateIds(5).join()).isEqualTo(5);
  }

  @Test
  void requestsAgainWhenLeadershipMoves() {
    assertThat(client.allocateIds(1).join()).isEqualTo(1);
    lead(second, 6);
    assertThat(client.allocateIds(1).join()).isEqualTo(1);
    assertThat(client.oracle().current().join().term()).isEqualTo(6);
  }

  @Test
  void anotherClusterIsRefused() {
    try (PlacementClient foreign = connect(99)) {
      assertThatThrownBy(() -> foreign.members().join())
          .hasMessageContaining("serves cluster 000000000000004d, not 0000000000000063");
    }
  }

  @Test
  void aDeadLeaderIsLeftForTheNext() {
    assertThat(client.oracle().next(1).join().first()).isEqualTo(2);
    first.stop();
    lead(second, 6);
    assertThat(client.oracle().next(1).join().first()).isEqualTo(3);
    assertThat(client.lookup(KeyRange.ALL, 0).join().regions()).hasSize(2);
  }

  @Test
  void onlyARequestThatWasSentToALeaderHasAnUnknownOutcome() {
    client.allocateIds(1).join();
    first.stop();
    try (PlacementClient late = connect(0)) {
      Map.of(client.allocateIds(1), true, late.allocateIds(1), false)
          .forEach((request, unknown) -> assertThatThrownBy(request::join)
              .cause()
              .isInstanceOfSatisfying(
                  PlacementException.class,
                  failure -> assertThat(failure.isOutcomeUnknown()).isEqualTo(unknown)));
    }
  }

  @Test
  void aSilentLeaderIsLeftForTheNext() {
    client.oracle().current().join();
    first.silenceOracle(true);
    CompletableFuture<OracleState> pending = client.oracle().current();
    lead(second, 6);
    assertThat(pending.join().term()).isEqualTo(6);
  }

  @Test
  void revisionsAreUniqueAndRequestsShareMessages() {
    List<CompletableFuture<RevisionBlock>> pending = new ArrayList<>();
    for (int i = 0; i < 3000; i++) {
      pending.add(client.oracle().next(1 + i % 3));
    }
    long last = 1;
    for (CompletableFuture<RevisionBlock> each : pending) {
      RevisionBlock block = each.join();
      assertThat(block.first()).isEqualTo(last + 1);
      last = block.last();
    }
    assertThat(client.oracle().current().join().revision()).isEqualTo(last);
    assertThat(client.oracle().newestKnown().compacted()).isEqualTo(1);
    assertThat(first.oracleMessages()).isLessThan(1000);
  }

  @Test
  void aBacklogIsRequestedInPartsThatTheOracleAccepts() {
    first.silenceOracle(true);
    List<CompletableFuture<RevisionBlock>> backlog =
        IntStream.range(0, 1000).mapToObj(region -> client.oracle().next(512)).toList();
    lead(second, 6);

    assertThat(backlog.stream().map(block -> block.join().first()))
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(client.oracle().current().join().revision()).isGreaterThan(512_000);
  }

  @Test
  void anOracleThatForgotIsRejected() {
    client.oracle().observe(1000);
    CompletableFuture<OracleState> pending = client.oracle().current();
    assertThatThrownBy(pending::join)
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(PlacementException.class);
    assertThat(client.oracle().newestKnown()).isEqualTo(OracleState.NONE);
  }

  @Test
  void anOlderTermIsRejected() {
    assertThat(client.oracle().current().join().term()).isEqualTo(5);
    lead(first, 3);
    CompletableFuture<OracleState> pending = client.oracle().current();
    Awaitility.await().until(() -> first.oracleMessages() > 3);
    assertThat(pending).isNotDone();
    lead(first, 6);
    assertThat(pending.join().term()).isEqualTo(6);
  }

  @Test
  void heartbeatsFollowTheLeader() {
    Queue<HeartbeatResponse> responses = new ConcurrentLinkedQueue<>();
    Queue<String> opened = new ConcurrentLinkedQueue<>();
    HeartbeatStream heartbeatStream = client.heartbeatStream(new HeartbeatListener() {
      @Override
      public void opened() {
        opened.add("opened");
      }

      @Override
      public void onResponse(HeartbeatResponse response) {
        responses.add(response);
      }

      @Override
      public void broken(String reason) {
        opened.add("broken");
      }
    });
    Awaitility.await().until(() -> opened.size() == 1);
    heartbeatStream.send(HeartbeatRequest.newBuilder().setFull(true));
    Awaitility.await().until(() -> responses.size() == 1);
    lead(second, 6);
    heartbeatStream.send(HeartbeatRequest.newBuilder());
    Awaitility.await().until(() -> opened.size() == 3);
    heartbeatStream.send(HeartbeatRequest.newBuilder());
    Awaitility.await().until(() -> responses.size() == 2);
    heartbeatStream.close();
  }

  @Test
  void heartbeatsLeaveAnUnresponsiveLeader() {
    Queue<HeartbeatResponse> responses = new ConcurrentLinkedQueue<>();
    Queue<String> broken = new ConcurrentLinkedQueue<>();
    AtomicReference<HeartbeatStream> stream = new AtomicReference<>();
    first.silenceHeartbeats(true);
    stream.set(client.heartbeatStream(Duration.ofMillis(400), new HeartbeatListener() {
      @Override
      public void opened() {
        HeartbeatStream open = stream.get();
        if (open != null) {
          open.send(HeartbeatRequest.newBuilder().setFull(true));
        }
      }

      @Override
      public void onResponse(HeartbeatResponse response) {
        responses.add(response);
      }

      @Override
      public void broken(String reason) {
        broken.add(reason);
      }
    }));
    Awaitility.await().until(() -> {
      // Heartbeats are dropped until the first stream is open.
      Objects.requireNonNull(stream.get()).send(HeartbeatRequest.newBuilder());
      return !broken.isEmpty();
    });
    assertThat(broken.peek()).contains("no response to a heartbeat");
    assertThat(responses).isEmpty();
    // The silent member still considers itself the leader of an older term.
    first.group(List.of(first.port(), second.port()), first.port(), 5);
    second.group(List.of(first.port(), second.port()), second.port(), 6);
    Awaitility.await().until(() -> !responses.isEmpty());
    Objects.requireNonNull(stream.get()).close();
  }

  @Test
  void unreachableServerIsReportedInOneLine() {
    first.stop();
    second.stop();
    assertThatThrownBy(() -> client.members().join())
        .hasCauseInstanceOf(PlacementException.class)
        .hasMessageContaining("check that it is running");
  }

  @Test
  void closeFailsPendingRequests() {
    first.silenceOracle(true);
    CompletableFuture<OracleState> pending = client.oracle().current();
    client.close();
    assertThatThrownBy(pending::join)
        .hasCauseInstanceOf(PlacementException.class)
        .cause()
        .isInstanceOfSatisfying(
            PlacementException.class,
            failure -> assertThat(failure.code()).isEqualTo(PlacementError.Code.UNAVAILABLE));
  }
}
