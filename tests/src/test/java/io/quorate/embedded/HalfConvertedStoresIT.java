package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.CommandRun;
import io.quorate.cli.ReleasedFiles;
import io.quorate.client.BlockingClient;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens three stores that release 0.9 has converted from the layout of 0.2 to different degrees.
 * {@code build/golden-conversion} writes them.
 */
class HalfConvertedStoresIT {
  @TempDir
  Path directory;

  @Test
  void allReplicasHaveAllKeysWhicheverStoreIsDown() throws IOException {
    ReleasedFiles.unpack(ReleasedFiles.ROOT.resolve("37b7c5f8/half-converted.zip"), directory);
    Map<String, String> expected = new TreeMap<>();
    for (String prefix : List.of("a", "b", "c")) {
      for (int i = 0; i < 5_000; i++) {
        if (i % 10 != 1) {
          expected.put(prefix + i, i % 10 == 0 ? "second" : "first");
        }
      }
    }

    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(3).dataDir(directory).start()) {
      BlockingClient kv = cluster.client().blocking();
      for (int store = 3; store >= 1; store--) {
        assertThat(contents(kv)).isEqualTo(expected);
        cluster.killStore(store);
        assertThat(contents(kv)).isEqualTo(expected);
        cluster.startStore(store);
        for (String prefix : List.of("a", "b", "c")) {
          String key = prefix + (4_995 + store);
          assertThat(kv.put(utf8(key), utf8("third")).revision()).isPositive();
          assertThat(kv.get(utf8(key)).orElseThrow().version()).isEqualTo(2);
          expected.put(key, "third");
        }
      }

      CommandRun check = CommandRun.of(
          "region", "check", "--wait", "--timeout=60s", "--pd=" + cluster.pdAddresses());
      assertThat(check.exitCode()).as("%s", check).isZero();
      assertThat(contents(kv)).isEqualTo(expected);
    }
  }

  private static Map<String, String> contents(BlockingClient kv) {
    Map<String, String> all = new TreeMap<>();
    kv.range(KeyRange.ALL)
        .kvs()
        .forEach(item -> all.put(item.key().toUtf8(), item.value().toUtf8()));
    return all;
  }
}
