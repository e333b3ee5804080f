package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.Quorate;
import io.quorate.cli.exit.ExitCode;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.store.StoreNode;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksIterator;

/**
 * {@code region check --wait} succeeds only if every replica has compared its data and found them
 * equal.
 */
class RegionCheckIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 4 << 10;

  private EmbeddedCluster cluster;
  private int follower;

  private record Ended(int exitCode, String out) {}

  @BeforeEach
  void start() {
    cluster = EmbeddedCluster.builder().stores(3).start();
    Random random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      cluster.client().blocking().put(Bytes.utf8("key-" + i), Bytes.wrap(value));
    }
    Ended check = check();
    assertThat(check.exitCode()).as(check.out()).isZero();
    follower = cluster.store(1).orElseThrow().ledRegions() == 0 ? 1 : 2;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void replicaWithACorruptFileFailsTheCheckAndStopsItsStore() throws Exception {
    RaftDatabase database = followerDatabase();
    database.flush();
    LiveFileMetaData table = database.db().getLiveFilesMetaData().stream()
        .filter(
            file -> Arrays.equals(file.columnFamilyName(), "data".getBytes(StandardCharsets.UTF_8)))
        .max(Comparator.comparingLong(LiveFileMetaData::size))
        .orElseThrow();
    try (RandomAccessFile file = new RandomAccessFile(table.path() + table.fileName(), "rw")) {
      file.seek(file.length() / 2);
      file.write(new byte[64]);
    }

    Ended check = check();

    assertThat(check.exitCode()).as(check.out()).isEqualTo(ExitCode.NO);
    assertThat(check.out()).contains("checksum mismatch");
    assertThat(followerStore().failure())
        .succeedsWithin(TIMEOUT)
        .asString()
        .contains("the store stops");
  }

  @Test
  void replicaThatDiffersFailsTheCheck() throws Exception {
    RaftDatabase database = followerDatabase();
    try (RocksIterator version = database.db().newIterator(database.family("data"))) {
      version.seekToFirst();
      database.db().delete(database.family("data"), version.key());
    }

    Ended check = check();

    assertThat(check.exitCode()).as(check.out()).isEqualTo(ExitCode.NO);
    assertThat(check.out()).contains("differs from the leader's");
  }

  @Test
  void replicaWithAWrongIndexFailsTheCheck() throws Exception {
    RaftDatabase database = followerDatabase();
    await().atMost(TIMEOUT).until(() -> database.hasFamily("heads"));
    cluster.client().blocking().put(Bytes.utf8("key-0"), Bytes.wrap(new byte[VALUE_BYTES]));
    assertThat(check().exitCode()).isZero();
    byte[] head =
        database.db().get(database.family("heads"), "ukey-0".getBytes(StandardCharsets.UTF_8));
    database.db().put(database.family("heads"), "uother".getBytes(StandardCharsets.UTF_8), head);

    Ended check = check();

    assertThat(check.exitCode()).as(check.out()).isEqualTo(ExitCode.NO);
    assertThat(check.out()).contains("index of newest versions is wrong for key other");
  }

  @Test
  void replicaThatDoesNotRespondFailsTheCheck() {
    cluster.killStore(follower);

    Ended check = check(Duration.ofSeconds(2));

    assertThat(check.exitCode()).as(check.out()).isEqualTo(ExitCode.NO);
  }

  private StoreNode followerStore() {
    return cluster.store(follower).orElseThrow();
  }

  private Ended check() {
    return check(TIMEOUT);
  }

  private Ended check(Duration timeout) {
    StringWriter out = new StringWriter();
    PrintWriter both = new PrintWriter(out, true);
    int exitCode = Quorate.execute(
        both,
        both,
        "region",
        "check",
        "--wait",
        "--timeout=" + timeout.toSeconds() + "s",
        "--pd=" + cluster.pdAddresses());
    return new Ended(exitCode, out.toString());
  }

  private RaftDatabase followerDatabase() {
    return followerStore().engine().database();
  }
}
