package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.RegionId;
import org.junit.jupiter.api.Test;

/** Checks which ids the new replicas of a region may receive. */
class ReplicaIdsTest {
  private final ReplicaIds ids = new ReplicaIds();

  @Test
  void aBlockThatArrivesAfterALaterOneIsNotUsed() {
    ids.give(2_000, 1_000);
    long taken = ids.take();

    ids.give(1_000, 1_000);

    assertThat(ids.take()).isGreaterThan(taken);
  }

  @Test
  void nothingIsGivenBeforeABlockIsThere() {
    assertThat(ids.isLow(new RegionId(7), 1)).isTrue();
    assertThat(ids.suffices(new RegionId(7), 1)).isFalse();
    assertThatThrownBy(ids::take).isInstanceOf(IllegalStateException.class);
    // An operator that adds no replica needs no ids.
    assertThat(ids.suffices(new RegionId(7), 0)).isTrue();
  }

  @Test
  void blockIsGivenInOrderAndToItsEnd() {
    ids.give(1_020, 1_000);
    RegionId old = new RegionId(7);
    assertThat(ids.isLow(old, 1)).isFalse();
    for (long expected = 21; expected <= 1_020; expected++) {
      assertThat(ids.suffices(old, 1)).isTrue();
      assertThat(ids.take()).isEqualTo(expected);
    }
    assertThat(ids.suffices(old, 1)).isFalse();
    assertThat(ids.isLow(old, 1)).isTrue();
  }

  /**
   * If a region is created after the block was allocated, its replicas have greater ids than the
   * rest of the block. Its next replica must not get a smaller id. A store that had one of the
   * first replicas would take the new one for that one and reject it.
   */
  @Test
  void regionBornAfterTheBlockNeedsALaterOne() {
    ids.give(1_020, 1_000);
    RegionId child = new RegionId(1_021);
    assertThat(ids.suffices(child, 1)).isFalse();
    assertThat(ids.isLow(child, 1)).isTrue();
    assertThat(ids.suffices(new RegionId(7), 1)).isTrue();
    // 1021 to 1024 are the ids of the region and its first replicas.
    ids.give(2_024, 1_000);
    assertThat(ids.suffices(child, 1)).isTrue();
    assertThat(ids.take()).isEqualTo(1_025);
  }

  @Test
  void nextLeaderBeginsWithNone() {
    ids.give(1_020, 1_000);
    ids.forget();
    assertThat(ids.suffices(new RegionId(7), 1)).isFalse();
  }
}
