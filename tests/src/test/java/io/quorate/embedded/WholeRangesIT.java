package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.client.BulkImport;
import io.quorate.client.ClientConfig;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Imports and deletes ranges over several regions that are too large for a transaction. */
class WholeRangesIT {
  private static final int KEYS = 24_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final DeleteOptions PATIENT = DeleteOptions.DEFAULT.withTimeout(TIMEOUT);

  private static EmbeddedCluster cluster;
  private static QuorateClient client;

  @TempDir
  Path directory;

  @BeforeAll
  static void start() {
    cluster =
        EmbeddedCluster.builder().splitKeys("a/2", "a/4", "b/3", "c/3", "g").start();
    client = QuorateClient.open(
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, Duration.ofSeconds(10)));
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  /** Imports keys in the order of their numbers, which is not their key order. */
  private List<Bytes> load(String prefix, int count) throws Exception {
    List<Bytes> keys = IntStream.range(0, count).mapToObj(i -> utf8(prefix + i)).toList();
    try (BulkImport load = BulkImport.open(client, directory)) {
      for (Bytes key : keys) {
        load.add(key, utf8("v".repeat(80)));
      }
      assertThat(load.run(BulkImport.Options.DEFAULT, progress -> {})).isEqualTo(count);
    }
    assertThat(directory).isEmptyDirectory();
    return keys.stream().sorted().toList();
  }

  private static void awaitNoLocks() {
    await().atMost(TIMEOUT).until(() -> client.locks(KeyRange.ALL, 1).join().isEmpty());
  }

  private static QuorateClient dyingBefore(Class<? extends CommitStep> step) {
    return dyingBefore(step, Duration.ofSeconds(2));
  }

  private static QuorateClient dyingBefore(Class<? extends CommitStep> step, Duration lockTtl) {
    return QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
        .withTransactions(TransactionLimits.defaults().withLockTtl(lockTtl))
        .withCommitSteps(next -> !step.isInstance(next)));
  }

  @Test
  void watchersReceiveEachKeyOnceAndInOrderDespiteAKilledStore() throws Exception {
    KeyRange range = KeyRange.prefix(utf8("a/"));
    List<WatchEvent> events = Collections.synchronizedList(new ArrayList<>());
    long start = client.snapshot().join().revision() + 1;
    var watch = client.watch(
        range, WatchOptions.DEFAULT.from(start), update -> events.addAll(update.events()));
    try (watch) {
      List<Bytes> keys = load("a/", KEYS);
      Bytes first = utf8("a/");
      long before = client.put(first, Bytes.EMPTY).join().revision();
      DeleteResult deleted = client.deleteRange(range, PATIENT).join();
      cluster.killStore(1);
      assertThat(deleted.deleted()).isEqualTo(KEYS + 1);
      assertThat(client.get(keys.get(KEYS - 1)).join()).isEmpty();
      assertThat(client.count(range).join()).isZero();
      cluster.startStore(1);
      await().atMost(TIMEOUT).until(() -> events.size() >= 2 * (KEYS + 1));
      List<WatchEvent> deletions = events.subList(KEYS + 1, events.size());
      assertThat(deletions).allMatch(event -> event.revision() == deleted.revision());
      assertThat(deletions.stream().map(WatchEvent::key).toList())
          .isEqualTo(Stream.concat(Stream.of(first), keys.stream()).toList());
      assertThat(client
              .range(range, RangeOptions.DEFAULT.at(before).withCountOnly())
              .join()
              .count())
          .isEqualTo(KEYS + 1);
      awaitNoLocks();
    }
  }

  @Test
  void aTransactionDeletesMoreKeysThanItCouldLock() throws Exception {
    KeyRange range = KeyRange.prefix(utf8("d/"));
    List<Bytes> keys = load("d/", KEYS);
    Bytes bucket = utf8("h/bucket");
    Bytes marker = utf8("c/marker");
    long before = client.put(bucket, Bytes.EMPTY).join().revision();
    List<WatchEvent> events = Collections.synchronizedList(new ArrayList<>());
    var watch = client.watch(
        KeyRange.ALL,
        WatchOptions.DEFAULT.from(before + 1),
        update -> events.addAll(update.events()));
    try (watch) {
      TxnResult result = client
          .txn()
          .when(Compare.exists(bucket))
          .then(
              TxnOp.put(marker, Bytes.EMPTY),
              TxnOp.delete(range, DeleteOptions.DEFAULT),
              TxnOp.range(range, RangeOptions.DEFAULT),
              TxnOp.delete(bucket))
          .commit()
          .join();
      assertThat(((DeleteResult) result.results().get(1)).deleted()).isEqualTo(KEYS);
      assertThat(((RangeResult) result.results().get(2)).kvs()).isEmpty();
      assertThat(client.count(range).join()).isZero();
      await().atMost(TIMEOUT).until(() -> events.size() >= KEYS + 2);
      assertThat(events).allMatch(event -> event.revision() == result.revision());
      assertThat(events.stream().map(WatchEvent::key).toList())
          .isEqualTo(Stream.of(List.of(marker), keys, List.of(bucket))
              .flatMap(List::stream)
              .toList());
      client.delete(marker).join();
      awaitNoLocks();
    }
  }

  @Test
  void aDeletionOfAClientThatDiesIsAllOrNothing() throws Exception {
    KeyRange range = KeyRange.prefix(utf8("b/"));
    var _ = load("b/", KEYS);
    long lease = client.leases().grant(600).join().id();
    client
        .put(utf8("b/leased"), Bytes.EMPTY, PutOptions.DEFAULT.withLease(lease))
        .join();
    try (QuorateClient dying = dyingBefore(CommitStep.CommitPrimary.class)) {
      assertThat(dying.deleteRange(range, PATIENT)).failsWithin(TIMEOUT);
    }
    assertThat(client.count(range).join()).isEqualTo(KEYS + 1);
    awaitNoLocks();
    try (QuorateClient dying = dyingBefore(CommitStep.Commit.class)) {
      assertThat(dying.deleteRange(range, PATIENT).join().deleted()).isEqualTo(KEYS + 1);
    }
    awaitNoLocks();
    assertThat(client.count(range).join()).isZero();
    assertThat(client.leases().timeToLive(lease, true).join().keys()).isEmpty();
  }

  @Test
  void writesIntoADeletedRangeDoNotWaitForItsOtherKeys() {
    // The region continues the deletion by itself, and may be faster than the writes.
    AtomicInteger round = new AtomicInteger();
    await("writes that end before the deletion")
        .atMost(TIMEOUT)
        .until(() -> writesEndFirst("f/" + round.incrementAndGet() + "/"));
  }

  /** Writes into a range during its deletion, and returns whether that was still in progress. */
  private boolean writesEndFirst(String prefix) throws Exception {
    KeyRange range = KeyRange.prefix(utf8(prefix));
    List<Bytes> keys = load(prefix, 20_000);
    List<WatchEvent> events = Collections.synchronizedList(new ArrayList<>());
    WatchOptions fromNow = WatchOptions.DEFAULT.from(client.snapshot().join().revision() + 1);
    var watch = client.watch(range, fromNow, update -> events.addAll(update.events()));
    try (watch;
        QuorateClient dying = dyingBefore(CommitStep.Commit.class, Duration.ofSeconds(60))) {
      assertThat(dying.deleteRange(range, PATIENT).join().deleted()).isEqualTo(keys.size());

      client.put(keys.get(16_000), Bytes.EMPTY).join();
      client.add(keys.get(8_000), 1).join();
      client
          .txn()
          .when(Compare.absent(keys.get(19_999)))
          .then(TxnOp.put(keys.get(19_999), Bytes.EMPTY), TxnOp.put(utf8("g"), Bytes.EMPTY))
          .commit()
          .join();

      List<Bytes> written = List.of(keys.get(16_000), keys.get(8_000), keys.get(19_999));
      boolean inProgress =
          !client.locks(KeyRange.single(keys.get(12_000)), 1).join().isEmpty();
      assertThat(client.range(range).join().kvs())
          .allMatch(kv -> kv.version() == 1)
          .extracting(KeyValue::key)
          .containsExactlyInAnyOrderElementsOf(written);

      await().atMost(TIMEOUT).until(() -> events.size() >= keys.size() + written.size());
      assertThat(events.stream().map(WatchEvent::key).toList())
          .isEqualTo(Stream.concat(keys.stream(), written.stream()).toList());
      awaitNoLocks();
      return inProgress;
    }
  }

  @Test
  void concurrentWritesAreBeforeOrAfterTheDeletion() throws Exception {
    KeyRange range = KeyRange.prefix(utf8("c/"));
    var _ = load("c/", KEYS);
    CompletableFuture<DeleteResult> deletion = client.deleteRange(range, PATIENT);
    Map<Bytes, Long> written = new TreeMap<>();
    for (int i = 0; !deletion.isDone() || i % 10 != 0; i++) {
      Bytes key = utf8("c/" + i % 10 + "/new" + i);
      written.put(key, client.put(key, Bytes.EMPTY).join().revision());
    }
    int all = written.size();
    written.values().removeIf(revision -> revision < deletion.join().revision());
    assertThat(deletion.join().deleted()).isEqualTo(KEYS + all - written.size());
    assertThat(client.range(range).join().kvs())
        .extracting(KeyValue::key)
        .isEqualTo(List.copyOf(written.keySet()));
    awaitNoLocks();
  }

  @Test
  void anInterruptedImportOfAwkwardDataIsResumed() throws Exception {
    Map<Bytes, Bytes> data = new TreeMap<>();
    for (int i = 0; i < 12; i++) {
      data.put(
          utf8("d/" + i + "\0".repeat(i * 1000)), Bytes.wrap(new byte[i % 2 == 0 ? i : 1_000_000]));
    }
    data.put(utf8("d/limit"), Bytes.wrap(new byte[Protocol.MAX_REQUEST_BYTES - 13]));
    for (boolean resume : List.of(false, true)) {
      try (BulkImport load = BulkImport.open(client, directory)) {
        for (Map.Entry<Bytes, Bytes> entry : data.entrySet()) {
          load.add(entry.getKey(), entry.getValue());
        }
        assertThatThrownBy(() ->
                load.add(utf8("d/above"), Bytes.wrap(new byte[Protocol.MAX_REQUEST_BYTES - 12])))
            .hasMessageContaining("request limit");
        if (resume) {
          assertThat(load.run(new BulkImport.Options(true, 2), progress -> {}))
              .isEqualTo(data.size());
        } else {
          assertThatThrownBy(() -> load.run(new BulkImport.Options(false, 1), progress -> {
                throw new IllegalStateException("stop");
              }))
              .hasMessage("stop");
        }
      }
    }
    List<KeyValue> found = client.range(KeyRange.prefix(utf8("d/"))).join().kvs();
    assertThat(found).allMatch(kv -> kv.version() == 1);
    assertThat(found.stream().collect(Collectors.toMap(KeyValue::key, KeyValue::value)))
        .isEqualTo(data);
  }

  @ParameterizedTest
  @EnumSource
  void anImportAmongOtherKeysRespectsWritersAndSplits(BulkImport.Existing existing)
      throws Exception {
    String prefix = "e" + existing + "/";
    IntFunction<Bytes> key = i -> utf8(prefix + (1_000 + i));
    Bytes value = utf8("v".repeat(10_000));
    Bytes other = utf8("other");
    client.put(key.apply(1), other).join();
    client.put(key.apply(2), value).join();
    List<CompletableFuture<TxnResult>> racing = new ArrayList<>();
    try (BulkImport load = BulkImport.open(client, directory)) {
      load.onExisting(existing);
      for (int i = 0; i < 800; i += 2) {
        load.add(key.apply(i), value);
      }
      Consumer<BulkImport.Progress> disturb = progress -> {
        if (racing.isEmpty()) {
          for (int i = 798; i > 200; i -= 6) {
            racing.add(client
                .txn()
                .when(Compare.absent(key.apply(i)))
                .then(TxnOp.put(key.apply(i), other))
                .commit());
          }
          Futures.ignore(client.placement().admin().split(List.of(key.apply(501)), false));
        }
      };
      try {
        load.run(new BulkImport.Options(false, 1), disturb);
      } catch (RefusedException e) {
        assertThat(existing).isEqualTo(BulkImport.Existing.REFUSE);
        assertThat(e).hasMessageContaining("exists with another value");
        assertThat(load.mayHaveWritten()).isTrue();
      }
      long won = racing.stream().filter(put -> put.join().succeeded()).count();
      List<KeyValue> found = client.range(KeyRange.prefix(utf8(prefix))).join().kvs();
      assertThat(found.stream().filter(kv -> kv.value().equals(other)))
          .hasSize(1 + (existing == BulkImport.Existing.REPLACE ? 0 : (int) won));
      assertThat(load.skipped()).isEqualTo(existing == BulkImport.Existing.SKIP ? won : 0);
      if (existing != BulkImport.Existing.REFUSE || won == 0) {
        assertThat(found).hasSize(401);
      }
    }
  }
}
