package io.quorate.region.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A merge starts only for the ranges and members for which it was planned. */
final class MergeStepTest {
  private static final RegionEpoch CURRENT = new RegionEpoch(2, 2);
  private static final RegionDescriptor LEFT = region(1, "a", "m");
  private static final RegionDescriptor RIGHT = region(2, "m", "z");

  private static RegionDescriptor region(long id, String start, String end) {
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.of(Bytes.utf8(start), Bytes.utf8(end)),
        CURRENT,
        List.of(Peer.voter(1, id + 100)));
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void leftRegionPreparesOnlyAtThePlannedEpoch(long version, long membership) {
    assertThat(new MergeStep.Prepare(CURRENT, RIGHT).judge(5, LEFT, MergeState.NONE))
        .isInstanceOf(Outcome.Merge.class);
    assertThat(new MergeStep.Prepare(new RegionEpoch(version, membership), RIGHT)
            .judge(5, LEFT, MergeState.NONE))
        .isEqualTo(new Outcome.EpochMismatch(LEFT));
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "2, 1"})
  void rightRegionFreezesOnlyAtThePlannedEpoch(long version, long membership) {
    assertThat(new MergeStep.Freeze(CURRENT, LEFT.id(), 5).judge(9, RIGHT, MergeState.NONE))
        .isInstanceOf(Outcome.Merge.class);
    assertThat(new MergeStep.Freeze(new RegionEpoch(version, membership), LEFT.id(), 5)
            .judge(9, RIGHT, MergeState.NONE))
        .isEqualTo(new Outcome.EpochMismatch(RIGHT));
  }
}
