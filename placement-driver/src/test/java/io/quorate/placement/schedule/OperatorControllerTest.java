package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionHealth;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegionLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks the commands of operators after each heartbeat. */
class OperatorControllerTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Peer ONE = Peer.voter(1, 11);
  private static final Peer TWO = Peer.voter(2, 12);
  private static final Peer THREE = Peer.voter(3, 13);
  private static final Peer NEW_LEARNER = new Peer(new StoreId(4), 99, PeerRole.LEARNER);
  private static final Peer NEW_VOTER = Peer.voter(4, 99);

  private final OperatorController operatorController =
      new OperatorController(ScheduleConfig.defaults());
  private final RegionInfo start = region(1, 1, Set.of(), ONE, ONE, TWO, THREE);
  private final Operator move = new Operator(
      "test",
      Operator.Kind.REGION,
      start,
      List.of(
          new Step.AddLearner(new StoreId(4), 0),
          new Step.Promote(new StoreId(4)),
          new Step.TransferLeader(new StoreId(1), new StoreId(4)),
          new Step.Remove(ONE)),
      "a test");

  private static RegionInfo region(
      long version, long membership, Set<Long> pending, Peer leader, Peer... peers) {
    return new RegionInfo(
        new RegionDescriptor(
            new RegionId(7),
            KeyRange.of(Bytes.utf8("a"), Bytes.utf8("m")),
            new RegionEpoch(version, membership),
            List.of(peers)),
        Optional.of(leader),
        1,
        30L << 20,
        1,
        new RegionHealth(Map.of(), pending, 0),
        RegionLoad.NONE);
  }

  private String admit(Operator operator, RegionInfo now, long at) {
    return operatorController.admit(operator, now, () -> 99, at).orElse("");
  }

  private String onMessage(RegionInfo region, long at) {
    return operatorController
        .onReport(region, at)
        .map(dispatch -> "s" + dispatch.store() + " "
            + dispatch.order().toString().replaceAll("\\s+", " ").strip())
        .orElse("");
  }

  private OperatorController.Progress last() {
    return operatorController.ended(1).get(0);
  }

  @Test
  void eachStepOfAMoveIsConfirmedByAHeartbeat() {
    assertThat(admit(move, start, 0)).isEmpty();
    assertThat(onMessage(start, 0))
        .startsWith("s1")
        .contains("replica_id: 99")
        .doesNotContain("change: ");
    // The command was sent recently. It is repeated only after the resend interval.
    assertThat(onMessage(start, SECOND)).isEmpty();
    assertThat(onMessage(start, 3 * SECOND)).contains("replica_id: 99");
    // The learner is a member but has no data yet.
    assertThat(onMessage(region(1, 2, Set.of(99L), ONE, ONE, TWO, THREE, NEW_LEARNER), 4 * SECOND))
        .isEmpty();
    assertThat(onMessage(region(1, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER), 5 * SECOND))
        .contains("change: PROMOTE");
    assertThat(onMessage(region(1, 3, Set.of(), ONE, ONE, TWO, THREE, NEW_VOTER), 6 * SECOND))
        .contains("transfer_leader")
        .contains("membership: 3");
    assertThat(onMessage(region(1, 3, Set.of(), NEW_VOTER, ONE, TWO, THREE, NEW_VOTER), 7 * SECOND))
        .startsWith("s4")
        .contains("change: REMOVE");
    assertThat(onMessage(region(1, 4, Set.of(), NEW_VOTER, TWO, THREE, NEW_VOTER), 8 * SECOND))
        .isEmpty();
    assertThat(last().state()).isEqualTo(OperatorController.State.SUCCESS);
    assertThat(operatorController.running()).isEmpty();
  }

  @Test
  void jointChangeIsCancelledWhenAnyOfItsLearnersIsLost() {
    Peer second = new Peer(new StoreId(5), 98, PeerRole.LEARNER);
    RegionInfo region = region(1, 3, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER, second);
    List<Step> steps =
        List.of(new Step.Promote(NEW_LEARNER.store()), new Step.Promote(second.store()));
    assertThat(
            admit(new Operator("test", Operator.Kind.REPLICA, region, steps, "a test"), region, 0))
        .isEmpty();
    Predicate<StoreId> lost = second.store()::equals;

    operatorController.tick(
        operatorController.running(), id -> Optional.of(region), lost, lost, SECOND);

    assertThat(operatorController.running()).isEmpty();
    assertThat(last().detail()).isEqualTo("store 5 is down or being drained");
  }

  @Test
  void replicaThatBecameLeaderTransfersLeadershipBeforeRemoval() {
    admit(move, start, 0);
    onMessage(region(1, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER), 1);
    onMessage(region(1, 3, Set.of(), TWO, ONE, TWO, THREE, NEW_VOTER), 2);
    assertThat(onMessage(region(1, 3, Set.of(), ONE, ONE, TWO, THREE, NEW_VOTER), 3))
        .startsWith("s1")
        .contains("transfer_leader")
        .contains("store_id: 2");
  }

  @Test
  void rateOfAContinuedMoveCountsOnlyItsOwnBytes() {
    RegionInfo moving = region(1, 2, Set.of(99L), ONE, ONE, TWO, THREE, NEW_LEARNER);
    List<Step> steps = List.of(new Step.AddLearner(NEW_LEARNER.store(), 99));
    admit(new Operator("test", Operator.Kind.REPLICA, moving, steps, "a test"), moving, 0);
    CopyTracker copies = operatorController.copies();

    copies.onReports((store, region) -> 15 << 20);
    copies.onReports((store, region) -> 20 << 20);

    assertThat(copies.total(0, 5 * SECOND))
        .isEqualTo(new MoveBacklog(10 << 20, Optional.of(Duration.ofSeconds(10))));
  }

  @Test
  void commandIsRepeatedAtOnceAfterASplit() {
    admit(move, start, 0);
    onMessage(start, 0);

    assertThat(onMessage(region(2, 1, Set.of(), ONE, ONE, TWO, THREE), 1))
        .contains("replica_id: 99", "version: 2");
  }

  @Test
  void aSplitInProgressDoesNotEndAMove() {
    admit(move, start, 0);
    assertThat(onMessage(region(2, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER), 1))
        .contains("PROMOTE")
        .contains("version: 2");
  }

  @Test
  void membersChangedByAnotherHandEndIt() {
    admit(move, start, 0);
    assertThat(onMessage(region(1, 2, Set.of(), ONE, ONE, TWO), 1)).isEmpty();
    assertThat(last().state()).isEqualTo(OperatorController.State.CANCELLED);
    assertThat(last().detail()).contains("changed by another process");
    assertThat(operatorController.busy(2).resting()).containsKey(new RegionId(7));
    assertThat(operatorController.busy(11 * SECOND).resting()).isEmpty();
  }

  @Test
  void mergeReservesBothRegionsAndIsCancelledIfTheRightOneChanges() {
    RegionDescriptor right = new RegionDescriptor(
        new RegionId(8),
        KeyRange.of(Bytes.utf8("zz"), Bytes.EMPTY),
        new RegionEpoch(3, 1),
        start.descriptor().peers());
    RegionInfo then = new RegionInfo(right, Optional.empty(), 1, 0, 0);
    Operator merge = new Operator(
        "test", Operator.Kind.MERGE, start, List.of(new Step.Merge(right)), "small and adjacent");
    assertThat(admit(merge, start, 0)).isEmpty();
    assertThat(operatorController.busy(0).running())
        .containsKeys(start.descriptor().id(), right.id());
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(id.equals(right.id()) ? then : start),
        store -> false,
        store -> false,
        SECOND);
    assertThat(operatorController.running()).hasSize(1);
    RegionInfo later = new RegionInfo(
        new RegionDescriptor(right.id(), right.range(), new RegionEpoch(4, 1), List.of()),
        Optional.empty(),
        1,
        0,
        0);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(id.equals(right.id()) ? later : start),
        store -> false,
        store -> false,
        2 * SECOND);
    assertThat(last().state()).isEqualTo(OperatorController.State.CANCELLED);
    assertThat(last().detail()).contains("has changed");
  }

  @Test
  void mergeIsCancelledIfALearnerWasAddedFirst() {
    RegionDescriptor right = new RegionDescriptor(
        new RegionId(8),
        KeyRange.of(Bytes.utf8("zz"), Bytes.EMPTY),
        new RegionEpoch(3, 1),
        start.descriptor().peers());
    RegionInfo rightNow = new RegionInfo(right, Optional.empty(), 1, 0, 0);
    RegionInfo joined = region(1, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER);
    Operator merge = new Operator(
        "test",
        Operator.Kind.MERGE,
        joined,
        List.of(new Step.Merge(right)),
        "requested by an administrator");
    assertThat(admit(merge, joined, 0)).isEmpty();
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(id.equals(right.id()) ? rightNow : joined),
        store -> false,
        store -> false,
        SECOND);
    assertThat(operatorController.running())
        .as("its store refuses the merge for ever")
        .isEmpty();
    assertThat(last().state()).isEqualTo(OperatorController.State.CANCELLED);
    assertThat(last().detail()).contains("only voters");
  }

  @Test
  void aStepThatIsNotSeenDoneTimesOut() {
    admit(move, start, 0);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(start),
        store -> false,
        store -> false,
        9 * 60 * SECOND);
    assertThat(operatorController.running()).hasSize(1);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(start),
        store -> false,
        store -> false,
        10 * 60 * SECOND);
    assertThat(last().state()).isEqualTo(OperatorController.State.TIMEOUT);
  }

  @Test
  void promotionHasTheTimeToCatchUp() {
    RegionInfo added = region(1, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER);
    admit(move, start, 0);
    assertThat(onMessage(added, 0)).contains("PROMOTE");

    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(added),
        store -> false,
        store -> false,
        9 * 60 * SECOND);

    assertThat(operatorController.running()).hasSize(1);
  }

  @Test
  void abandonedTargetOrRemovedRegionEndsTheOperator() {
    admit(move, start, 0);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(start),
        store -> store.value() == 4,
        store -> true,
        1);
    assertThat(last().detail()).contains("store 4 is down");
    admit(move, start, 11 * SECOND);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.empty(),
        store -> false,
        store -> false,
        12 * SECOND);
    assertThat(last().detail()).contains("no longer exists");
  }

  /**
   * A transfer to a store that is down must not block the region for operator-step-timeout and the
   * following pause.
   */
  @Test
  void leadershipWaitSkipsASilentStore() {
    Operator transfer = new Operator(
        "test",
        Operator.Kind.LEADER,
        start,
        List.of(new Step.TransferLeader(new StoreId(1), new StoreId(2))),
        "a test");
    admit(transfer, start, 0);
    assertThat(tick(store -> store.value() == 3, SECOND)).hasSize(1);
    assertThat(tick(store -> store.value() == 2, 2 * SECOND)).isEmpty();
    assertThat(last().detail()).contains("store 2").contains("not up");
    assertThat(operatorController.busy(2 * SECOND).resting())
        .as("its repair need not wait")
        .isEmpty();
  }

  @Test
  void aReplicaIsWaitedForByAStoreThatIsSilentForAMoment() {
    admit(move, start, 0);
    assertThat(tick(store -> store.value() == 4, SECOND)).hasSize(1);
    RegionInfo learns = region(1, 2, Set.of(), ONE, ONE, TWO, THREE, NEW_LEARNER);
    onMessage(learns, 2 * SECOND);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(learns),
        store -> false,
        store -> store.value() == 4,
        3 * SECOND);
    assertThat(operatorController.running()).as("the promotion waits, too").hasSize(1);
    operatorController.tick(
        operatorController.running(),
        id -> Optional.of(learns),
        store -> store.value() == 4,
        store -> true,
        4 * SECOND);
    assertThat(last().detail()).contains("store 4 is down");
  }

  /** Returns the operators that are still running while these stores are silent. */
  private Collection<OperatorController.Progress> tick(Predicate<StoreId> silent, long at) {
    operatorController.tick(
        operatorController.running(), id -> Optional.of(start), store -> false, silent, at);
    return operatorController.running();
  }

  @Test
  void oneAtATimeAndOnlyForThePlannedEpoch() {
    assertThat(admit(move, region(2, 1, Set.of(), ONE, ONE, TWO, THREE), 0)).contains("epoch 2.1");
    assertThat(admit(move, start, 0)).isEmpty();
    assertThat(admit(move, start, 0)).contains("in progress");
    Operator byHand = new Operator("operator", Operator.Kind.ADMIN, start, move.steps(), "by hand");
    assertThat(admit(byHand, start, 1)).isEmpty();
    assertThat(last().state()).isEqualTo(OperatorController.State.REPLACED);
    assertThat(operatorController.cancel(new RegionId(7), "asked", 2)).isTrue();
    assertThat(operatorController.cancel(new RegionId(7), "asked", 2)).isFalse();
  }

  @Test
  void storesTakeOnlySoManyAMinute() {
    int admitted = 0;
    long at = 0;
    for (int i = 0; i < 600; i++) {
      at += SECOND / 10;
      if (operatorController.quota(new StoreId(4), at).add() > 0) {
        RegionInfo region = region(1, 1, Set.of(), ONE, ONE, TWO, THREE);
        operatorController.cancel(new RegionId(7), "again", at);
        assertThat(admit(move, region, at)).isEmpty();
        admitted++;
      }
    }
    assertThat(admitted).isBetween(15, 20);
  }

  @Test
  void historyIsBounded() {
    List<Long> numbers = new ArrayList<>();
    for (int i = 0; i < 1_500; i++) {
      admit(move, start, i);
      operatorController.cancel(new RegionId(7), "again", i);
    }
    operatorController.ended(10_000).forEach(progress -> numbers.add(progress.number()));
    assertThat(numbers).hasSize(1_000).startsWith(1_500L, 1_499L);
  }

  @Test
  void aSlowTransferPausesItsTargetForAllRegionsAndThePauseDoubles() {
    StoreId target = TWO.store();
    long failed = failTransfer(0);
    assertThat(last().state()).isEqualTo(OperatorController.State.TIMEOUT);
    assertThat(share(target, failed + 9 * SECOND)).isZero();
    assertThat(share(THREE.store(), failed)).isEqualTo(1);
    assertThat(share(target, failed + 20 * SECOND)).isEqualTo(0.5);

    long again = failTransfer(failed + 20 * SECOND);
    assertThat(share(target, again + 19 * SECOND)).isZero();
    assertThat(share(target, again + 40 * SECOND)).isEqualTo(1);
  }

  @Test
  void aStoreThatStartedLaterThanTheOthersRampsUp() {
    Duration uptime = Duration.ofSeconds(5);
    assertThat(operatorController
            .quota(TWO.store(), uptime, Duration.ofHours(1), 0)
            .leaderShare())
        .isEqualTo(0.25);
    assertThat(operatorController.quota(TWO.store(), uptime, uptime, 0).leaderShare())
        .isEqualTo(1);
  }

  private double share(StoreId store, long at) {
    return operatorController.quota(store, at).leaderShare();
  }

  private long failTransfer(long at) {
    Operator transfer = new Operator(
        BalanceLeaders.NAME,
        Operator.Kind.LEADER,
        start,
        List.of(new Step.TransferLeader(ONE.store(), TWO.store())),
        "a test");
    assertThat(admit(transfer, start, at)).isEmpty();
    long late = at + LeaderRamp.TRANSFER_NANOS;
    assertThat(operatorController.tick(
            operatorController.running(),
            id -> Optional.of(start),
            any -> false,
            any -> false,
            late))
        .isEmpty();
    return late;
  }
}
