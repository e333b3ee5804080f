package io.quorate.raft.host;

import static io.quorate.raft.host.Truncation.Step.HELD_BACK;
import static io.quorate.raft.host.Truncation.Step.NOTHING;
import static io.quorate.raft.host.Truncation.Step.TRUNCATE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TruncationTest {
  private static final Truncation.Limits LIMITS = new Truncation.Limits(100, 1000);

  @Test
  void shortLogIsLeftAlone() {
    assertThat(decide(99, 1, 50, 50)).isEqualTo(NOTHING);
  }

  @Test
  void longLogIsTruncatedOnceEveryReplicaPassedTheLastTruncation() {
    assertThat(decide(100, 10, 50, 11)).isEqualTo(TRUNCATE);
    assertThat(decide(100, 10, 50, 9)).isEqualTo(HELD_BACK);
  }

  @Test
  void theLastEntryOfASlowReplicaIsKept() {
    assertThat(decide(100, 10, 50, 10)).isEqualTo(HELD_BACK);
  }

  @Test
  void cutAtTheSameIndexAgainWouldDropTheKeptInterval() {
    assertThat(decide(100, 50, 50, 50)).isEqualTo(NOTHING);
  }

  @Test
  void replicasThatAreSentTheirStateHoldNothingBack() {
    assertThat(decide(100, 10, 50, Long.MAX_VALUE)).isEqualTo(TRUNCATE);
  }

  @Test
  void slowReplicaIsWaitedForUpToTheLimitAndNotBeyond() {
    assertThat(decide(999, 10, 50, 9)).isEqualTo(HELD_BACK);
    assertThat(decide(1000, 10, 50, 9)).isEqualTo(TRUNCATE);
  }

  @Test
  void entriesAfterASnapshotInTransferAreKept() {
    assertThat(Truncation.decide(5000, LIMITS, 10, 50, 50, 10)).isEqualTo(HELD_BACK);
    assertThat(Truncation.decide(5000, LIMITS, 10, 50, 50, 11)).isEqualTo(TRUNCATE);
  }

  private static Truncation.Step decide(long grown, long lastTruncation, long applied, long bound) {
    return Truncation.decide(grown, LIMITS, lastTruncation, applied, bound, Long.MAX_VALUE);
  }
}
