package io.quorate.placement.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.recovery.StuckRegion.State;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RecoveryPlannerTest {
  private static final Set<StoreId> LOST = Set.of(new StoreId(2), new StoreId(3));

  private final Map<RegionId, Map<StoreId, Optional<Survivor>>> reports = new HashMap<>();

  /** Returns a region whose replica on store s has the id 10 * id + s. */
  private static RegionDescriptor region(
      long id, String start, String end, long version, long membership, long... stores) {
    List<Peer> peers = Arrays.stream(stores)
        .mapToObj(store -> Peer.voter(store, 10 * id + store))
        .toList();
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.of(Bytes.utf8(start), Bytes.utf8(end)),
        new RegionEpoch(version, membership),
        peers);
  }

  private void report(long store, RegionDescriptor region, long logTerm, long logIndex) {
    reports
        .computeIfAbsent(region.id(), any -> new TreeMap<>())
        .put(
            new StoreId(store),
            Optional.of(new Survivor(
                new StoreId(store),
                10 * region.id().value() + store,
                region,
                logTerm,
                logIndex,
                logIndex,
                7,
                false)));
  }

  private void reportNothing(long store, long region) {
    reports
        .computeIfAbsent(new RegionId(region), any -> new TreeMap<>())
        .put(new StoreId(store), Optional.empty());
  }

  private List<StuckRegion> plan(RegionDescriptor... regions) {
    return new RecoveryPlanner(List.of(regions), LOST, reports).plan();
  }

  @Test
  void regionsWithAMajorityAreLeftAlone() {
    assertThat(plan(region(1, "", "m", 1, 1, 1, 2, 4), region(2, "m", "", 1, 1, 1, 4, 5)))
        .isEmpty();
  }

  @Test
  void soleSurvivorContinuesAboveAllRevisionsOfLostMembers() {
    RegionDescriptor region = region(1, "", "", 4, 6, 1, 2, 3);
    assertThat(plan(region))
        .singleElement()
        .satisfies(stuck -> assertThat(stuck.state()).isEqualTo(State.WAITING));
    report(1, region(1, "", "", 4, 5, 1, 2, 3), 2, 90);
    StuckRegion stuck = plan(region).get(0);
    assertThat(stuck.state()).isEqualTo(State.RECOVERABLE);
    assertThat(stuck.writesMayBeLost()).isTrue();
    StuckRegion.Order order = stuck.order().orElseThrow();
    assertThat(order.expected()).isEqualTo(new RegionEpoch(4, 5));
    assertThat(order.voters()).containsExactly(Peer.voter(1, 11));
    assertThat(order.least()).isEqualTo(new RegionEpoch(5, 1006));
  }

  @Test
  void theLongestLogOfTheLastTermLeadsAndAllSurvivorsStay() {
    RegionDescriptor region = region(1, "", "", 1, 1, 1, 2, 3, 4);
    report(1, region, 3, 900);
    report(4, region, 4, 200);
    StuckRegion stuck = plan(region).get(0);
    assertThat(stuck.survivors())
        .extracting(Survivor::store)
        .containsExactly(new StoreId(4), new StoreId(1));
    assertThat(stuck.order().orElseThrow().voters()).hasSize(2);
    // The lost voters may have removed store 1, and were then a majority of three.
    assertThat(stuck.writesMayBeLost()).isTrue();
  }

  @Test
  void regionWithoutSurvivorsIsLost() {
    RegionDescriptor region = region(1, "", "", 1, 1, 1, 2, 3);
    reportNothing(1, 1);
    assertThat(plan(region).get(0).state()).isEqualTo(State.GONE);
    assertThat(plan(region(2, "", "", 1, 1, 2, 3)).get(0).state()).isEqualTo(State.GONE);
  }

  @Test
  void survivorWithoutASplitReclaimsUnownedRanges() {
    RegionDescriptor child = region(2, "", "m", 2, 1, 2, 3);
    RegionDescriptor parent = region(1, "m", "", 2, 1, 1, 2, 3);
    report(1, region(1, "", "", 1, 1, 1, 2, 3), 2, 90);
    List<StuckRegion> plan = plan(child, parent);
    assertThat(plan).extracting(StuckRegion::state).containsExactly(State.RECOVERABLE, State.GONE);
    assertThat(plan.get(0).order().orElseThrow().least().version()).isEqualTo(3);
  }

  @Test
  void survivorWithoutASplitDoesNotClaimRangesOfOthers() {
    RegionDescriptor child = region(2, "", "m", 2, 1, 4, 5, 6);
    RegionDescriptor parent = region(1, "m", "", 2, 1, 1, 2, 3);
    report(1, region(1, "", "", 1, 1, 1, 2, 3), 2, 90);
    assertThat(plan(child, parent)).singleElement().satisfies(stuck -> {
      assertThat(stuck.state()).isEqualTo(State.BLOCKED);
      assertThat(stuck.order()).isEmpty();
      assertThat(stuck.detail()).contains("region 2 owns");
    });
  }

  @Test
  void bothSidesOfAMergeThatOnlyTheLostStoresHadAppliedGoOnAlone() {
    RegionDescriptor merged = region(1, "", "", 3, 1, 1, 2, 3);
    RegionDescriptor left = region(1, "", "m", 1, 1, 1, 2, 3);
    report(1, left, 2, 90);
    report(1, region(2, "m", "", 2, 1, 1, 2, 3), 2, 90);
    assertThat(plan(merged)).extracting(StuckRegion::state).containsOnly(State.RECOVERABLE);
    assertThat(plan(merged).get(1).order().orElseThrow().least().version())
        .as("above the merged region, which PD knows")
        .isEqualTo(4);

    // The left one is recovered, and PD still waits for the owner of the other keys.
    report(1, region(1, "", "m", 4, 1002, 1), 3, 92);
    assertThat(plan(merged)).singleElement().satisfies(stuck -> {
      assertThat(stuck.region().id()).isEqualTo(new RegionId(2));
      assertThat(stuck.state()).isEqualTo(State.RECOVERABLE);
    });
  }

  @Test
  void leftoverOfAMergedRegionIsNotStuck() {
    report(1, region(2, "m", "", 2, 1, 1, 2, 3), 2, 90);
    assertThat(plan(region(1, "", "", 3, 1, 1, 4, 5))).isEmpty();
  }

  @Test
  void regionUnknownToPdIsFoundThroughItsSurvivors() {
    RegionDescriptor whole = region(1, "", "", 1, 1, 1, 2, 3);
    report(1, region(1, "m", "", 2, 1, 1, 2, 3), 2, 90);
    report(1, region(2, "", "m", 2, 1, 1, 2, 3), 2, 90);
    assertThat(plan(whole))
        .extracting(StuckRegion::state)
        .containsExactly(State.RECOVERABLE, State.RECOVERABLE);
  }

  @Test
  void jointConfigurationNeedsBothMajorities() {
    RegionDescriptor alone = region(1, "", "", 1, 1, 1);
    report(1, alone, 2, 90);

    assertThat(new RecoveryPlanner(
                List.of(alone),
                LOST,
                reports,
                List.of(),
                Map.of(11L, region(1, "", "", 1, 2, 1, 2)))
            .plan())
        .extracting(StuckRegion::state)
        .containsExactly(State.RECOVERABLE);
  }

  @Test
  void voterWithoutDataDoesNotCompleteAMajority() {
    RegionDescriptor region = region(1, "", "", 1, 1, 1, 2, 4);
    report(1, region, 2, 90);
    assertThat(plan(region)).isEmpty();
    reportNothing(4, 1);

    assertThat(plan(region).get(0).order().orElseThrow().voters())
        .containsExactly(Peer.voter(1, 11));
  }

  @Test
  void voterThatMissedASplitOrAMoveCompletesAMajorityOnlyIfItVotes() {
    RegionDescriptor region = region(1, "", "", 1, 4, 1, 2, 4);
    report(1, region, 2, 90);
    List<Runnable> behind = List.of(
        () -> reportNothing(4, 1), () -> report(4, region(1, "", "", 1, 1, 2, 4, 5), 2, 80));

    for (Runnable report : behind) {
      report.run();
      assertThat(plan(region).get(0).order().orElseThrow().voters())
          .containsExactly(Peer.voter(1, 11));
      assertThat(new RecoveryPlanner(
                  List.of(region), LOST, reports, List.of(), Map.of(), (id, store) -> true)
              .plan())
          .isEmpty();
    }
  }

  @Test
  void formerMemberContinuesIfItHasTheOnlyData() {
    report(1, region(1, "", "", 1, 1, 1, 2, 3), 2, 90);

    assertThat(plan(region(1, "", "", 1, 2, 2, 3)).get(0).order().orElseThrow().voters())
        .containsExactly(Peer.voter(1, 11));
  }

  @Test
  void survivorThatDoesNotKnowTheBestOneGetsNoVote() {
    RegionDescriptor region = region(1, "", "", 1, 3, 1, 2, 3, 4);
    report(1, region(1, "", "", 1, 1, 1, 2, 3), 2, 80);
    report(4, region, 2, 90);

    assertThat(plan(region).get(0).order().orElseThrow().voters())
        .containsExactly(Peer.voter(4, 14));
  }

  @Test
  void childOfAnUnappliedSplitIsNotLost() {
    RegionDescriptor child = region(2, "", "m", 2, 1, 1, 2, 3);
    RegionDescriptor parent = region(1, "m", "", 2, 1, 1, 2, 3);
    report(1, parent, 2, 90);
    reportNothing(1, 2);

    for (List<RegionDescriptor> known :
        List.of(List.of(child, parent), List.<RegionDescriptor>of())) {
      List<StuckRegion> plan =
          new RecoveryPlanner(known, LOST, reports, List.of(child), Map.of()).plan();
      assertThat(plan).extracting(StuckRegion::state).containsOnly(State.RECOVERABLE);
      assertThat(plan)
          .extracting(region -> region.order().isPresent())
          .containsExactly(true, false);
    }
  }

  @Test
  void replicaWhoseLogEndsWithItsRemovalContinuesAlone() {
    report(1, region(1, "", "", 1, 2, 2, 3, 4), 2, 90);
    report(4, region(1, "", "", 1, 1, 1, 2, 3, 4), 2, 80);

    assertThat(plan().get(0).order().orElseThrow().voters()).containsExactly(Peer.voter(1, 11));
  }
}
