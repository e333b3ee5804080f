package io.quorate.region.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A frozen right region requests the result of its merge, after the left region was merged into a third one. */
final class MergeLoopTest {
  private static final RegionDescriptor LEFT = region(2);
  private static final RegionDescriptor RIGHT = region(3);
  private static final MergeMessage REQUEST =
      new MergeMessage(MergeMessage.Kind.HOW_DID_IT_END, LEFT.id(), 5, RIGHT.id(), RIGHT.epoch());

  @Test
  void theSuccessorReportsAnAbortedMerge() {
    assertThat(responsesOfTheSuccessor(MergeState.NONE))
        .containsExactly(REQUEST.as(MergeMessage.Kind.ABORTED));
  }

  @Test
  void theSuccessorNeverReportsACommittedMergeAsAborted() {
    assertThat(responsesOfTheSuccessor(MergeState.NONE.committed(5, RIGHT, MergeState.NONE)))
        .isEmpty();
  }

  private static List<MergeMessage> responsesOfTheSuccessor(MergeState left) {
    Store store = new Store(
        new Replica(region(1), MergeState.NONE.committed(9, LEFT, left)), new ArrayList<>());
    new MergeLoop(store, MergeLimits.defaults(), Runnable::run, () -> 0).heard(2, REQUEST.encode());
    return store.sent();
  }

  private static RegionDescriptor region(long id) {
    return new RegionDescriptor(
        new RegionId(id), KeyRange.ALL, RegionEpoch.FIRST, List.of(Peer.voter(1, id + 100)));
  }

  private record Replica(RegionDescriptor descriptor, MergeState mergeState)
      implements MergingRegion {
    @Override
    public boolean leading() {
      return false;
    }

    @Override
    public Optional<String> failure() {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Outcome.Merge> merge(MergeStep step) {
      throw new AssertionError("a follower proposed " + step);
    }
  }

  private record Store(Replica only, List<MergeMessage> sent) implements MergeLoop.StoreContext {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public List<Replica> regions() {
      return List.of(only);
    }

    @Override
    public Optional<Replica> region(RegionId id) {
      return Optional.of(only).filter(replica -> replica.descriptor().id().equals(id));
    }

    @Override
    public void say(StoreId store, byte[] bytes) {
      sent.add(MergeMessage.decode(bytes));
    }

    @Override
    public void sync() {}
  }
}
