package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.ZoneFailures.Zone;
import io.quorate.model.KeyRange;
import io.quorate.model.LostAddress;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreId;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.Replication;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreHealthReport;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.testing.SeedBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterHealthTest {
  private static final long TERM = 7;

  private final ListStoresResponse.Builder cluster =
      ListStoresResponse.newBuilder().setReplication(Replication.newBuilder().setMaxReplicas(3));
  private final List<RegionState> regions = new ArrayList<>();

  /** Adds running servers with a PD each. Stores and PD members are numbered from 1. */
  private void servers(int count) {
    for (int id = 1; id <= count; id++) {
      cluster
          .addStores(StoreStatus.newBuilder()
              .setStore(StoreDescriptor.newBuilder()
                  .setStoreId(id)
                  .setState(StoreState.UP)
                  .setPeerAddress("m" + id + ":2380"))
              .setStats(
                  StoreStats.newBuilder().setReserveBytes(1 << 20).setAvailableBytes(10 << 20)))
          .addPlacementMembers(MemberStatus.newBuilder()
              .setMemberId(id)
              .setAddress("m" + id + ":2380")
              .setRole(MemberStatus.Role.VOTER)
              .setUp(true));
    }
  }

  private StoreStatus.Builder store(int id) {
    return cluster.getStoresBuilder(id - 1);
  }

  private void kill(int id) {
    store(id).setUnresponsive(true);
    cluster.getPlacementMembersBuilder(id - 1).setUp(false);
  }

  /** A replica has the id of its store. A negative id is a learner. */
  private RegionDescriptor descriptor(int... stores) {
    return new RegionDescriptor(
        new RegionId(7 + regions.size()),
        KeyRange.ALL,
        new RegionEpoch(1, 1),
        IntStream.of(stores)
            .mapToObj(id -> new Peer(
                new StoreId(Math.abs(id)),
                Math.abs(id),
                id < 0 ? PeerRole.LEARNER : PeerRole.VOTER))
            .toList());
  }

  private void region(int... stores) {
    regions.add(new RegionState(descriptor(stores), List.of(), List.of(), true, false));
  }

  private void leaderlessRegion(int... stores) {
    regions.add(new RegionState(descriptor(stores), List.of(), List.of(), false, false));
  }

  private ClusterHealth health() {
    return new ClusterHealth(cluster.build(), regions);
  }

  private StoreHealthReport report(long store) {
    return Objects.requireNonNull(health().reports(Optional.empty(), TERM).get(store));
  }

  private String removalRefusal(int id) {
    return health()
        .majorities()
        .removalRefusal(ServerMembers.of(cluster.build()).get(id - 1));
  }

  @Test
  void aSickStoreIsNamedAndTheClusterStaysHealthy() {
    servers(3);
    region(1, 2, 3);
    for (int id = 1; id <= 3; id++) {
      store(id).getStatsBuilder().setUptimeMs(60_000);
    }
    store(2).getStatsBuilder().setProcessorLimit(50);
    assertThat(health().problems())
        .extracting(Problem::message)
        .singleElement()
        .asString()
        .startsWith("store 2 is sick: its CPU limit is 5 %");
    assertThat(health().isHealthy()).isTrue();
  }

  @Test
  void anAccountThatKeepsRefusingIsNamed() {
    servers(3);
    region(1, 2, 3);
    store(2).getStatsBuilder().getRequestsBuilder().addRefusingAccounts("region watches");

    assertThat(health().problems())
        .singleElement()
        .matches(Problem::early)
        .extracting(Problem::message)
        .asString()
        .startsWith("store 2 keeps refusing memory for region watches");
  }

  @Test
  void zoneMayFailIfNoMajorityNeedsIt() {
    servers(4);
    cluster.removePlacementMembers(3);
    region(1, 2, 3);
    assertThat(health().zoneFailures().zones()).isEmpty();

    cluster.getReplicationBuilder().addLocationLabels("city");
    for (int id = 1; id <= 4; id++) {
      store(id).getStoreBuilder().putLabels("city", "c" + id % 3);
    }
    assertThat(health().zoneFailures().zones()).hasSize(3).allMatch(Zone::mayFail);
    assertThat(health().zoneFailures().includesPlacement()).isTrue();

    region(1, 2, 4);
    assertThat(health().zoneFailures().zones())
        .filteredOn(zone -> !zone.mayFail())
        .containsExactly(new Zone("c1", 1, false));

    kill(3);
    assertThat(health().zoneFailures().zones())
        .containsExactly(
            new Zone("c0", 0, false), new Zone("c1", 2, true), new Zone("c2", 1, true));

    cluster.getPlacementMembersBuilder(0).setAddress("elsewhere:2381");
    assertThat(health().zoneFailures().includesPlacement()).isFalse();
  }

  @Test
  void threeServersSurviveOneFailure() {
    servers(4);
    store(4).getStoreBuilder().setState(StoreState.RETIRED);
    cluster.removePlacementMembers(3);
    region(1, 2, 3);

    assertThat(health().state()).isEqualTo("ok");
    assertThat(health().summary()).isEqualTo("3 stores up, 1 region with a leader.");
    assertThat(report(1))
        .isEqualTo(
            StoreHealthReport.newBuilder().setFailuresSurvived(1).setTerm(TERM).build());
  }

  @Test
  void besideAFailedServerOnlyThatOneMayStopOrBeRemoved() {
    servers(3);
    region(1, 2, 3);
    kill(3);

    assertThat(health().isHealthy()).isFalse();
    assertThat(report(1).getFailuresSurvived()).isZero();
    assertThat(report(1).getNeeded()).contains("placement drivers");
    assertThat(report(1).getIncomplete()).as("a neighbour's failure").isEmpty();
    assertThat(report(3).getNeeded()).isEmpty();
    assertThat(removalRefusal(1)).isNotEmpty();
    assertThat(removalRefusal(3)).isEmpty();
  }

  @Test
  void voterThatHasNotCaughtUpReplacesNoOther() {
    servers(3);
    regions.add(new RegionState(descriptor(1, 2, 3), List.of(), List.of(3L), true, false));
    assertThat(report(1).getNeeded()).isEqualTo("region 7 has no majority without it");

    regions.clear();
    region(1, 2, 3);
    store(3).getStatsBuilder().setStarting(true);
    assertThat(report(1).getNeeded()).isNotEmpty();
    assertThat(health().isHealthy()).isFalse();
  }

  @Test
  void serverThatIsAboutToVoteBesideALostOneMustNotStop() {
    servers(4);
    cluster.removePlacementMembers(2);
    region(1, 2, 3, -4);
    assertThat(report(4).getNeeded()).as("beside three running voters").isEmpty();

    store(3).setUnresponsive(true);
    assertThat(report(4).getNeeded()).isEqualTo("region 7 has no majority without it");

    regions.clear();
    region(1, 2, 3);
    assertThat(report(4).getNeeded()).as("while PD waits for the return").isEmpty();
    store(3).getStoreBuilder().setState(StoreState.DOWN);
    assertThat(report(4).getNeeded()).as("before the learner is reported").isNotEmpty();

    store(4).setUnresponsive(true);
    assertThat(report(4).getNeeded()).as("when it has stopped").isEmpty();
  }

  @Test
  void placementDriverThatIsAboutToVoteBesideALostOneMustNotStop() {
    servers(4);
    cluster.getPlacementMembersBuilder(3).setRole(MemberStatus.Role.LEARNER);
    assertThat(report(4).getNeeded()).isEmpty();
    kill(3);
    assertThat(report(4).getNeeded()).contains("placement drivers");
  }

  @Test
  void grownClusterIsHealthyWhenAllHaveTheData() {
    servers(3);
    region(1, 2, -3);

    assertThat(health().problems())
        .extracting(Problem::message)
        .containsExactly("1 region with a missing replica");
    assertThat(report(2).getIncomplete()).isEmpty();
    assertThat(report(3).getIncomplete()).startsWith("1 of 1 regions wait");
  }

  @Test
  void replacementIsCompleteWhenTheLostVoterIsRemoved() {
    servers(4);
    store(1)
        .getStoreBuilder()
        .setState(StoreState.DRAINING)
        .setPeerAddress(LostAddress.of(new StoreId(1)));
    for (int[] step : new int[][] {{1, 2, 3}, {1, 2, 3, -4}, {1, 2, 3, 4}}) {
      region(step);
      assertThat(report(4).getIncomplete()).isNotEmpty();
      assertThat(report(2).getNeeded()).isNotEmpty();
      regions.clear();
    }
    region(2, 3, 4);

    assertThat(report(4).getIncomplete()).isEmpty();
    assertThat(health().isHealthy()).as("the old store is not retired yet").isTrue();
  }

  @Test
  void noRegionWaitsForAStoreThatMustNotHoldIt() {
    servers(4);
    region(1, 2, 3);
    store(3).getStoreBuilder().setState(StoreState.DOWN);
    assertThat(health().missingReplicas(4)).isOne();
    assertThat(health().missingReplicas(1)).isZero();

    cluster.getReplicationBuilder().addIsolationLabels("zone");
    store(1).getStoreBuilder().putLabels("zone", "a");
    store(4).getStoreBuilder().putLabels("zone", "a");
    assertThat(health().missingReplicas(4)).isZero();
  }

  @Test
  void learnerHasItsShareWhenItsCopiesHaveCaughtUp() {
    servers(2);
    cluster.addServers(
        ServerMember.newBuilder().setMemberId(0xab).setStoreId(2).setRole(Role.LEARNER));
    region(1);
    region(1, -2);
    regions.add(new RegionState(descriptor(1, -2), List.of(), List.of(2L), true, false));
    assertThat(health().missingReplicas(2)).isEqualTo(2);

    regions.retainAll(List.of(regions.get(1)));
    assertThat(report(2).getIncomplete()).contains("member promote ab");
  }

  @Test
  void onlyCopyMayBeRemovedWhileItCanMove() {
    servers(3);
    cluster.getReplicationBuilder().setMaxReplicas(1);
    region(1);
    assertThat(removalRefusal(1)).isEmpty();

    kill(1);
    assertThat(removalRefusal(1)).contains("region 7");
  }

  @Test
  void regionIsUnavailableAtTheSecondEvaluationWithoutALeader() {
    servers(3);
    leaderlessRegion(1, 2, 3);

    assertThat(report(1).getUnavailable()).isEmpty();
    assertThat(health().reports(Optional.of(health()), TERM).values())
        .extracting(StoreHealthReport::getUnavailable)
        .containsOnly("1 of 1 regions have no leader");
  }

  /** The model stops every set of servers, and counts the voters that remain. */
  @Test
  void survivedFailuresAndStopsMatchAModel() {
    for (long seed = SeedBase.plus(0); seed < SeedBase.plus(500); seed++) {
      Random random = new Random(seed);
      int size = 1 + random.nextInt(6);
      cluster.clearStores().clearPlacementMembers();
      regions.clear();
      servers(size);
      int failed = randomSet(random, size, 15);
      members(failed).forEach(this::kill);
      List<Integer> groups = new ArrayList<>(List.of((1 << size) - 1));
      for (int i = random.nextInt(3); i >= 0; i--) {
        int voters = randomSet(random, size, 75) | 1;
        region(members(voters).toArray());
        groups.add(voters);
      }
      int fatal = IntStream.range(0, 1 << size)
          .filter(more -> groups.stream().anyMatch(group -> !hasMajority(group, failed | more)))
          .map(Integer::bitCount)
          .min()
          .orElseThrow();

      assertThat(report(1).getFailuresSurvived())
          .as("seed %d", seed)
          .isEqualTo(Math.max(0, fatal - 1));
      for (int id = 1; id <= size; id++) {
        int own = 1 << (id - 1);
        assertThat(report(id).getNeeded().isEmpty())
            .as("seed %d, server %d", seed, id)
            .isEqualTo(groups.stream()
                .map(group -> (failed & own) == 0 && canGrow(group, failed) ? group | own : group)
                .allMatch(group -> (group & own) == 0 || hasMajority(group, failed | own)));
      }
    }
  }

  /** Returns whether PD may make any running server a voter of the group. */
  private static boolean canGrow(int group, int failed) {
    return Integer.bitCount(group) < 3 && hasMajority(group, failed);
  }

  private static int randomSet(Random random, int size, int percent) {
    return IntStream.range(0, size)
        .map(bit -> random.nextInt(100) < percent ? 1 << bit : 0)
        .sum();
  }

  private static IntStream members(int set) {
    return IntStream.rangeClosed(1, 6).filter(id -> (set & (1 << (id - 1))) != 0);
  }

  private static boolean hasMajority(int group, int stopped) {
    return 2 * Integer.bitCount(group & ~stopped) > Integer.bitCount(group);
  }

  @Test
  void lostDataIsListedFirstAndEachProblemHasACommand() {
    servers(3);
    store(1).getStoreBuilder().setState(StoreState.MAINTENANCE);
    store(2).getStoreBuilder().setState(StoreState.DISCONNECTED);
    regions.add(new RegionState(descriptor(1, 2, 3), List.of(2L), List.of(), true, false));
    leaderlessRegion(1, 2, 3);

    assertThat(health().state()).isEqualTo("critical");
    assertThat(health().summary()).isEqualTo("2 of 3 stores up, 1 of 2 regions with a leader.");
    assertThat(health().problems())
        .extracting(Problem::command)
        .containsExactly(
            "quorate region why 8",
            "quorate region why 7",
            "quorate store why 2",
            "quorate store maintenance 1 --off");
  }

  @Test
  void spaceIsReportedBeforeItIsUsedUp() {
    servers(1);
    store(1).getStatsBuilder().setAvailableBytes(3 << 19);
    assertThat(health().state()).isEqualTo("warning");
    assertThat(health().isHealthy()).isTrue();

    store(1).getStatsBuilder().setOutOfSpace(true);
    assertThat(health().state()).isEqualTo("critical");
  }

  @Test
  void reachedQuotaIsCritical() {
    servers(1);
    cluster.getNamespaceBuilder().getInfoBuilder().setNoSpace(true);

    assertThat(health().isHealthy()).isFalse();
    assertThat(report(1).getQuota().getInfo().getNoSpace()).isTrue();
  }

  @Test
  void stalledDisksAreReported() {
    servers(1);
    store(1).getStatsBuilder().setDiskStalled(true);
    cluster.addMemberDisks(MemberDisk.newBuilder().setMemberId(2).setStalled(true));

    assertThat(health().problems())
        .extracting(Problem::message)
        .satisfiesExactly(
            message -> assertThat(message).startsWith("store 1 has a stalled disk"),
            message -> assertThat(message).startsWith("placement driver 2 has a stalled disk"));
  }

  @Test
  void startingClusterReportsMissingParts() {
    servers(1);
    cluster.getReplicationBuilder().setBootstrapStores(3);

    assertThat(health().summary()).isEqualTo("The cluster is starting.");
    assertThat(health().problems().get(0).message()).startsWith("1 of 3 stores have joined");
    assertThat(report(1).getIncomplete()).isEmpty();
    assertThat(report(1).getUnavailable()).isNotEmpty();
  }

  @Test
  void movedMemberIsIncompleteWhileItsOldMachineHoldsTheReplicas() {
    servers(4);
    region(1, 2, 3);
    cluster.clearServers().addServers(ServerMember.newBuilder().setMemberId(1).setStoreId(1));
    store(4).getStoreBuilder().putLabels(ServerMembers.LABEL, "m1");
    assertThat(report(4).getIncomplete()).contains("not recorded");

    cluster.getServersBuilder(0).setRole(ServerMember.Role.REPLACED);
    cluster.addServers(ServerMember.newBuilder().setMemberId(1).setStoreId(4));
    for (int[] step : new int[][] {{1, 2, 3}, {1, 2, 3, -4}, {1, 2, 3, 4}}) {
      regions.clear();
      region(step);
      assertThat(report(4).getIncomplete()).contains("wait for a replica");
    }
    regions.clear();
    region(2, 3, 4);
    assertThat(report(4).getIncomplete()).isEmpty();
  }

  @Test
  void keysWithoutARegionAreCritical() {
    servers(3);
    store(1)
        .getStoreBuilder()
        .setState(StoreState.DRAINING)
        .setPeerAddress(LostAddress.of(new StoreId(1)));

    assertThat(health().problems().get(0).message()).contains("no known region");
  }
}
