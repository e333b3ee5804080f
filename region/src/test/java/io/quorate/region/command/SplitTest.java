package io.quorate.region.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SplitTest {
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(7),
      KeyRange.of(Bytes.utf8("b"), Bytes.utf8("x")),
      new RegionEpoch(3, 2),
      List.of(Peer.voter(1, 71), Peer.voter(2, 72)));

  private static Split.NewRegion part(String end, long id) {
    return new Split.NewRegion(
        Bytes.utf8(end), new RegionId(id), List.of(id * 10 + 1, id * 10 + 2));
  }

  private static Split split(Split.NewRegion... newRegions) {
    return new Split(REGION.epoch(), List.of(newRegions));
  }

  @Test
  void theLastPartKeepsTheIdAndAllGetTheSameNewVersion() {
    Outcome.Split done = (Outcome.Split) split(part("f", 8), part("m", 9)).judge(REGION);

    RegionEpoch epoch = new RegionEpoch(5, 2);
    assertThat(done.children())
        .containsExactly(
            new RegionDescriptor(
                new RegionId(8),
                KeyRange.of(Bytes.utf8("b"), Bytes.utf8("f")),
                epoch,
                List.of(Peer.voter(1, 81), Peer.voter(2, 82))),
            new RegionDescriptor(
                new RegionId(9),
                KeyRange.of(Bytes.utf8("f"), Bytes.utf8("m")),
                epoch,
                List.of(Peer.voter(1, 91), Peer.voter(2, 92))));
    assertThat(done.parent())
        .isEqualTo(new RegionDescriptor(
            REGION.id(), KeyRange.of(Bytes.utf8("m"), Bytes.utf8("x")), epoch, REGION.peers()));
  }

  @Test
  void epochMismatchReturnsTheCurrentRegion() {
    for (RegionEpoch other : List.of(new RegionEpoch(2, 2), new RegionEpoch(3, 1))) {
      assertThat(new Split(other, List.of(part("f", 8))).judge(REGION))
          .isEqualTo(new Outcome.EpochMismatch(REGION));
    }
  }

  @Test
  void invalidSplitKeysAreRefused() {
    List<Split> bad = List.of(
        split(),
        split(part("b", 8)),
        split(part("a", 8)),
        split(part("x", 8)),
        split(part("z", 8)),
        split(part("f", 8), part("f", 9)),
        split(part("m", 8), part("f", 9)));
    assertThat(bad)
        .allSatisfy(one -> assertThat(one.judge(REGION)).isInstanceOf(Outcome.Refused.class));
  }

  @Test
  void idsThatAreTakenOrMissingAreRefused() {
    Split.NewRegion alone = new Split.NewRegion(Bytes.utf8("f"), new RegionId(8), List.of(81L));
    List<Split> bad = List.of(split(part("f", 7)), split(part("f", 8), part("m", 8)), split(alone));
    assertThat(bad)
        .allSatisfy(one -> assertThat(one.judge(REGION)).isInstanceOf(Outcome.Refused.class));
  }

  @Test
  void entriesAreReadAsTheyWereWritten() {
    Split split = split(part("f", 8), part("m", 9));
    assertThat(LogCodec.decodeAny(ControlCodec.encode(split))).isEqualTo(split);
    ComputeChecksum compute = new ComputeChecksum(99);
    assertThat(LogCodec.decodeAny(ControlCodec.encode(compute))).isEqualTo(compute);
    VerifyChecksum verify = new VerifyChecksum(12, -5, 3);
    assertThat(LogCodec.decodeAny(ControlCodec.encode(verify))).isEqualTo(verify);
  }
}
