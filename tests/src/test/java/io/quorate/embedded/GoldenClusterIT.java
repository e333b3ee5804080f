package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.quorate.client.BlockingClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.ClusterCounters;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import io.quorate.store.placement.MessageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts a store and a placement driver on directories that a killed build of each feature level
 * left. {@code build/golden-cluster} writes them, with the history that a client of that build
 * read.
 */
class GoldenClusterIT {
  private static final long LEASE = 71;

  @TempDir
  Path directory;

  static LongStream levels() {
    return LongStream.rangeClosed(1, Protocol.FEATURE_LEVEL_MAX);
  }

  @ParameterizedTest
  @MethodSource("levels")
  void everythingAcknowledgedIsThereAndTheClusterContinues(long level) throws IOException {
    unpack(Path.of("src/test/resources/golden/level-" + level + ".zip"));
    List<String> history = Files.readAllLines(directory.resolve("history.txt"));
    List<Long> revisions = history.stream()
        .map(line -> Long.valueOf(line.substring(0, line.indexOf(' '))))
        .distinct()
        .toList();
    assertThat(revisions).hasSize(7);
    if (level >= 15) {
      ClusterCounters counters = new MessageFile<>("counters", ClusterCounters.parser())
          .read(directory.resolve("store-1"))
          .orElseThrow();
      assertThat(counters.getCopies().getClosedMap().values())
          .extracting(InboundCopy::getSource)
          .containsExactly("the golden source");
    }

    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).dataDir(directory).start()) {
      QuorateClient client = cluster.client();
      assertThat(revisions.stream().flatMap(revision -> lines(client, revision)))
          .containsExactlyElementsOf(history);
      assertThatThrownBy(() -> lines(client, revisions.get(0) - 1))
          .hasMessageContaining("compacted");
      assertThat(client.placement().listRegions().join()).hasSize(3);
      assertThat(client.leases().timeToLive(LEASE, false).join().grantedTtlSeconds())
          .isEqualTo(3_000);

      // The conversion to the newest format has begun, and a crash interrupts or follows it.
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> Engines.of(cluster, 1).database().hasFamily("sizes"));
      cluster.killStore(1);
      cluster.startStore(1);
      assertThat(revisions.stream().flatMap(revision -> lines(client, revision)))
          .containsExactlyElementsOf(history);

      BlockingClient kv = client.blocking();
      assertThat(kv.put(utf8("a"), utf8("third")).revision()).isGreaterThan(revisions.get(6));
      client.leases().revoke(LEASE).join();
      assertThat(kv.range(KeyRange.ALL).kvs())
          .extracting(item -> item.key().toUtf8() + "=" + item.value().toUtf8())
          .containsExactly("a=third", "b=both", "z=regions");
      if (level >= 10) {
        assertNamespaceIsWhole(client.namespace("shop"));
      }
      if (level >= 15) {
        assertThat(client.placement().stores().join().getClosedNamespacesList())
            .extracting(NamespaceInfo::getName, closed -> closed.getCopy().getSource())
            .containsExactly(tuple("closed", "the golden source"));
      }
    }
  }

  private static void assertNamespaceIsWhole(QuorateClient shop) {
    assertThat(shop.blocking().range(KeyRange.ALL).kvs())
        .extracting(item -> item.value().toUtf8())
        .containsExactly("blob".repeat(5_000));
    assertThat(shop.leases().timeToLive(LEASE, true).join().keys()).containsExactly(utf8("a"));
  }

  private static Stream<String> lines(QuorateClient client, long revision) {
    return client
        .snapshotAt(revision)
        .range(KeyRange.ALL, RangeOptions.DEFAULT)
        .join()
        .kvs()
        .stream()
        .map(item -> String.format(
            Locale.ROOT,
            "%d %s %s %d %d %d %d",
            revision,
            item.key().toUtf8(),
            item.value().toUtf8(),
            item.createRevision(),
            item.modRevision(),
            item.version(),
            item.lease()));
  }

  private void unpack(Path archive) throws IOException {
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(file);
        } else {
          Files.copy(zip, file);
        }
      }
    }
  }
}
