package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.ClusterHealth;
import io.quorate.model.ServerMembers;
import io.quorate.placement.node.member.ServerChangeRule.Decision;
import io.quorate.proto.AdmissionCode;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ChangeServerResponse.Refusal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerChangeRuleTest {
  private static final long ADDED = 0xabcdef;

  private final ListStoresResponse.Builder cluster = ListStoresResponse.newBuilder();

  ServerChangeRuleTest() {
    for (int id = 1; id <= 3; id++) {
      start(id, id, "m" + id);
    }
  }

  /** Registers a store, its PD member and their server. */
  private ServerMember start(long store, long pd, String host) {
    addStore(store, host);
    if (cluster.getPlacementMembersList().stream()
        .noneMatch(member -> member.getMemberId() == pd)) {
      cluster.addPlacementMembers(MemberStatus.newBuilder()
          .setMemberId(pd)
          .setRole(MemberStatus.Role.VOTER)
          .setUp(true));
    }
    return apply(rule().register(self(store, pd, host), true)).getMember();
  }

  private void addStore(long store, String host) {
    cluster.addStores(StoreStatus.newBuilder()
        .setStore(StoreDescriptor.newBuilder()
            .setStoreId(store)
            .setState(StoreState.UP)
            .setPeerAddress(host + ":2380")
            .putLabels(ServerMembers.LABEL, host)));
  }

  private static ServerMember self(long store, long pd, String host) {
    return at(0, host).toBuilder()
        .setName(host)
        .setIncarnation(store)
        .setStoreId(store)
        .setPlacementId(pd)
        .build();
  }

  private static ServerMember at(long id, String host) {
    return ServerMember.newBuilder()
        .setMemberId(id)
        .addPeerUrls("http://" + host + ":2380")
        .build();
  }

  private ServerChangeRule rule() {
    return new ServerChangeRule(cluster.build());
  }

  private ClusterHealth health() {
    return new ClusterHealth(cluster.build(), List.of());
  }

  private ChangeServerResponse apply(Decision decision) {
    cluster.clearServers().addAllServers(decision.servers());
    return decision.response();
  }

  private Refusal refusal(Decision decision) {
    assertThat(decision.servers()).isEqualTo(cluster.getServersList());
    return decision.response().getRefusal();
  }

  private List<Long> ids() {
    return ServerMembers.of(cluster.build()).stream()
        .map(ServerMember::getMemberId)
        .toList();
  }

  private void finishRemovals() {
    List<ServerMember> next = rule().withFinishedRemovals();
    cluster.clearServers().addAllServers(next);
  }

  @Test
  void addedMemberKeepsItsIdAndRoleWhenItStarts() {
    ServerMember learner = at(ADDED, "m4").toBuilder().setRole(Role.LEARNER).build();
    apply(rule().add(learner));

    assertThat(refusal(rule().add(learner))).as("a retry").isEqualTo(Refusal.NONE);
    assertThat(refusal(rule().add(at(9, "m4")))).isEqualTo(Refusal.URL_EXISTS);
    assertThat(refusal(rule().add(at(9, "m5").toBuilder().setRole(Role.LEARNER).build())))
        .isEqualTo(Refusal.TOO_MANY_LEARNERS);
    assertThat(refusal(rule().promote(ADDED, health()))).isEqualTo(Refusal.LEARNER_NOT_READY);
    assertThat(refusal(rule().promote(1, health()))).isEqualTo(Refusal.NOT_LEARNER);

    assertThat(start(4, 4, "m4").getRole()).isEqualTo(Role.LEARNER);
    assertThat(apply(rule().promote(ADDED, health())).getMember().getRole()).isEqualTo(Role.VOTER);
    assertThat(ids()).containsExactly(1L, 2L, 3L, ADDED);
  }

  @Test
  void theNewStoreOfAMemberIsNeverListedBesideIt() {
    apply(rule().add(at(ADDED, "m4")));
    addStore(4, "m4");
    addStore(5, "m1");
    addStore(6, "m6");

    assertThat(ids()).containsExactly(1L, 2L, 3L, 6L, ADDED);
  }

  @Test
  void invalidUrlsAreRefused() {
    for (String url : List.of(
        "",
        "m:1",
        "http://m",
        "http://m:0",
        "http://m:70000",
        "unix://m:1",
        "http://m:1/x",
        "http://" + "m".repeat(300) + ":1")) {
      assertThat(refusal(rule()
              .add(ServerMember.newBuilder().setMemberId(9).addPeerUrls(url).build())))
          .as(url)
          .isEqualTo(Refusal.INVALID_URLS);
    }
    assertThat(refusal(rule().update(ServerMember.newBuilder().setMemberId(1).build())))
        .isEqualTo(Refusal.INVALID_URLS);
    assertThat(refusal(rule().update(at(1, "m2")))).isEqualTo(Refusal.URL_EXISTS);
    assertThat(refusal(rule().update(at(9, "m9")))).isEqualTo(Refusal.NOT_FOUND);
  }

  @Test
  void updateOutlastsTheRunningServerAndAnEmptyDiskThereReplacesIt() {
    apply(rule().update(at(1, "[::2]")));
    assertThat(apply(rule().register(self(1, 1, "m1"), false)).getMember().getPeerUrls(0))
        .contains("[::2]");

    assertThat(start(4, 4, "[::2]").getMemberId()).isOne();
    assertThat(ids()).containsExactly(2L, 3L, 1L);
    assertThat(cluster.getServersList())
        .filteredOn(ServerMembers::isLeaving)
        .containsExactly(self(1, 1, "[::2]").toBuilder()
            .setName("m1")
            .setMemberId(1)
            .setRole(Role.REPLACED)
            .build());
  }

  @Test
  void newDiskAtTheSameAddressKeepsThePlacementDriver() {
    assertThat(start(4, 1, "m1").getMemberId()).isOne();

    assertThat(cluster.getServersList())
        .filteredOn(ServerMembers::isLeaving)
        .extracting(ServerMember::getPlacementId)
        .containsExactly(0L);
  }

  @Test
  void removalEndsWhenStoreAndPlacementDriverAreGone() {
    assertThat(apply(rule().remove(3, this::health)).getDone()).isFalse();
    cluster.getStoresBuilder(2).getStoreBuilder().setState(StoreState.RETIRED);
    finishRemovals();
    assertThat(ids()).contains(3L);

    cluster.removePlacementMembers(2);
    finishRemovals();
    assertThat(refusal(rule().remove(3, this::health))).isEqualTo(Refusal.NOT_FOUND);
    assertThat(apply(rule().register(self(3, 0, "m3"), false)).getAdmission())
        .isEqualTo(AdmissionCode.SERVER_REMOVED);
    assertThat(apply(rule().add(at(ADDED, "m3"))).getDone()).isTrue();
    assertThat(apply(rule().remove(ADDED, this::health)).getDone())
        .as("it has not started")
        .isTrue();
    assertThat(ids()).containsExactly(1L, 2L);
  }

  @Test
  void separateStoreIsNoServer() {
    cluster.addStores(StoreStatus.newBuilder()
        .setStore(StoreDescriptor.newBuilder().setStoreId(4).setPeerAddress("s:1")));

    assertThat(refusal(rule().remove(4, this::health))).isEqualTo(Refusal.UNSUPPORTED);
  }
}
