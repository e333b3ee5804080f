package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Protocol;
import io.quorate.placement.history.GcBarrier;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryRulesTest {
  private static final ClusterImage AT_100 =
      ClusterImage.EMPTY.with(new ExtendRevisions(100)).image();

  private static GcBarrier barrier(String name, long revision) {
    return new GcBarrier(name, "test", revision, 5_000, 0, 0);
  }

  private static ProposalResult.Reason reason(ReplayResult replayResult) {
    return ((ProposalResult.Refused) replayResult.proposalResult()).reason();
  }

  @Test
  void compactMovesForwardOnly() {
    ClusterImage at50 = AT_100.with(new Compact(50, 1)).image();
    assertThat(at50.marks().compacted()).isEqualTo(50);

    for (long revision : new long[] {-1, 0, 49, 50}) {
      ReplayResult again = at50.with(new Compact(revision, 2));
      assertThat(reason(again)).isEqualTo(ProposalResult.Reason.COMPACTED);
      assertThat(again.image()).isEqualTo(at50);
    }
    assertThat(((ProposalResult.Refused) at50.with(new Compact(50, 2)).proposalResult()).message())
        .isEqualTo("etcdserver: mvcc: required revision has been compacted");
    assertThat(at50.with(new Compact(51, 2)).image().marks().compacted()).isEqualTo(51);
  }

  @Test
  void duplicateRequestGetsTheFirstResponse() {
    ClusterImage at50 = AT_100.with(new Compact(50, 7)).image();
    assertThat(at50.with(new Compact(50, 7)).proposalResult())
        .isEqualTo(new ProposalResult.Given(50));
    assertThat(reason(at50.with(new Compact(50, 0)))).isEqualTo(ProposalResult.Reason.COMPACTED);
  }

  @Test
  void nothingIsCompactedThatCannotHaveBeenHandedOut() {
    assertThat(reason(AT_100.with(new Compact(102, 1))))
        .isEqualTo(ProposalResult.Reason.FUTURE_REVISION);
    assertThat(AT_100.with(new Compact(101, 1)).image().marks().compacted()).isEqualTo(101);
  }

  @Test
  void gcSafePointStopsAtTheLowestBarrierAndNeverDecreases() {
    ClusterImage held = AT_100
        .with(new Compact(10, 1))
        .image()
        .with(new SetGcBarrier(barrier("low", 20)))
        .image()
        .with(new SetGcBarrier(barrier("high", 40)))
        .image();
    assertThat(held.gcSafePoint()).isEqualTo(10);
    ClusterImage compacted = held.with(new Compact(60, 2)).image();
    assertThat(compacted.gcSafePoint()).isEqualTo(20);
    ClusterImage released =
        compacted.with(new DeleteGcBarrier("low", DeleteGcBarrier.RELEASED)).image();
    assertThat(released.gcSafePoint()).isEqualTo(40);

    assertThat(reason(released.with(new SetGcBarrier(barrier("late", 59)))))
        .as("what lies below the compacted revision may be gone")
        .isEqualTo(ProposalResult.Reason.COMPACTED);
    assertThat(released.with(new SetGcBarrier(barrier("late", 60))).image().gcSafePoint())
        .isEqualTo(40);
  }

  @Test
  void onlyARestoreOrMigrationLowersTheSafePoint() {
    ClusterImage old = AT_100.with(new Compact(50, 1)).image();
    ClusterImage image = old.withFeatureLevel(Protocol.FEATURE_LEVEL_MIN);
    for (String name : List.of("restore@1", "migration@1")) {
      assertThat(image.with(new SetGcBarrier(barrier(name, 1))).image().gcSafePoint())
          .isOne();
      assertThat(reason(old.with(new SetGcBarrier(barrier(name, 1)))))
          .isEqualTo(ProposalResult.Reason.COMPACTED);
    }
    assertThat(reason(image.with(new SetGcBarrier(barrier("backup-1@1", 1)))))
        .isEqualTo(ProposalResult.Reason.COMPACTED);
  }

  @Test
  void aRenewedBarrierOutlivesTheEndOfItsFormerTime() {
    ClusterImage held = AT_100.with(new SetGcBarrier(barrier("b", 20))).image();
    ClusterImage renewed = held.with(new RenewGcBarrier("b")).image();
    assertThat(reason(renewed.with(new DeleteGcBarrier("b", 0))))
        .isEqualTo(ProposalResult.Reason.STALE);
    assertThat(renewed.with(new DeleteGcBarrier("b", 1)).image().history().gcBarriers())
        .isEmpty();
    assertThat(reason(held.with(new RenewGcBarrier("other"))))
        .isEqualTo(ProposalResult.Reason.STALE);
  }

  @Test
  void barriersAreBounded() {
    ClusterImage image = AT_100;
    for (int i = 0; i < GcBarrier.MAX_BARRIERS; i++) {
      image = image.with(new SetGcBarrier(barrier("b" + i, 20))).image();
    }
    assertThat(reason(image.with(new SetGcBarrier(barrier("one more", 20)))))
        .isEqualTo(ProposalResult.Reason.INVALID);
    assertThat(image.with(new SetGcBarrier(barrier("b7", 20))).proposalResult())
        .as("a repeat")
        .isEqualTo(new ProposalResult.Given(20));
    GcBarrier foreign = new GcBarrier("b7", "another", 20, 5_000, 0, 0);
    assertThat(reason(image.with(new SetGcBarrier(foreign))))
        .isEqualTo(ProposalResult.Reason.INVALID);
    GcBarrier endless = new GcBarrier("e", "test", 20, 99_000_000_000L, 0, 0);
    assertThat(reason(AT_100.with(new SetGcBarrier(endless))))
        .isEqualTo(ProposalResult.Reason.INVALID);
  }
}
