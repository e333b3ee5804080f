package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.TextFormat.ParseException;
import io.quorate.auth.ClusterKey;
import io.quorate.client.BulkImport;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transactions of users other than root. The user web may read and write app/, which spans two
 * regions, and the key apps; wipe may only write it.
 */
class UserTransactionIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static EmbeddedCluster cluster;
  private static QuorateClient web;

  @BeforeAll
  static void start() throws ParseException {
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("app/m", "y")
        .clusterKey(ClusterKey.random())
        .start();
    Users.addRoot(cluster);
    Users.add(cluster, "web", "READWRITE");
    Users.add(cluster, "wipe", "WRITE");
    Users.administer(
        cluster, "grant_permission {name: 'web' perm {permType: READWRITE key: 'apps'}}");
    Users.enable(cluster);
    web = QuorateClient.open(config("web"));
  }

  @AfterAll
  static void stop() {
    web.close();
    cluster.close();
  }

  private static ClientConfig anonymous() {
    return ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10));
  }

  private static ClientConfig config(String user) {
    return anonymous().withCredentials(Credentials.user(user, "secret"));
  }

  private static Bytes key(String text) {
    return Bytes.utf8(text);
  }

  @Test
  void aUserRunsTransactionsOverRegionsOnItsKeysOnly() {
    long lease = web.blocking().leases().grant(TIMEOUT.toSeconds()).id();
    Committed<Long> done = web.blocking().transact(tx -> {
      tx.put(key("app/a/leased"), key("1"), lease);
      tx.add(key("app/z/sum"), 2);
      tx.append(key("app/z/log/"), key("entry"));
      return (long) tx.range(KeyRange.of(key("app/l"), key("app/n"))).size();
    });
    assertThat(web.get(key("app/z/sum")).join().orElseThrow().modRevision())
        .isEqualTo(done.revision());
    assertThatThrownBy(() -> web.blocking()
            .txn()
            .then(TxnOp.put(key("app/a/half"), key("1")), TxnOp.put(key("z"), key("1")))
            .commit())
        .isInstanceOf(RefusedException.class)
        .hasMessageContainingAll("user web has no write permission for key", "z");
    assertThat(web.get(key("app/a/half")).join()).isEmpty();
  }

  @Test
  void anImportNeedsNoPermissionForTheKeysBetweenItsOwn(@TempDir Path temporary) throws Exception {
    web.put(key("apps"), key("old")).join();
    try (BulkImport bulk = BulkImport.open(web, temporary)) {
      bulk.onExisting(BulkImport.Existing.REPLACE);
      bulk.add(key("app/zz"), key("1"));
      bulk.add(key("apps"), key("new"));
      assertThat(bulk.run(BulkImport.Options.DEFAULT, progress -> {})).isEqualTo(2);
    }
    assertThat(web.blocking().getAll(List.of(key("app/zz"), key("apps"))).values())
        .extracting(kv -> kv.value().toUtf8())
        .containsExactly("1", "new");
  }

  @Test
  void anImportAndADeletionOverRegionsNeedOnlyThePermissionsForTheirKeys(@TempDir Path temporary)
      throws Exception {
    try (BulkImport bulk = BulkImport.open(web, temporary)) {
      bulk.add(key("app/l1"), key("1"));
      bulk.add(key("app/m1"), key("1"));
      assertThat(bulk.run(BulkImport.Options.DEFAULT, progress -> {})).isEqualTo(2);
    }
    KeyRange both = KeyRange.of(key("app/l"), key("app/n"));
    try (QuorateClient wipe = QuorateClient.open(config("wipe"))) {
      assertThatThrownBy(() -> wipe.blocking().count(both))
          .hasMessageContaining("no read permission");
      assertThat(wipe.blocking().deleteRange(both, DeleteOptions.DEFAULT).deleted())
          .isEqualTo(2);
    }
    assertThat(web.blocking().count(both)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"app/d/", "app/x/"})
  void aTransactionNeedsNoReadPermissionForItsWrites(String sameOrOtherRegion) {
    Bytes kept = key(sameOrOtherRegion + "kept");
    Bytes timed = key(sameOrOtherRegion + "timed");
    KeyRange gone = KeyRange.prefix(key("app/c/"));
    web.blocking()
        .putAll(Map.of(key("app/c/1"), key("1"), key("app/c/2"), key("2"), kept, key("old")));
    web.blocking().put(timed, key("old"), PutOptions.DEFAULT.withTtl(Duration.ofHours(1)));
    try (QuorateClient wipe = QuorateClient.open(config("wipe"))) {
      for (TxnOp reads : List.of(
          TxnOp.get(kept), TxnOp.put(kept, key("new"), PutOptions.DEFAULT.withPrevious()))) {
        assertThatThrownBy(() -> wipe.blocking()
                .txn()
                .then(TxnOp.delete(gone, DeleteOptions.DEFAULT), reads)
                .commit())
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("user wipe has no read permission");
      }
      TxnResult result = wipe.blocking()
          .txn()
          .then(
              TxnOp.delete(gone, DeleteOptions.DEFAULT),
              TxnOp.put(kept, Bytes.EMPTY, PutOptions.DEFAULT.ignoringValue()),
              TxnOp.put(timed, key("new"), PutOptions.DEFAULT.keepingDeadline()))
          .commit();
      PutResult put = new PutResult(result.revision(), Optional.empty());
      assertThat(result.results())
          .containsExactly(new DeleteResult(result.revision(), 2, List.of()), put, put);
      assertThat(web.blocking().getAll(List.of(key("app/c/1"), kept, timed)).values())
          .extracting(KeyValue::value, KeyValue::modRevision, KeyValue::ttlMillis)
          .containsExactly(
              tuple(key("old"), result.revision(), 0L),
              tuple(key("new"), result.revision(), 3_600_000L));
    }
  }

  /** The locks live longer than the test, so that the store's loop does not resolve them. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aUserReadsPastTheLockOfATransactionWhosePrimaryKeyItMayNotRead(boolean committed) {
    Bytes locked = key("app/b/" + committed);
    Class<?> last = committed ? CommitStep.Commit.class : CommitStep.CommitPrimary.class;
    try (QuorateClient crashing = QuorateClient.open(config("root")
        .withTransactions(TransactionLimits.defaults().withLockTtl(Duration.ofMinutes(1)))
        .withCommitSteps(step -> !last.isInstance(step)))) {
      var _ = crashing
          .txn()
          .then(TxnOp.put(key("z/" + committed), key("1")), TxnOp.put(locked, key("1")))
          .commit()
          .exceptionally(unknown -> null)
          .join();
      assertThat(crashing.locks(KeyRange.single(locked), 1).join()).hasSize(1);
      assertThat(web.blocking().count(KeyRange.prefix(locked))).isEqualTo(committed ? 1 : 0);
      assertThat(web.get(locked).join().isPresent()).isEqualTo(committed);
      assertThat(crashing.locks(KeyRange.single(locked), 1).join()).hasSize(committed ? 0 : 1);
    }
  }

  /** A client that retried would end with UnavailableException. */
  @Test
  void missingAndWrongCredentialsAreRefusals() {
    Map.of(
            "user name is empty",
            anonymous(),
            "invalid user ID or password",
            anonymous().withCredentials(Credentials.user("web", "wrong")))
        .forEach((cause, config) -> {
          try (QuorateClient client = QuorateClient.open(config)) {
            assertThatThrownBy(() -> client.blocking().put(key("app/a"), key("1")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(cause);
            assertThatThrownBy(() -> client.blocking().transact(tx -> tx.get(key("app/a"))))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(cause);
          }
        });
  }

  @Test
  void fiveHundredTransactionsOnOneKeyAllFinishInOrder() {
    Bytes counter = key("app/counter");
    List<CompletableFuture<Committed<Integer>>> all = IntStream.range(0, 500)
        .mapToObj(i -> web.transact(tx -> tx.get(counter).thenApply(before -> {
          int next = before.map(kv -> Integer.parseInt(kv.value().toUtf8())).orElse(0) + 1;
          tx.put(counter, key(String.valueOf(next)), 0);
          return next;
        })))
        .toList();
    List<Committed<Integer>> done = all.stream().map(CompletableFuture::join).toList();
    assertThat(done.stream().map(Committed::value).sorted().toList())
        .isEqualTo(IntStream.rangeClosed(1, 500).boxed().toList());
    assertThat(done.stream().mapToInt(Committed::attempts).sum()).isLessThan(3 * 500);
  }
}
