package io.quorate.cli;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.auth.ClusterKey;
import io.quorate.client.BlockingClient;
import io.quorate.embedded.EmbeddedCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Opens what {@code build/golden-features} made a release write: times to live, counters, appends,
 * imports and a user, in a data directory, a backup, a snapshot and, from 0.8 on, an archive.
 */
class ReleasedFeaturesIT {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir
  Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {"741beee4", "9bba3394", "f89d241d", "5fa4d630", "5d0bccd3", "152c0811", "37b7c5f8"
      })
  void theDirectoryOfAKilledClusterOpensAndItsKeysExpire(String commit) throws IOException {
    Path release = ReleasedFiles.ROOT.resolve(commit);
    ReleasedFiles.unpack(release.resolve("cluster.zip"), directory);

    try (EmbeddedCluster cluster = builder().dataDir(directory).start()) {
      BlockingClient kv = cluster.client().blocking();
      await()
          .atMost(Duration.ofSeconds(90))
          .until(() -> kv.get(utf8("expiring")).isEmpty());
      assertReleasedState(release.resolve("keys.json"), cluster);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "741beee4/backup",
        "741beee4/snapshot",
        "9bba3394/backup",
        "9bba3394/snapshot",
        "f89d241d/backup",
        "f89d241d/snapshot",
        "5fa4d630/backup",
        "5fa4d630/snapshot",
        "5d0bccd3/backup",
        "5d0bccd3/snapshot",
        "152c0811/backup",
        "152c0811/snapshot",
        "152c0811/archive",
        "37b7c5f8/backup",
        "37b7c5f8/snapshot",
        "37b7c5f8/archive"
      })
  void aCopyIsRestoredWhole(String name) throws IOException {
    Path copy = ReleasedFiles.ROOT.resolve(name);
    try (EmbeddedCluster cluster = builder().start()) {
      quorate(cluster, "restore", copy.toString());
      assertReleasedState(copy.resolveSibling("keys.json"), cluster);
    }
  }

  private static EmbeddedCluster.Builder builder() {
    return EmbeddedCluster.builder().stores(1).clusterKey(ClusterKey.random());
  }

  private static void assertReleasedState(Path keys, EmbeddedCluster cluster) throws IOException {
    JsonNode expected = JSON.readTree(keys.toFile()).get("kvs");
    assertThat(expected).hasSize(13);
    assertThat(JSON.readTree(quorate(cluster, "range", "--json", "--hex")).get("kvs"))
        .containsExactlyElementsOf(expected);
    BlockingClient kv = cluster.client().blocking();
    for (String prefix : List.of("flushed/", "recent/")) {
      assertThat(kv.get(utf8(prefix + "ttl")).orElseThrow().ttlMillis())
          .isEqualTo(Duration.ofDays(30).toMillis());
      assertThat(kv.add(utf8(prefix + "counter"), 1).value()).isEqualTo(42);
    }
    assertThat(cluster.client().leases().timeToLive(71, false).join().grantedTtlSeconds())
        .isEqualTo(3_000);
    assertThat(quorate(cluster, "user", "get", "web")).contains("app");
    assertThat(quorate(cluster, "role", "get", "app")).contains("app/");
  }

  private static String quorate(EmbeddedCluster cluster, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] line = Stream.concat(Stream.of(arguments), Stream.of("--pd=" + cluster.pdAddresses()))
        .toArray(String[]::new);
    assertThat(Quorate.execute(new PrintWriter(out, true), new PrintWriter(err, true), line))
        .as("%s", err)
        .isZero();
    return out.toString();
  }
}
