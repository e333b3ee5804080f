package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.proto.MembersResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberIdentityStoreTest {
  @TempDir
  private Path directory;

  @Test
  void rootOfANewFileSystemIsEmpty() throws Exception {
    Files.createDirectory(directory.resolve("lost+found"));
    PlacementConfig config = PlacementConfig.defaults(directory);
    try (MemberIdentityStore store = MemberIdentityStore.open(config, () -> 7, Map::of)) {
      assertThat(store.identity().member()).isEqualTo(1);
    }
  }

  @Test
  void directoryOfSomethingElseIsRefused() throws Exception {
    Files.createDirectory(directory.resolve("lost+found"));
    Files.writeString(directory.resolve("photo.jpg"), "not ours");
    PlacementConfig config = PlacementConfig.defaults(directory);
    assertThatThrownBy(() -> MemberIdentityStore.open(config, () -> 7, Map::of))
        .isInstanceOf(PlacementStartException.class)
        .hasMessageContaining("photo.jpg");
  }

  @Test
  void aJoiningMemberWaitsForAVoter() {
    PlacementConfig config = PlacementConfig.defaults(directory)
        .withMember(2, "127.0.0.1:2", "", Map.of(1L, "127.0.0.1:1", 2L, "127.0.0.1:2"))
        .withRejoin(true);
    Iterator<Map<Long, MembersResponse>> responses = List.<Map<Long, MembersResponse>>of(
            Map.of(), Map.of(1L, MembersResponse.getDefaultInstance()))
        .iterator();
    try (MemberIdentityStore store = MemberIdentityStore.open(config, () -> 7, responses::next)) {
      assertThat(store.identity().member()).isEqualTo(2);
    }
  }
}
