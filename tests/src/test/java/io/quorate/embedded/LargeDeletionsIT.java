package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.ClientConfig;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.OpResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends the same transactions to one region, and to several with too low a limit of keys. */
class LargeDeletionsIT {
  private static final int KEYS = 90;
  private static final int MAX_KEYS = 20;
  private static final Bytes END = utf8("z-end");

  private record Outcome(String results, List<Bytes> events, List<Bytes> rest) {}

  @Test
  void severalRegionsDoWhatOneDoes() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
            .stores(1)
            .splitKeys("many/", "many/k30", "many/k55", "many/z", "one/")
            .start();
        QuorateClient client = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
            .withTransactions(TransactionLimits.defaults().withMaxKeys(MAX_KEYS)))) {
      for (int seed = 0; seed < 60; seed++) {
        Txn txn = txn(new Random(seed));
        assertThat(run(PrefixClient.of(client, utf8("many/")), txn))
            .as("seed %d: %s", seed, txn)
            .isEqualTo(run(PrefixClient.of(client, utf8("one/")), txn));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {CommitStep.CommitPrimary.class, CommitStep.Commit.class})
  void clientThatDiesLeavesAllWritesOrNone(Class<?> step) {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
            .stores(1)
            .splitKeys("b", "k30", "k55", "z")
            .start();
        QuorateClient dying = QuorateClient.open(ClientConfig.of(cluster.pdAddresses())
            .withTransactions(TransactionLimits.defaults()
                .withMaxKeys(MAX_KEYS)
                .withLockTtl(Duration.ofSeconds(2)))
            .withCommitSteps(next -> !step.isInstance(next)))) {
      QuorateClient client = cluster.client();
      fill(client);
      Txn txn = new Txn(
          List.of(),
          List.of(
              TxnOp.put(utf8("a"), Bytes.EMPTY),
              TxnOp.delete(KeyRange.prefix(utf8("k")), DeleteOptions.DEFAULT),
              TxnOp.put(END, Bytes.EMPTY)),
          List.of());

      dying.execute(new TxnOp.Nested(txn)).exceptionally(_ -> null).join();

      // No request meets the locks, so the stores must find them all.
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> client.locks(KeyRange.ALL, 1).join().isEmpty());
      assertThat(keys(client.range(KeyRange.ALL).join().kvs()))
          .isEqualTo(
              step == CommitStep.Commit.class
                  ? List.of(utf8("a"), END)
                  : IntStream.range(0, KEYS).mapToObj(LargeDeletionsIT::key).toList());
    }
  }

  private static long fill(KvClient client) {
    Map<Bytes, Bytes> all = new HashMap<>();
    IntStream.range(0, KEYS).forEach(number -> all.put(key(number), Bytes.EMPTY));
    return client.putAll(all).join();
  }

  private static Bytes key(int number) {
    return utf8("k" + (10 + number));
  }

  /** Surrounds a deletion of too many keys with operations that overlap it and each other. */
  private static Txn txn(Random random) {
    List<TxnOp> operations = new ArrayList<>();
    for (int i = random.nextInt(6); i > 0; i--) {
      int from = random.nextInt(KEYS - 4);
      KeyRange few = KeyRange.of(key(from), key(from + 1 + random.nextInt(3)));
      operations.add(
          switch (random.nextInt(7)) {
            case 0 -> TxnOp.delete(key(from));
            case 1 -> TxnOp.delete(few, DeleteOptions.DEFAULT.withPrevious());
            case 2 -> TxnOp.delete(KeyRange.of(key(from), key(KEYS - 1)), DeleteOptions.DEFAULT);
            case 3 -> TxnOp.range(few, RangeOptions.DEFAULT);
            case 4 -> TxnOp.put(utf8("z" + i), Bytes.EMPTY);
            case 5 -> TxnOp.range(KeyRange.ALL, RangeOptions.DEFAULT.withLimit(3));
            default -> TxnOp.add(utf8("a" + i), 1);
          });
    }
    int from = random.nextInt(20);
    TxnOp large = TxnOp.delete(
        KeyRange.of(key(from), key(from + 60)),
        random.nextBoolean() ? DeleteOptions.DEFAULT : DeleteOptions.DEFAULT.withPrevious());
    operations.add(
        random.nextInt(operations.size() + 1),
        random.nextBoolean() ? large : TxnOp.txn(new Txn(List.of(), List.of(large), List.of())));
    KeyRange compared = KeyRange.of(key(random.nextInt(KEYS - 1)), key(KEYS));
    return new Txn(
        List.of(new Compare(
            compared, Compare.Target.VERSION, Compare.Relation.GREATER, 0, Bytes.EMPTY)),
        operations,
        List.of());
  }

  private static Outcome run(KvClient client, Txn txn) {
    long filled = fill(client);
    List<WatchEvent> events = new CopyOnWriteArrayList<>();
    try (var _ = client.watch(
        KeyRange.ALL,
        WatchOptions.DEFAULT.from(filled + 1),
        update -> events.addAll(update.events()))) {
      TxnResult result = client.execute(new TxnOp.Nested(txn)).join();
      client.put(END, Bytes.EMPTY).join();
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(Duration.ofMinutes(1))
          .until(() -> !events.isEmpty() && events.getLast().key().equals(END));
      assertThat(events.subList(0, events.size() - 1))
          .allMatch(event -> event.revision() == result.revision());
      return new Outcome(
          text(result),
          events.stream().map(WatchEvent::key).toList(),
          keys(client.range(KeyRange.ALL).join().kvs()));
    }
  }

  private static List<Bytes> keys(List<KeyValue> kvs) {
    return kvs.stream().map(KeyValue::key).toList();
  }

  /** Describes a result without its revisions. */
  private static String text(OpResult result) {
    return switch (result) {
      case TxnResult txn ->
        txn.succeeded() + " "
            + txn.results().stream().map(LargeDeletionsIT::text).toList();
      case DeleteResult delete -> delete.deleted() + " " + keys(delete.previous());
      case RangeResult range -> range.count() + " " + keys(range.kvs());
      default -> result.getClass().getSimpleName();
    };
  }
}
