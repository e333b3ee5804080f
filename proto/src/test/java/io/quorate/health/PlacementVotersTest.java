package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.ServerMembers;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Server N has store N, and the first three have PD N. */
class PlacementVotersTest {
  private final ListStoresResponse.Builder cluster = ListStoresResponse.newBuilder();

  PlacementVotersTest() {
    cluster.getReplicationBuilder().setMaxReplicas(3).addLocationLabels("zone");
    cluster.getPlacementPlanBuilder().setSize(3);
    for (String zone : List.of("a", "b", "c")) {
      int id = join(zone);
      server(id).setPlacementId(id);
      addPd(id, id == 1 ? MemberStatus.Role.LEADER : MemberStatus.Role.VOTER);
    }
  }

  private int join(String zone) {
    int id = cluster.getStoresCount() + 1;
    StoreStatus.Builder store = cluster.addStoresBuilder();
    store.getStatsBuilder().setRegionCount(1);
    store
        .getStoreBuilder()
        .setStoreId(id)
        .setState(StoreState.UP)
        .setPeerAddress("m" + id + ":2380")
        .putLabels(ServerMembers.LABEL, "m" + id)
        .putLabels("zone", zone);
    cluster
        .addServersBuilder()
        .setMemberId(id)
        .setStoreId(id)
        .setName("m" + id)
        .addPeerUrls("http://m" + id + ":2380");
    return id;
  }

  private void addPd(int id, MemberStatus.Role role) {
    cluster
        .addPlacementMembersBuilder()
        .setMemberId(id)
        .setAddress("m" + id + ":2380")
        .setRole(role)
        .setUp(true);
  }

  private ServerMember.Builder server(int id) {
    return cluster.getServersBuilder(id - 1);
  }

  private void set(int store, StoreState state) {
    cluster.getStoresBuilder(store - 1).getStoreBuilder().setState(state);
  }

  private PlacementVoters voters() {
    return new PlacementVoters(cluster.build());
  }

  private long invite(boolean overdue) {
    cluster.setPlacementPlan(voters().nextPlan(7, overdue));
    return cluster.getPlacementPlan().getInvitedStore();
  }

  private List<Problem> problems() {
    return new ClusterHealth(cluster.build(), List.of()).problems();
  }

  @Test
  void aLostVoterIsReplacedInItsZoneAndOnlyAfterTheDownTime() {
    join("b");
    join("a");
    cluster.getPlacementMembersBuilder(1).setUp(false);
    set(2, StoreState.DISCONNECTED);
    assertThat(invite(false)).isZero();
    set(2, StoreState.MAINTENANCE);
    assertThat(invite(false)).isZero();

    set(2, StoreState.DOWN);
    assertThat(invite(false)).isEqualTo(4);
    assertThat(voters().displacedBy(4).map(MemberStatus::getMemberId)).contains(2L);
    assertThat(voters().removals()).isEmpty();
    assertThat(invite(/* overdue= */ true)).isEqualTo(5);

    set(2, StoreState.UP);
    cluster.getPlacementMembersBuilder(1).setUp(true);
    assertThat(invite(false)).as("it has returned").isZero();
  }

  @Test
  void aDrainedServerKeepsItsVoteUntilItsStoreIsRetiredButARemovedOneLeaves() {
    set(3, StoreState.DRAINING);
    assertThat(voters().removals()).isEmpty();
    assertThat(voters().handsOver(3)).isFalse();
    assertThat(new DrainOutlook(cluster.build(), 3).whyEndless()).contains("3 stores, and 2 would");

    set(3, StoreState.RETIRED);
    assertThat(voters().removals()).containsExactly(3L);
    assertThat(new DrainOutlook(cluster.build(), 3).maySwitchOff()).isFalse();

    set(3, StoreState.DRAINING);
    server(3).setRole(ServerMember.Role.LEAVING);
    assertThat(voters().removals()).containsExactly(3L);

    // A new leader has no heartbeat of the successor yet.
    cluster.getStoresBuilder(join("c") - 1).setUnresponsive(true);
    assertThat(voters().removals()).isEmpty();
    assertThat(voters().handsOver(3)).isTrue();
  }

  @Test
  void theLastServerMustStay() {
    cluster.removePlacementMembers(2).removePlacementMembers(1).removeServers(2).removeServers(1);
    set(1, StoreState.RETIRED);

    assertThat(voters().mustStay(1)).isTrue();
    assertThat(voters().removals()).isEmpty();
  }

  @Test
  void twoServersKeepOneVoteUnlessAThirdIsOnlyLost() {
    cluster.getPlacementMembersBuilder(2).setUp(false);
    set(3, StoreState.DOWN);
    assertThat(voters().removals()).isEmpty();

    cluster.removePlacementMembers(2).removeServers(2);
    assertThat(voters().removals()).as("not the leader").containsExactly(2L);
  }

  @Test
  void aDrainThatBreaksTheIsolationLevelIsNamed() {
    cluster.getReplicationBuilder().addIsolationLabels("zone");
    join("a");
    set(3, StoreState.DRAINING);
    assertThat(new DrainOutlook(cluster.build(), 3).whyEndless()).contains("label zone, and 2");
    join("c");
    assertThat(new DrainOutlook(cluster.build(), 3).whyEndless()).isEmpty();
  }

  @Test
  void anOfferCountsOnlyForTheOpenInvitation() {
    join("c");
    set(3, StoreState.DRAINING);
    invite(false);
    server(4).setPlacementId(44);

    assertThat(voters().invitedStore(44, 7)).contains(4L);
    assertThat(voters().invitedStore(44, 6)).isEmpty();
    set(3, StoreState.UP);
    assertThat(voters().invitedStore(44, 7)).isEmpty();
  }

  @Test
  void addedMembersVoteInPairsUnlessAZoneWouldHaveAMajority() {
    server(join("c")).setEntry(ServerMember.Entry.LISTED_EXISTING);
    assertThat(invite(false)).isZero();
    assertThat(cluster.getPlacementPlan().getSize()).isEqualTo(3);

    server(join("c")).setAddsPlacement(true);
    assertThat(invite(false) + invite(false)).isZero();
    assertThat(cluster.getPlacementPlan().getSize()).isEqualTo(5);
    assertThat(voters().target()).isEqualTo(3);

    join("a");
    assertThat(invite(false)).isEqualTo(6);
    assertThat(voters().target()).isEqualTo(5);
  }

  @Test
  void aServerWithANewDiskGetsItsVoteBack() {
    cluster.getStoresBuilder(join("c") - 1).getStoreBuilder().setPeerAddress("m3:2380");
    cluster.removeServers(3);
    join("c");
    set(3, StoreState.RETIRED);
    cluster.getPlacementMembersBuilder(2).setUp(false);
    assertThat(invite(false)).as("only its store is registered").isZero();

    cluster.addServers(server(3).clone().setStoreId(4).setPlacementId(0));
    server(3).setRole(ServerMember.Role.REPLACED);
    assertThat(voters().removals()).containsExactly(3L);
    assertThat(invite(false)).isEqualTo(4);
  }

  @Test
  void aGroupThatWasShrunkOnPurposeStaysSmallAndCausesNoWarning() {
    for (int id = 3; id > 1; id--) {
      cluster.setPlacementPlan(voters().beforeRemoval(id));
      cluster.removePlacementMembers(id - 1);
      server(id).setPlacementId(0);
      assertThat(invite(false)).isZero();
    }

    assertThat(cluster.getPlacementPlan().getSize()).isOne();
    assertThat(problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theVoterThatAnOperatorRemovesIsTheOnlyOneToLeave(long id) {
    cluster.setPlacementPlan(voters().beforeRemoval(id));

    assertThat(voters().removals()).containsExactly(id);
    assertThat(invite(false)).isZero();
  }

  @Test
  void aRemovalThatIsInProgressKeepsOtherVotersAndLowersTheSizeOnce() {
    set(3, StoreState.DRAINING);
    cluster.setPlacementPlan(voters().beforeRemoval(2));
    assertThat(voters().removals()).containsExactly(2L);

    cluster.removePlacementMembers(2);
    assertThat(voters().beforeRemoval(2).getSize()).isEqualTo(2);
  }

  @Test
  void aGroupThatAnEarlierReleaseLeftTooSmallIsReportedWithItsRepair() {
    cluster.removePlacementMembers(2).removePlacementMembers(1);
    server(2).setPlacementId(0);
    server(3).setPlacementId(0);
    cluster.setPlacementPlan(PlacementVoters.firstPlan(cluster.getPlacementMembersList()));

    assertThat(invite(false)).isZero();
    assertThat(problems()).extracting(Problem::command).containsExactly("quorate pd resize 3");
    ClusterHealth health = new ClusterHealth(cluster.build(), List.of());
    assertThat(health.isHealthy()).as("the exit code stays").isTrue();
    assertThat(health.reports(Optional.empty(), 1).values())
        .allMatch(report -> report.getFailuresLacking() == 1);
  }

  @Test
  void separatePlacementDriversAndOlderClustersAreLeftAlone() {
    join("c");
    server(3).setPlacementId(0);
    cluster.getPlacementMembersBuilder(2).setAddress("pd3:2381").setUp(false);
    assertThat(invite(false)).isZero();
    assertThat(voters().removals()).isEmpty();

    cluster.clearPlacementPlan();
    set(2, StoreState.DRAINING);
    assertThat(voters().nextPlan(7, /* overdue= */ false).getInvitedStore()).isZero();
    assertThat(voters().mustStay(2)).isTrue();
  }

  @Test
  void aNameMeansTheCurrentStoreOfItsServer() {
    cluster.getStoresBuilder(join("a") - 1).getStoreBuilder().putLabels(ServerMembers.LABEL, "m1");
    assertThatThrownBy(() -> new StoreNames(cluster.getStoresList()).find("m1"))
        .hasMessageContaining("[1, 4]");

    set(1, StoreState.RETIRED);
    StoreNames names = new StoreNames(cluster.getStoresList());
    assertThat(names.find("m1")).isEqualTo(new StoreId(4));
    assertThatThrownBy(() -> names.find("m9")).hasMessageContaining("no server is named");
    assertThat(names.addTo("store 4 and store 9: 'quorate store why 4'"))
        .isEqualTo("store 4 (m1) and store 9: 'quorate store why 4'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "store-2"})
  void aNameThatIsTheIdOfAnotherStoreIsRefused(String word) {
    cluster.getStoresBuilder(0).getStoreBuilder().putLabels(ServerMembers.LABEL, word);
    assertThatThrownBy(() -> new StoreNames(cluster.getStoresList()).find(word))
        .hasMessageContaining("both the name of store 1 and the id of store 2");
    assertThat(new StoreNames(cluster.getStoresList()).find(word.equals("2") ? "store-2" : "2"))
        .isEqualTo(new StoreId(2));
  }
}
