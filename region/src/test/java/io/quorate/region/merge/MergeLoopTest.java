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

/** What a store responds to the messages of a merge. */
final class MergeLoopTest {
  private static final String SYNC = "sync";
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

  @Test
  void messageOfAnotherTypeIsNotTakenForAMerge() {
    Store store = new Store(List.of(), new ArrayList<>());
    MergeLoop loop = new MergeLoop(store, MergeLimits.defaults(), Runnable::run, () -> 0);
    assertThat(loop.onStoreMessage(2, REQUEST.encode())).isTrue();
    assertThat(loop.onStoreMessage(2, new byte[] {99, 0})).isFalse();
    assertThat(loop.onStoreMessage(2, new byte[0])).isFalse();
  }

  @Test
  void aStoreSyncsBeforeItConfirmsAFrozenRegion() {
    MergeState begun = new MergeState(
        Optional.of(new MergeState.Pending(5, LEFT.epoch(), RIGHT)),
        Optional.empty(),
        List.of(),
        List.of());
    MergeState frozen = new MergeState(
        Optional.empty(), Optional.of(new MergeState.Frozen(LEFT.id(), 5)), List.of(), List.of());

    assertThat(actions(
            REQUEST.as(MergeMessage.Kind.FREEZE),
            new Replica(LEFT, begun),
            new Replica(RIGHT, frozen)))
        .containsExactly(SYNC, REQUEST.as(MergeMessage.Kind.FROZEN));
  }

  /**
   * A frozen right region requests the result of its merge, after the left region was merged into a
   * third one.
   */
  private static List<Object> responsesOfTheSuccessor(MergeState left) {
    return actions(REQUEST, new Replica(region(1), MergeState.NONE.committed(9, LEFT, left)));
  }

  /** Returns the messages that a store with these replicas sends, and its syncs. */
  private static List<Object> actions(MergeMessage received, Replica... replicas) {
    Store store = new Store(List.of(replicas), new ArrayList<>());
    new MergeLoop(store, MergeLimits.defaults(), Runnable::run, () -> 0)
        .onStoreMessage(2, received.encode());
    return store.actions();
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

  private record Store(List<Replica> regions, List<Object> actions)
      implements MergeLoop.StoreContext {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public Optional<Replica> region(RegionId id) {
      return regions.stream()
          .filter(replica -> replica.descriptor().id().equals(id))
          .findFirst();
    }

    @Override
    public void sendMessage(StoreId store, byte[] bytes) {
      actions.add(MergeMessage.decode(bytes));
    }

    @Override
    public void sync() {
      actions.add(SYNC);
    }
  }
}
