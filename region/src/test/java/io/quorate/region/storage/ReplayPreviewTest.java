package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.DatabaseReader;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.ControlCodec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplayPreviewTest {
  private static final Bytes MIDDLE = Bytes.utf8("m");
  private static final RegionDescriptor LEFT = new RegionDescriptor(
      new RegionId(1),
      KeyRange.of(Bytes.EMPTY, MIDDLE),
      RegionEpoch.FIRST,
      List.of(Peer.voter(1, 11)));

  private final ReplayPreview preview = new ReplayPreview(LEFT, MergeState.NONE, 0, 0);
  private long index;

  private void addSecondVoter(boolean joint) {
    preview.add(new DatabaseReader.Entry(
        ++index,
        1,
        Optional.of(Membership.ofVoters(List.of(new ReplicaId(1, 11), new ReplicaId(2, 12)))),
        joint,
        Bytes.EMPTY));
  }

  private void add(byte[] data) {
    preview.add(new DatabaseReader.Entry(
        ++index, 1, Optional.empty(), /* joint= */ false, Bytes.wrap(data)));
  }

  @Test
  void splitHasTheMembersThatPrecedeItInTheLog() {
    addSecondVoter(/* joint= */ true);
    assertThat(preview.region()).isEqualTo(LEFT);
    assertThat(preview.joint().orElseThrow().peers()).hasSize(2);

    addSecondVoter(/* joint= */ false);
    // Each new leader repeats the configuration.
    addSecondVoter(/* joint= */ false);
    add(ControlCodec.encode(new Split(
        new RegionEpoch(1, 2),
        List.of(new Split.NewRegion(Bytes.utf8("c"), new RegionId(2), List.of(21L, 22L))))));

    assertThat(preview.joint()).isEmpty();
    assertThat(preview.region().range()).isEqualTo(KeyRange.of(Bytes.utf8("c"), MIDDLE));
    assertThat(preview.children())
        .flatExtracting(RegionDescriptor::peers)
        .containsExactly(Peer.voter(1, 21), Peer.voter(2, 22));
  }

  @Test
  void mergeCountsFromItsCommit() {
    add(ControlCodec.encode(new MergeStep.Prepare(
        RegionEpoch.FIRST,
        new RegionDescriptor(
            new RegionId(2),
            KeyRange.of(MIDDLE, Bytes.EMPTY),
            RegionEpoch.FIRST,
            List.of(Peer.voter(1, 21))))));
    assertThat(preview.region()).isEqualTo(LEFT);

    add(ControlCodec.encode(new MergeStep.Commit(index)));
    assertThat(preview.region().range()).isEqualTo(KeyRange.ALL);
  }
}
