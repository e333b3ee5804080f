package io.quorate.placement.recovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.GivenUp;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RegisterStore;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RebuildPlanTest {
  private static StoreDescriptor store(long id) {
    return new StoreDescriptor(
        new StoreId(id),
        100 + id,
        "h" + id + ":1",
        "h" + id + ":2",
        Map.of(),
        StoreDescriptor.State.UP);
  }

  private static StoreDescriptor newcomer() {
    return new StoreDescriptor(
        StoreId.NONE, 999, "h9:1", "h9:2", Map.of(), StoreDescriptor.State.UP);
  }

  private static RegionDescriptor region(long id, String start, String end, long lastStore) {
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.of(Bytes.utf8(start), Bytes.utf8(end)),
        RegionEpoch.FIRST,
        List.of(Peer.voter(1, 50), Peer.voter(2, 51), Peer.voter(lastStore, 52)));
  }

  private static RebuildPlan plan(List<RegionDescriptor> regions, long revision) {
    return RebuildPlan.of(new RebuildPlan.Reports(
        7, List.of(store(1), store(2), store(3)), regions, 60, revision, 400));
  }

  @Test
  void gapsAndMissingStoresAreReported() {
    RebuildPlan plan = plan(List.of(region(4, "c", "f", 9), region(3, "f", "m", 3)), 1);
    assertThat(plan.missing()).containsExactly(new StoreId(9));
    assertThat(plan.holes())
        .containsExactly(
            KeyRange.of(Bytes.EMPTY, Bytes.utf8("c")), KeyRange.of(Bytes.utf8("m"), Bytes.EMPTY));
    assertThat(plan.record().lastStoreId()).isEqualTo(9);
    assertThat(plan(List.of(region(4, "", "", 3)), 1).holes()).isEmpty();
  }

  @Test
  void nothingThatWasHandedOutIsHandedOutAgain() {
    RebuildPlan plan = plan(List.of(region(4, "", "", 3)), 5_000);
    ClusterImage image = ClusterImage.EMPTY
        .with(new ExtendRevisions(1_000_000))
        .image()
        .with(PlacementCodec.decode(Bytes.wrap(PlacementCodec.encode(plan.record()))))
        .image();
    assertThat(PlacementCodec.decodeImage(PlacementCodec.encodeImage(image))).isEqualTo(image);
    assertThat(image.revisionBound()).isEqualTo(5_000 + RebuildPlan.REVISION_MARGIN);
    assertThat(image.marks().termBase()).isEqualTo(image.revisionBound());
    assertThat(image.lastId()).isGreaterThan(1_000_000);
    assertThat(image.isBootstrapped()).isTrue();
    assertThat(image.with(new ExtendRevisions(1)).image().marks()).isEqualTo(image.marks());
    assertThat(image.with(new RegisterStore(newcomer())).proposalResult())
        .isEqualTo(new ProposalResult.Given(4));
    assertThat(image.with(plan.record()).proposalResult())
        .isInstanceOf(ProposalResult.Refused.class);
  }

  @Test
  void lostStoresCanBeGivenUpAndKeepTheirIds() {
    StoreId lost = new StoreId(5);
    RebuildPlan plan = plan(List.of(), 1).withMembers(Set.of(new StoreId(3), lost));
    assertThat(plan.missing()).containsExactly(lost);

    ClusterImage image =
        ClusterImage.EMPTY.with(plan.finish(Set.of(new StoreId(3), lost))).image();

    assertThat(image.stores()).containsEntry(new StoreId(3), store(3)).containsKey(lost);
    StoreDescriptor placeholder = requireNonNull(image.stores().get(lost));
    assertThat(GivenUp.isGivenUp(placeholder))
        .as("only the administrator accepts a loss of data")
        .isFalse();
    assertThat(image.with(GiveUpStore.next(placeholder).orElseThrow()).proposalResult())
        .isEqualTo(new ProposalResult.Given(5));
    assertThat(image.with(new RegisterStore(store(5))).proposalResult())
        .isInstanceOf(ProposalResult.Refused.class);
    assertThat(image.lastStoreId()).isGreaterThan(5);
  }

  @Test
  void revisionsContinueAboveThoseThatAreOnlyInLogs() {
    RebuildPlan plan = plan(List.of(), 50).withRevision(7_000_000_000L).withRevision(60);
    assertThat(plan.finish(Set.of()).marks().bound())
        .isEqualTo(7_000_000_000L + RebuildPlan.REVISION_MARGIN);
  }

  @Test
  void aClusterThatExistsIsNotReplaced() {
    ClusterImage image = ClusterImage.EMPTY.with(new InitCluster(7, 1)).image();
    assertThat(image.with(plan(List.of(), 1).record()).proposalResult())
        .isInstanceOf(ProposalResult.Refused.class);
  }

  @Test
  void idsContinueAboveThoseThatOnlyALogNames() {
    RebuildPlan plan = RebuildPlan.of(new RebuildPlan.Reports(1, List.of(), List.of(), 10, 0, 0));
    long assignedAfterAnEarlierRebuild = plan.record().lastId() + 5;

    assertThat(plan.withId(assignedAfterAnEarlierRebuild).record().lastId())
        .isGreaterThan(assignedAfterAnEarlierRebuild);
    assertThat(plan.withId(0).record().lastId()).isEqualTo(plan.record().lastId());
  }
}
