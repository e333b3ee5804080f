package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.history.GcBarrier;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.CopyChange;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.InboundCopy.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangeCopyTest {
  private static final InboundCopy NONE = InboundCopy.getDefaultInstance();

  private final ClusterImage closed = ClusterImage.EMPTY
      .withFeatureLevel(14)
      .with(barrier("restore@1"))
      .image()
      .with(barrier("other@1"))
      .image()
      .with(change(NONE, copy(2, Phase.COPYING)))
      .image();

  private static SetGcBarrier barrier(String name) {
    return new SetGcBarrier(new GcBarrier(name, "owner", 1, 1_000, 0, 0));
  }

  private static InboundCopy copy(long run, Phase phase) {
    return InboundCopy.newBuilder().setRun(run).setPhase(phase).build();
  }

  private static ChangeCopy change(InboundCopy expected, InboundCopy next) {
    return new ChangeCopy(
        0,
        CopyChange.newBuilder().setExpected(expected).setNext(next).build(),
        AdministerRequest.getDefaultInstance());
  }

  private static boolean isRefused(ClusterImage image, ChangeCopy change) {
    ReplayResult result = image.with(change);
    assertThat(result.image()).isEqualTo(image);
    return result.proposalResult() instanceof ProposalResult.Refused;
  }

  @Test
  void snapshotKeepsTheState() {
    assertThat(PlacementCodec.decodeImage(PlacementCodec.encodeImage(closed))
            .namespaces()
            .table()
            .copy(0))
        .isEqualTo(copy(2, Phase.COPYING));
  }

  @Test
  void retryChangesNothing() {
    assertThat(isRefused(closed, change(NONE, copy(2, Phase.COPYING)))).isFalse();
  }

  @Test
  void supersededRunNeitherOpensNorClosesAgain() {
    ClusterImage taken =
        closed.with(change(copy(2, Phase.COPYING), copy(3, Phase.COPYING))).image();
    assertThat(isRefused(taken, change(copy(2, Phase.COPYING), copy(2, Phase.OPEN))))
        .isTrue();
    ClusterImage open =
        taken.with(change(copy(3, Phase.COPYING), copy(3, Phase.OPEN))).image();
    assertThat(open.history().gcBarriers()).containsOnlyKeys("other@1");
    assertThat(isRefused(open, change(NONE, copy(2, Phase.COPYING)))).isTrue();
  }

  @Test
  void onlyTheCurrentRunChangesUsers() {
    AdministerRequest.Builder add = AdministerRequest.newBuilder().setNonce(1);
    add.getUserAddBuilder().setName("alice");
    InboundCopy run = copy(2, Phase.COPYING);
    ChangeCopy addUser = new ChangeCopy(0, change(run, run).change(), add.build());

    assertThat(closed.with(addUser).image().auth().users()).containsOnlyKeys("alice");
    for (InboundCopy later : List.of(copy(3, Phase.COPYING), copy(2, Phase.OPEN))) {
      assertThat(isRefused(closed.with(change(run, later)).image(), addUser)).isTrue();
    }
  }

  @Test
  void namespaceStaysClosedIfAuthenticationCannotBeEnabled() {
    AdministerRequest.Builder enable = AdministerRequest.newBuilder().setNonce(1);
    enable.getEnableBuilder();
    CopyChange open = change(copy(2, Phase.COPYING), copy(2, Phase.OPEN)).change();
    assertThat(isRefused(closed, new ChangeCopy(0, open, enable.build())))
        .as("without a root")
        .isTrue();
  }
}
