package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.ClusterEpochs;
import io.quorate.model.Protocol;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.Envelope;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.PlacementError;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BeginEpochTest {
  private static final GcBarrier BARRIER = new GcBarrier("feed", "root", 31, 60_000, 0, 0);

  private final ClusterImage snapshot = after(
      ClusterImage.EMPTY,
      new InitCluster(1, Protocol.FEATURE_LEVEL_MIN),
      new ExtendRevisions(500),
      create("kept"),
      new SetGcBarrier(BARRIER),
      new InNamespace(1, new SetGcBarrier(BARRIER)));

  private static ChangeNamespace create(String name) {
    return new ChangeNamespace(
        ChangeNamespaceRequest.newBuilder()
            .setName(name)
            .setCreate(NamespaceSettings.getDefaultInstance())
            .build(),
        Integer.MAX_VALUE,
        1);
  }

  private static ClusterImage after(ClusterImage image, PlacementRecord... records) {
    ClusterImage now = image;
    for (PlacementRecord record : records) {
      ReplayResult result = now.with(record);
      assertThat(result.proposalResult()).isNotInstanceOf(ProposalResult.Refused.class);
      now = result.image();
    }
    return now;
  }

  private static BeginEpoch restore(long id, long generation) {
    return new BeginEpoch(id, generation, 0, 0);
  }

  private static BeginEpoch recovery(long id, int lostStores) {
    return new BeginEpoch(id, 0, 0, lostStores);
  }

  private static Optional<PlacementError.Code> refusal(ClusterImage known, ClusterImage current) {
    Envelope caller = Envelope.newBuilder()
        .setClusterId(1)
        .setFeatureLevel(Protocol.FEATURE_LEVEL_MIN)
        .setEpoch(known.epoch().identity())
        .build();
    return Envelopes.refusal(caller, current).map(PlacementError::getCode);
  }

  @Test
  void noReaderContinuesAcrossALoss() {
    ClusterImage image = after(snapshot, recovery(7, 1));

    for (int namespace : new int[] {0, 1}) {
      assertThat(snapshot.in(namespace).history().gcBarriers()).isNotEmpty();
      assertThat(image.in(namespace).history().gcBarriers()).isEmpty();
      assertThat(image.in(namespace).gcSafePoint()).isEqualTo(500 + ClusterEpochs.REVISION_GAP);
    }
    assertThat(image.auth()).isEqualTo(snapshot.auth());
    assertThat(image.nextNamespace()).isEqualTo(2);
  }

  @Test
  void aRestoreSkipsTheCountersOfTheDiscardedHistory() {
    ClusterImage lost = after(snapshot, create("lost"), new ExtendRevisions(900_000));

    ClusterImage image = after(snapshot, restore(7, 1_000), create("new"));

    int id = image.namespaces().table().find("new").orElseThrow().getId();
    assertThat(id).isGreaterThan(lost.nextNamespace() + 999_000);
    assertThat(image.namespaces().table().isDropped(2)).isTrue();
    assertThat(image.lastStoreId()).isGreaterThan(lost.lastStoreId());
    assertThat(image.marks().termBase()).isGreaterThan(lost.revisionBound());
    for (int namespace : new int[] {0, 1, id}) {
      assertThat(image.in(namespace).marks().auth()).isGreaterThan(lost.revisionBound());
    }
  }

  @Test
  void aLossBeginsOneEpoch() {
    ClusterImage image = after(snapshot, restore(7, 1_000), recovery(8, 2));

    assertThat(after(image, restore(7, 1_000), recovery(9, 2))).isEqualTo(image);
    assertThat(after(image, recovery(9, 3)).epoch().identity().getId()).isEqualTo(9);
    assertThat(after(image, restore(9, 2_000)).epoch().identity().getId()).isEqualTo(9);
  }

  @Test
  void onlyACallerFromADiscardedEpochIsRefused() {
    ClusterImage first = after(snapshot, restore(7, 1_000));
    ClusterImage next = after(first, recovery(8, 1));
    ClusterImage again = after(snapshot, new ExtendRevisions(600), restore(9, 1_000));

    assertThat(refusal(snapshot, next)).isEmpty();
    assertThat(refusal(first, next)).isEmpty();
    assertThat(refusal(next, first)).as("at a PD that lags").isEmpty();
    assertThat(refusal(next, snapshot)).as("at a PD that lags").isEmpty();
    assertThat(refusal(first, again)).contains(PlacementError.Code.WRONG_CLUSTER);
    assertThat(refusal(next, again)).contains(PlacementError.Code.WRONG_CLUSTER);
  }
}
