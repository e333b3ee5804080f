package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateException;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.serve.RegionHost;
import io.quorate.store.StoreConfig.RaftTimings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksIterator;

/**
 * Checks that a leader with an unreadable log gives up the leadership, and that its replica is
 * replaced.
 */
class CorruptLogIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int KEYS = 60;
  private static final int ROUNDS_MAX = 5;

  /** Only the unreadable log may end a leadership, and no pause of a busy machine. */
  private static final RaftTimings PATIENT =
      new RaftTimings(Duration.ofSeconds(10), Duration.ofMillis(200));

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(thrown -> thrown instanceof QuorateException
            || thrown instanceof PlacementException
            || thrown instanceof CompletionException);
  }

  @Test
  void aLeaderThatCannotReadItsLogIsReplaced() throws Exception {
    ScheduleConfig hasty = ScheduleConfig.defaults()
        .with(Setting.STALE_REPLICA_AGE, "1s")
        .with(Setting.STORE_LIMIT_ADD_PEER, "6000")
        .with(Setting.STORE_LIMIT_REMOVE_PEER, "6000");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .pds(1)
        .configureStores(config -> config.withRaft(PATIENT))
        .configurePds(config -> config.withSchedules(hasty))
        .start()) {
      cluster.client().blocking().put(Bytes.utf8("key"), Bytes.utf8("before"));
      RegionId region = region(cluster).region().id();
      // An empty replica would receive a snapshot, for which the leader reads no log entry.
      await()
          .until(() -> IntStream.rangeClosed(1, 3)
              .allMatch(number -> Engines.of(cluster, number).region(region).isPresent()));
      Peer leader = ReportedLeader.of(cluster);
      int leading = number(cluster, leader);
      int away = leading % 3 + 1;
      RegionHost host = Engines.of(cluster, leading).region(region).orElseThrow();
      // Rarely, an append that was read before the corruption is still queued, and completes the
      // follower's log. The leader has then had no reason to read, and the follower lags again.
      int rounds = 0;
      do {
        cluster.stopStore(away);
        String prefix = "value-" + rounds + "-";
        for (int i = 0; i < KEYS; i++) {
          cluster.client().blocking().put(Bytes.utf8("key"), Bytes.utf8(prefix + i + "-"));
        }
        assertThat(ReportedLeader.of(cluster)).isEqualTo(leader);
        long last = host.appliedIndex();
        corrupt(Engines.of(cluster, leading).database(), prefix + "30-");

        // The restarted store requests all entries that it has missed.
        cluster.startStore(away);
        await()
            .until(() -> !host.leading()
                || Engines.of(cluster, away)
                    .region(region)
                    .filter(lagging -> lagging.appliedIndex() >= last)
                    .isPresent());
        rounds++;
      } while (host.leading() && rounds < ROUNDS_MAX);
      await().untilAsserted(() -> assertThat(host.failure().orElse("")).contains("is corrupt"));
      await().until(() -> !ReportedLeader.of(cluster).equals(leader));
      cluster.client().blocking().put(Bytes.utf8("key"), Bytes.utf8("after"));
      await().untilAsserted(() -> {
        Located now = region(cluster);
        assertThat(now.region().peers())
            .hasSize(3)
            .noneSatisfy(peer -> assertThat(peer.replica()).isEqualTo(leader.replica()));
        assertThat(now.region().peerOn(leader.store())).isPresent();
        assertThat(now.pending()).isEmpty();
        assertThat(now.down()).isEmpty();
      });
      assertThat(
              cluster.client().blocking().get(Bytes.utf8("key")).orElseThrow().value())
          .isEqualTo(Bytes.utf8("after"));
    }
  }

  private static Located region(EmbeddedCluster cluster) {
    return cluster.client().placement().lookup(KeyRange.ALL, 0).join().regions().get(0);
  }

  private static int number(EmbeddedCluster cluster, Peer peer) {
    return IntStream.rangeClosed(1, 3)
        .filter(
            number -> cluster.store(number).orElseThrow().identity().store().equals(peer.store()))
        .findFirst()
        .orElseThrow();
  }

  /** Flips a bit of the log record that contains the text, like a disk error. */
  private static void corrupt(RaftDatabase database, String text) throws Exception {
    if (corruptSegment(database.directory().resolve("raft-log"), text)) {
      return;
    }
    try (RocksIterator entry = database.db().newIterator(database.family("log"))) {
      for (entry.seekToFirst(); entry.isValid(); entry.next()) {
        byte[] value = entry.value();
        if (new String(value, StandardCharsets.ISO_8859_1).contains(text)) {
          value[value.length / 2] ^= 1;
          database.db().put(database.family("log"), entry.key(), value);
          return;
        }
      }
    }
    throw new AssertionError("no log record holds " + text);
  }

  private static boolean corruptSegment(Path directory, String text) throws IOException {
    if (!Files.exists(directory)) {
      return false;
    }
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        int at = new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).indexOf(text);
        if (at >= 0) {
          try (RandomAccessFile segment = new RandomAccessFile(file.toFile(), "rw")) {
            segment.seek(at);
            segment.write(text.charAt(0) ^ 1);
          }
          return true;
        }
      }
    }
    return false;
  }
}
