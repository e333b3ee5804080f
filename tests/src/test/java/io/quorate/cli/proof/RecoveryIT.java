package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.Quorate;
import io.quorate.client.ClientConfig;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.model.Bytes;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests one cluster of real processes that loses a disk, then its placement data, then two of three
 * disks, and then both at once.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@StartsProcesses
class RecoveryIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir
  static Path directory;

  private LocalClusterHost cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = LocalClusterHost.at(directory, 3, 3, FreeBase.port(), List.of("m"));
    Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    configure(cluster.stores(), "cluster-key=" + key);
    configure(cluster.pds(), "cluster-key=" + key);
    cluster.start();
  }

  private static void configure(List<String> processes, String line) throws IOException {
    for (String name : processes) {
      Path file = directory.resolve(name + ".properties");
      List<String> lines = new ArrayList<>(Files.readAllLines(file));
      lines.removeIf(old -> old.startsWith(line.substring(0, line.indexOf('=') + 1)));
      lines.add(line);
      Files.write(file, lines);
    }
  }

  @AfterAll
  void stop() {
    cluster.stop();
  }

  /** Each poll runs a whole command, which takes processor time from the starting processes. */
  private static ConditionFactory eventually() {
    return await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(500));
  }

  private record Ended(int exitCode, String out, String err) {
    boolean isDone() {
      return exitCode == 0;
    }
  }

  private Ended quorate(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] all = Stream.concat(Stream.of(arguments), Stream.of("--pd", cluster.pdAddresses()))
        .toArray(String[]::new);
    int exitCode = Quorate.execute(new PrintWriter(out, true), new PrintWriter(err, true), all);
    return new Ended(exitCode, out.toString(), err.toString());
  }

  private void lose(String... names) throws IOException {
    cluster.kill(List.of(names));
    for (String name : names) {
      wipe(name);
    }
  }

  private void wipe(String name) throws IOException {
    try (Stream<Path> files = Files.walk(cluster.dataDirectory(name))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private void putBoth(String value) {
    for (String key : List.of("a", "z")) {
      eventually().until(() -> quorate("put", key, value).isDone());
    }
  }

  private void bothAre(String value) {
    for (String key : List.of("a", "z")) {
      Ended got = quorate("get", key);
      assertThat(got.out()).as(got.err()).isEqualTo(value + "\n");
    }
  }

  /** Returns the id of the newest store with the address of that process. */
  private long id(String process) {
    return quorate("store", "list")
        .out()
        .lines()
        .filter(line -> line.contains(" " + cluster.address(process) + " "))
        .mapToLong(line -> Long.parseLong(line.substring(0, line.indexOf(' '))))
        .max()
        .orElse(0);
  }

  /** Waits until all regions have three replicas, none of them on that store. */
  private void awaitRepairWithout(long store) {
    eventually()
        .untilAsserted(() -> assertThat(quorate("region", "list").out().lines().skip(1))
            .isNotEmpty()
            .allMatch(region -> region.split("/r", -1).length == 4)
            .noneMatch(region -> region.contains(" s" + store + "/")));
  }

  /**
   * A transaction whose coordinator ended before it had committed its second key, a lease with keys
   * in both regions, and a merge that has just begun. The consistency check shows that every store
   * has the writes.
   */
  private void leaveWorkInProgress() {
    ClientConfig config = ClientConfig.of(cluster.pdAddresses());
    try (QuorateClient client = QuorateClient.open(config);
        QuorateClient crashing = QuorateClient.open(config
            .withTransactions(TransactionLimits.defaults().withLockTtl(Duration.ofSeconds(60)))
            .withCommitSteps(step -> !(step instanceof CommitStep.Commit)))) {
      long lease = client.leases().grant(20).join().id();
      crashing
          .blocking()
          .txn()
          .then(
              TxnOp.put(Bytes.utf8("a/txn"), Bytes.utf8("all")),
              TxnOp.put(Bytes.utf8("z/txn"), Bytes.utf8("all")))
          .commit();
      for (String key : List.of("a/leased", "z/leased")) {
        client.blocking().put(Bytes.utf8(key), Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease));
      }
      assertThat(quorate("region", "check", "--wait").isDone()).isTrue();
      String right = quorate("region", "list")
          .out()
          .lines()
          .reduce((first, last) -> last)
          .orElseThrow()
          .split(" ", 2)[0];
      assertThat(quorate("region", "merge", right).isDone()).isTrue();
    }
  }

  @Test
  @Order(1)
  void aStoreWithAWipedDiskIsANewStoreAtItsOldAddress() throws IOException {
    putBoth("1");
    long old = id("store-3");
    lose("store-3");
    cluster.startMissing();
    eventually().until(() -> id("store-3") > 3);
    awaitRepairWithout(old);
    bothAre("1");
  }

  @Test
  @Order(2)
  void newPlacementDriversTakeTheClusterOverFromItsStores() throws IOException {
    putBoth("2");
    lose(cluster.pds().toArray(String[]::new));
    configure(cluster.pds(), "rebuild=first");
    cluster.startMissing();
    eventually()
        .until(
            () -> quorate("recover", "pd", "--finish").err(),
            refusal -> refusal.contains("give root a new password"));
    assertThat(quorate("recover", "pd").out()).contains("--finish --root-password-stdin");
    eventually()
        .until(() ->
            quorate("recover", "pd", "--finish", "--without-authentication").isDone());
    eventually().untilAsserted(() -> bothAre("2"));
    putBoth("3");
    bothAre("3");
    assertThat(quorate("recover", "pd").err()).contains("no rebuild is in progress");
  }

  @Test
  @Order(3)
  void regionsGoOnWithTheOnlySurvivorOnceTheOthersAreGivenUp() throws IOException {
    long survivor = id("store-3");
    String lost = id("store-1") + "," + id("store-2");
    assertThat(quorate("recover", "regions", "--accept-data-loss", "--lost-stores", "" + survivor)
            .err())
        .contains("sent a heartbeat");
    leaveWorkInProgress();
    lose("store-1", "store-2");
    eventually().until(() -> quorate("recover", "show").out().contains("RECOVERABLE"));
    assertThat(quorate("recover", "regions", "--lost-stores", lost).out())
        .contains("nothing was changed");
    eventually()
        .until(() -> quorate("recover", "regions", "--lost-stores", lost, "--accept-data-loss")
            .isDone());
    bothAre("3");
    assertThat(quorate("get", "a/txn").out()).isEqualTo("all\n");
    assertThat(quorate("get", "z/txn").out()).isEqualTo("all\n");
    putBoth("4");
    cluster.startMissing();
    eventually().until(() -> id("store-1") > survivor && id("store-2") > survivor);
    awaitRepairWithout(0);
    bothAre("4");
    eventually()
        .untilAsserted(() -> assertThat(List.of(
                quorate("get", "a/leased").out(), quorate("get", "z/leased").out()))
            .containsOnly(""));
  }

  @Test
  @Order(4)
  void oneRestartedStoreIsEnoughAfterTheLossOfEverythingElse() throws IOException {
    putBoth("5");
    assertThat(quorate("region", "check", "--wait").isDone()).isTrue();
    long lastLost = Math.max(id("store-1"), id("store-2"));
    String lost = id("store-1") + "," + id("store-2");
    long revision = modRevision("z");
    lose(cluster.pds().toArray(String[]::new));
    lose("store-1", "store-2");
    cluster.kill(List.of("store-3"));
    configure(cluster.pds(), "rebuild=second");
    // The new stores at the old addresses wait for the end of the rebuild.
    cluster.startMissing();

    eventually()
        .untilAsserted(() ->
            assertThat(finishWithHoles().err()).contains("hold replicas and have not joined"));
    eventually()
        .untilAsserted(() -> assertThat(new ObjectMapper()
                .readTree(quorate("recover", "pd", "--json").out())
                .path("highest_revision")
                .asLong())
            .isGreaterThanOrEqualTo(revision));
    eventually().until(() -> finishWithHoles("--lost-stores", lost).isDone());
    // A follower may not know the cluster id yet. The first response must already show the regions.
    Ended shown = await()
        .atMost(TIMEOUT)
        .until(
            () -> quorate("recover", "show", "--lost-stores", lost),
            ended -> !ended.out().isEmpty());
    assertThat(shown.out()).contains("RECOVERABLE");
    Ended recovered = quorate("recover", "regions", "--lost-stores", lost, "--accept-data-loss");
    assertThat(recovered.exitCode()).as(recovered.err()).isZero();

    bothAre("5");
    putBoth("6");
    assertThat(modRevision("a")).isGreaterThan(revision);
    cluster.startMissing();
    eventually().until(() -> id("store-1") > lastLost && id("store-2") > lastLost);
    awaitRepairWithout(lastLost);
    eventually().until(() -> quorate("status").isDone());
  }

  private Ended finishWithHoles(String... more) {
    return quorate(Stream.concat(
            Stream.of("recover", "pd", "--finish", "--with-holes", "--without-authentication"),
            Stream.of(more))
        .toArray(String[]::new));
  }

  private long modRevision(String key) {
    try (QuorateClient client = QuorateClient.open(ClientConfig.of(cluster.pdAddresses()))) {
      return client.blocking().get(Bytes.utf8(key)).orElseThrow().modRevision();
    }
  }
}
