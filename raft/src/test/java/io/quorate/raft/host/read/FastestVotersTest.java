package io.quorate.raft.host.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.ReplicaId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Replica 1 leads three voters, and replica 2 always responds first. */
class FastestVotersTest {
  private static final ReplicaId ONE = new ReplicaId(1, 11);
  private static final ReplicaId TWO = new ReplicaId(2, 12);
  private static final ReplicaId THREE = new ReplicaId(3, 13);
  private static final Quorum VOTERS = new Quorum(List.of(List.of(ONE, TWO, THREE)));
  private static final long MILLISECOND = 1_000_000;

  private final FastestVoters fastest = new FastestVoters();
  private long now;

  /** Returns how many of the rounds ask all voters. */
  private int roundsWithAll(int rounds, long apartNanos) {
    int withAll = 0;
    for (int i = 0; i < rounds; i++) {
      now += apartNanos;
      withAll += fastest.onRound(VOTERS, now).isEmpty() ? 1 : 0;
      fastest.onConfirmed(Set.of(ONE, TWO));
    }
    return withAll;
  }

  @Test
  void aGroupWithFewRoundsAlwaysQueriesAll() {
    assertThat(roundsWithAll(100, 3 * MILLISECOND)).isEqualTo(100);
  }

  @Test
  void aBusyGroupQueriesAllOnceInEachWindow() {
    assertThat(roundsWithAll(20, MILLISECOND)).isEqualTo(20);
    assertThat(roundsWithAll(100, MILLISECOND)).isEqualTo(5);
  }

  @Test
  void allAreQueriedAgainAfterAStall() {
    var _ = roundsWithAll(50, MILLISECOND);
    now += 100 * MILLISECOND;

    assertThat(roundsWithAll(20, MILLISECOND)).isEqualTo(20);
  }

  @Test
  void allAreQueriedIfTheFastestAreNoMajorityAnyMore() {
    var _ = roundsWithAll(50, MILLISECOND);
    Quorum moved = new Quorum(List.of(List.of(ONE, THREE, new ReplicaId(4, 14))));

    assertThat(fastest.onRound(VOTERS, now)).contains(Set.of(ONE, TWO));
    assertThat(fastest.onRound(moved, now)).isEmpty();
  }
}
