package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.file.Checksums;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.server.StartRule.Findings;
import io.quorate.server.StartRule.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartRuleTest {
  private static final Map<Long, String> THREE = Map.of(1L, "a:1", 2L, "b:1", 3L, "c:1");
  private static final ServerIdentity EMPTY = ServerIdentity.empty(11, Stage.NEW);
  private static final long DRAWN = 1_234_567;
  private static final ServerDescription MEMBER = ServerDescription.newBuilder()
      .setStage(Stage.MEMBER)
      .addAllFounders(List.of(1L, 2L, 3L))
      .build();

  private final StartRule first = rule("a:1", THREE);
  private final ServerDescription fresh = ServerDescription.newBuilder()
      .setStage(Stage.NEW)
      .setIncarnation(12)
      .setInitialCluster(first.settings().fingerprint())
      .build();
  private final Map<String, ServerDescription> allNew =
      Map.of("b:1", fresh, "c:1", fresh.toBuilder().setIncarnation(13).build());
  private final ServerIdentity founder = EMPTY.inNewGroup(first.settings(), List.of(11L, 12L, 13L));

  private static StartRule rule(String self, Map<Long, String> initial, String... options) {
    List<String> set = List.of(options);
    ClusterSettings settings = new ClusterSettings(
        self,
        initial,
        "token",
        List.of(),
        set.contains("existing"),
        set.contains("add"),
        set.contains("rebuild") ? "r1" : "");
    return new StartRule(
        settings,
        settings.claim(ServerMember.newBuilder().addPeerUrls("http://" + self).build()));
  }

  private static Findings found(Map<String, ServerDescription> servers) {
    return new Findings(servers, List.of(), false, true);
  }

  private static Findings running(
      Map<String, ServerDescription> servers, Map<Long, String> members) {
    MembersResponse.Builder group = MembersResponse.newBuilder().setLeaderId(2);
    members.forEach(
        (id, address) -> group.addMembers(PlacementTraffic.member(id, address + "0", address)));
    return new Findings(servers, List.of(group.build()), true, true);
  }

  private static void assertWaits(Step step, Stage stage) {
    assertThat(step)
        .isInstanceOfSatisfying(
            Step.Wait.class, wait -> assertThat(wait.stage()).isEqualTo(stage));
  }

  @Test
  void firstServerCreatesTheClusterAndTheOthersFollow() {
    assertThat(first.discover(EMPTY, found(allNew))).isEqualTo(new Step.Start(founder));
    StartRule second = rule("b:1", THREE);
    assertWaits(second.discover(EMPTY, found(Map.of("a:1", fresh, "c:1", fresh))), Stage.NEW);

    // The calls of the first server's PD may have arrived before its description.
    ServerIdentity called = ServerIdentity.empty(2, Stage.JOINING);
    assertThat(second.discover(called, found(Map.of("a:1", MEMBER))))
        .isEqualTo(new Step.Start(new ServerIdentity(
            2, Stage.MEMBER, List.of(1L, 2L, 3L), THREE, Placement.INITIAL, 2, "")));
  }

  @Test
  void majorityOfLostDisksCreatesNoCluster() {
    assertWaits(first.discover(EMPTY, found(Map.of("b:1", fresh))), Stage.NEW);
    assertWaits(first.discover(EMPTY, found(Map.of("b:1", fresh, "c:1", MEMBER))), Stage.JOINING);
  }

  @Test
  void callOfAStoreIsAwaitedAndRemembered() {
    assertWaits(first.discover(EMPTY, new Findings(allNew, List.of(), false, false)), Stage.NEW);
    assertWaits(first.discover(EMPTY, new Findings(allNew, List.of(), true, true)), Stage.JOINING);
    assertWaits(
        first.discover(ServerIdentity.empty(11, Stage.JOINING), found(allNew)), Stage.JOINING);
  }

  @Test
  void otherSettingsCreateNoCluster() {
    assertWaits(
        first.discover(
            EMPTY,
            found(Map.of(
                "b:1",
                fresh,
                "c:1",
                fresh.toBuilder().setInitialCluster("other").build()))),
        Stage.NEW);
    assertWaits(rule("a:1", THREE, "existing").discover(EMPTY, found(allNew)), Stage.NEW);
  }

  @Test
  void lostDiskStartsNoPlacementDriverByItself() {
    assertThat(first.discover(EMPTY, running(Map.of("b:1", MEMBER), THREE)))
        .isEqualTo(new Step.Start(EMPTY.withMembers(THREE)));
  }

  @Test
  void noOptionGivesAServerAVote() {
    Map<Long, String> two = Map.of(2L, "b:1", 3L, "c:1");
    Findings cluster = running(Map.of("b:1", MEMBER), two);
    ServerIdentity store = EMPTY.withMembers(two);

    for (String option : List.of("", "existing", "add")) {
      assertThat(rule("a:1", THREE, option).discover(EMPTY, cluster))
          .isEqualTo(new Step.Start(store));
      assertThat(rule("a:1", THREE, option).resume(store, true)).isEqualTo(store);
    }
  }

  @Test
  void aStoredCandidateCountsAsInvited() throws Exception {
    ServerIdentity invited = founder.withPlacement(Placement.INVITED, DRAWN);
    String json = invited.encode().split("\n", 2)[1].replace("INVITED", "CANDIDATE");
    assertThat(ServerIdentity.decode(
            "kind=server format=1 checksum=" + Checksums.hex(json) + "\n" + json))
        .isEqualTo(invited);
  }

  @Test
  void lostDirectoryOfPdNeverBeginsAGroupExceptByRebuild() {
    assertThat(first.resume(founder, false)).isEqualTo(founder);
    assertThat(first.resume(founder, true)).isEqualTo(founder.withPlacement(Placement.NONE, 0));
    assertThatThrownBy(() -> first.resume(founder.withMembers(Map.of(1L, "a:1")), true))
        .hasMessageContaining("--rebuild");

    StartRule rebuild = rule("a:1", THREE, "rebuild");
    ServerIdentity rebuilding = rebuild.resume(founder, true);
    assertThat(rebuilding.rebuild()).isEqualTo("r1");
    assertThat(rebuild.resume(rebuilding, true)).isEqualTo(rebuilding);
  }

  @Test
  void memberMayChangeItsAddress() {
    StartRule moved = rule("z:1", Map.of());
    ServerIdentity single = founder.withMembers(Map.of(1L, "a:1"));
    assertThat(moved.resume(single, false)).isEqualTo(single);
    assertThat(moved.resume(founder, false)).isEqualTo(founder);
  }

  @Test
  void storedIdentityStaysReadable() throws Exception {
    String golden = Files.readString(Path.of("src/test/resources/golden/server-identity-1"));
    assertThat(founder.encode()).isEqualTo(golden);
    assertThat(ServerIdentity.decode(golden)).isEqualTo(founder);
    assertThatThrownBy(() -> ServerIdentity.decode(golden.replace("b:1", "b:2")))
        .hasMessageContaining("corrupt");
  }

  @Test
  void storedIdentityOfAnInvitedServerStaysReadable() throws Exception {
    ServerIdentity invited = founder.withPlacement(Placement.INVITED, 1_234_567);
    String golden = Files.readString(Path.of("src/test/resources/golden/server-identity-15"));
    assertThat(invited.encode()).isEqualTo(golden);
    assertThat(ServerIdentity.decode(golden)).isEqualTo(invited);
  }
}
