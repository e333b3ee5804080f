package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.LostAddress;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.cluster.ReplayResult;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class AddressClaimTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final StoreId OLD = new StoreId(1);

  private ClusterImage image = ClusterImage.EMPTY
      .with(new InitCluster(7, 1))
      .image()
      .with(new RegisterStore(store(0, 101, "a:1", "a:2")))
      .image()
      .with(new RegisterStore(store(0, 102, "b:1", "b:2")))
      .image();

  private static StoreDescriptor store(long id, long incarnation, String client, String peer) {
    return new StoreDescriptor(new StoreId(id), incarnation, client, peer, Map.of(), State.UP);
  }

  private AddressClaim evaluate(StoreDescriptor newcomer, int silentSeconds, int waitedSeconds) {
    return AddressClaim.judge(
        image,
        newcomer,
        id -> new AddressClaim.Contact(true, Duration.ofSeconds(silentSeconds)),
        Duration.ofSeconds(waitedSeconds),
        TIMEOUT);
  }

  /** Applies the steps like the leader and returns their number. */
  private int takeOver(StoreDescriptor newcomer) {
    int steps = 0;
    while (evaluate(newcomer, 10, 0) instanceof AddressClaim.Release release) {
      ReplayResult replayResult = image.with(release.next());
      assertThat(replayResult.proposalResult()).isNotInstanceOf(ProposalResult.Refused.class);
      image = replayResult.image();
      assertThat(++steps).isLessThan(8);
    }
    assertThat(evaluate(newcomer, 10, 0)).isInstanceOf(AddressClaim.Free.class);
    return steps;
  }

  @Test
  void aLostStoreIsDrainedUnderItsOldIdAndTheNewOneGetsANewId() {
    StoreDescriptor newcomer = store(0, 999, "a:1", "a:2");
    assertThat(takeOver(newcomer)).isEqualTo(2);
    ReplayResult joined = image.with(new RegisterStore(newcomer));
    assertThat(joined.proposalResult()).isEqualTo(new ProposalResult.Given(3));
    StoreDescriptor old = Objects.requireNonNull(joined.image().stores().get(OLD));
    assertThat(old.incarnation()).isEqualTo(101);
    assertThat(old.state()).isEqualTo(State.DRAINING);
    assertThat(LostAddress.isLost(old.clientAddress())).isTrue();
  }

  @Test
  void equalLoopbackAddressesOfServersOnDifferentMachinesIdentifyNoStore() {
    StoreDescriptor first = server(1, "127.0.0.1:2379", "m1:2380");
    image = image.with(new RegisterStore(first)).image();
    assertThat(AddressClaim.withSameLoopback(image, server(2, "127.0.0.1:22379", "m2:2380")))
        .as("a published port")
        .isEmpty();
    assertThat(AddressClaim.withSameLoopback(image, server(2, "127.0.0.1:2379", "m1:2380")))
        .as("a new disk")
        .isEmpty();
    assertThat(AddressClaim.withSameLoopback(image, server(2, "127.0.0.1:2379", "127.0.0.1:2380")))
        .as("one machine")
        .isEmpty();

    StoreDescriptor twin = AddressClaim.withSameLoopback(
            image, server(2, "127.0.0.1:2379", "m2:2380"))
        .orElseThrow();
    image = image.with(new RegisterStore(AddressClaim.atPeerAddress(twin))).image();
    assertThat(image.stores().values())
        .extracting(StoreDescriptor::clientAddress)
        .containsExactly("a:1", "b:1", "m1:2380");
    assertThat(AddressClaim.withSameLoopback(image, server(3, "127.0.0.1:2379", "m3:2380")))
        .isPresent();
  }

  private static StoreDescriptor server(long incarnation, String client, String peer) {
    return new StoreDescriptor(
        StoreId.NONE, incarnation, client, peer, Map.of(ServerMembers.LABEL, "m"), State.UP);
  }

  @Test
  void aStoreInMaintenanceAndTwoOwnersAtOnceAreReleased() {
    image = image.with(new ChangeStoreState(OLD, State.UP, State.MAINTENANCE)).image();
    assertThat(takeOver(store(0, 999, "a:1", "b:2"))).isEqualTo(5);
  }

  @Test
  void aLivingStoreKeepsItsAddress() {
    StoreDescriptor second = store(0, 999, "c:1", "a:1");
    assertThat(evaluate(second, 0, 0)).isInstanceOf(AddressClaim.Undecided.class);
    assertThat(evaluate(second, 9, 12)).isInstanceOf(AddressClaim.Undecided.class);
    assertThat(evaluate(second, 1, 5))
        .isInstanceOfSatisfying(
            AddressClaim.Taken.class,
            taken -> assertThat(taken.message()).contains("a:1 belongs to store 1, which is up"));
  }

  @Test
  void retriedRegistrationDoesNotConflictWithItself() {
    assertThat(evaluate(store(0, 101, "a:1", "a:2"), 0, 0)).isInstanceOf(AddressClaim.Free.class);
    assertThat(evaluate(store(0, 999, "c:1", "c:2"), 0, 0)).isInstanceOf(AddressClaim.Free.class);
  }

  @Test
  void storeMovesOnlyWhenItNoLongerRunsAtItsAddress() {
    StoreStatus.Builder original =
        StoreStatus.newBuilder().setStore(Wire.store(store(1, 101, "a:1", "a:2")));
    StoreDescriptor copy = store(1, 101, "c:1", "c:2");
    assertThat(AddressClaim.judgeMove(copy, original.setUnresponsive(true).build(), TIMEOUT))
        .as("a new leader")
        .isInstanceOf(AddressClaim.Undecided.class);
    original.setStats(StoreStats.getDefaultInstance());
    assertThat(AddressClaim.judgeMove(copy, original.build(), Duration.ZERO))
        .isInstanceOf(AddressClaim.Free.class);
    original.setUnresponsive(false);
    assertThat(AddressClaim.judgeMove(copy, original.build(), Duration.ZERO))
        .isInstanceOf(AddressClaim.Undecided.class);
    assertThat(AddressClaim.judgeMove(copy, original.build(), TIMEOUT))
        .isInstanceOf(AddressClaim.Taken.class);
    StoreDescriptor same = store(1, 101, "a:1", "a:2");
    assertThat(AddressClaim.judgeMove(same, original.build(), TIMEOUT))
        .as("a clone with the same addresses")
        .isInstanceOf(AddressClaim.Undecided.class);
    assertThat(AddressClaim.judgeMove(same, original.setUnresponsive(true).build(), Duration.ZERO))
        .as("a restart")
        .isInstanceOf(AddressClaim.Free.class);
    assertThat(AddressClaim.judgeMove(same, original.clearStats().build(), Duration.ZERO))
        .as("a restart of the whole cluster")
        .isInstanceOf(AddressClaim.Free.class);
  }
}
