package io.quorate.cli.proof;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ReleasedFiles;
import io.quorate.cli.proof.ImagedServers.Ended;
import io.quorate.client.QuorateClient;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.KeyRange;
import io.quorate.proto.ListStoresResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens what {@code build/golden-servers} made a build of feature level 15 write. */
class GoldenServersIT {
  @TempDir
  Path directory;

  @BeforeEach
  void unpack() throws IOException {
    ReleasedFiles.unpack(Path.of("src/test/resources/golden/level-15-servers.zip"), directory);
  }

  /** The server is the last of its cluster. It has taken the vote of the founder. */
  @Test
  void anInvitedPdKeepsItsPlanAndTheSettingsThatItHasInherited() {
    try (ImagedServers servers = new ImagedServers(directory)) {
      servers.restore(3, directory.resolve("server"));
      servers.start(3, "");
      servers.awaitReady();
      try (QuorateClient client = QuorateClient.connect(servers.addresses())) {
        assertThat(keys(client))
            .containsExactly(
                "alone=of m3",
                "base-1=of m1",
                "base-2=of m2",
                "changed-1=of m1",
                "changed-2=of m2");
        ListStoresResponse cluster = client.placement().stores().join();
        assertThat(cluster.getReplication().getLocationLabelsList()).containsExactly("zone");
        assertThat(cluster.getPlacementPlan().getSize()).isEqualTo(1);
        assertThat(cluster.getPlacementPlan().getInvitedStore()).isZero();
        client.blocking().put(utf8("later"), utf8("v"));
      }
    }
  }

  @Test
  void anArchiveWithTwoTimelinesIsRestoredWhole() {
    Path archive = directory.resolve("archive");
    assertThat(archive.resolve("_archives-2.json")).exists();
    succeeds("verify " + archive);
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      succeeds("restore " + archive + " --all-namespaces --pd " + cluster.pdAddresses());
      assertThat(keys(cluster.client()))
          .containsExactly("base-1=of m1", "base-2=of m2", "changed-1=of m1", "changed-2=of m2");
      assertThat(keys(cluster.client().namespace("shop")))
          .containsExactly("changed-1=of m1", "changed-2=of m2");
    }
  }

  private static void succeeds(String line) {
    Ended ended = ImagedServers.offline(line);
    assertThat(ended.exitCode()).as("%s", ended).isZero();
  }

  private static List<String> keys(QuorateClient client) {
    return client.blocking().range(KeyRange.ALL).kvs().stream()
        .map(item -> item.key().toUtf8() + "=" + item.value().toUtf8())
        .toList();
  }
}
