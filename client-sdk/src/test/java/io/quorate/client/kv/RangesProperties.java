package io.quorate.client.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.client.sim.SimCluster;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeResponse;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/**
 * Goal: a range over many regions returns the same result as a range over one region. Method:
 * random keys in five regions, and random ranges with random options. The client's result must
 * equal that of the whole keyspace.
 */
class RangesProperties {
  private static final int PAGE_KEYS = 5;
  private static final List<SortTarget> SORT_TARGETS = List.of(SortTarget.values());
  private static SimCluster cluster;
  private static QuorateClient client;

  @BeforeAll
  static void start() {
    cluster = new SimCluster(3, "c", "f", "k", "r");
    for (long id = 1; id <= 3; id++) {
      cluster.store(id).pageKeys(PAGE_KEYS);
    }
    client = QuorateClient.open(cluster.config().withPageKeys(4));
    Random random = new Random(1);
    for (int i = 0; i < 120; i++) {
      long at = cluster.keyspace().nextRevisions(1);
      cluster
          .keyspace()
          .put(
              PutRequest.newBuilder()
                  .setKey(randomKey(random).toByteString())
                  .setValue(randomKey(random).toByteString())
                  .build(),
              at);
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Seeds(200)
  void manyRegionsBehaveAsOne(long seed) {
    Random random = new Random(seed);
    KeyRange range = randomRange(random);
    RangeOptions options = randomOptions(random);
    RangeResult actual = client.blocking().range(range, options);
    long at = options.revision() == 0 ? cluster.keyspace().revision() : options.revision();
    RangeResponse expected =
        cluster.keyspace().range(Messages.range(range, options).build(), at, Integer.MAX_VALUE);
    assertThat(actual).isEqualTo(Messages.result(at, expected));
    if (!options.countOnly()) {
      assertThat(client.blocking().range(range, options.withoutCount()))
          .isEqualTo(new RangeResult(at, actual.kvs(), actual.more(), 0));
      if (range.isUnbounded()
          && range.start().compareTo(Bytes.utf8("r")) < 0
          && !range.start().isEmpty()) {
        RangeResult inTxn = client
            .blocking()
            .txn()
            .then(TxnOp.range(range, options.withoutCount()))
            .commit()
            .range(0);
        assertThat(inTxn)
            .returns(actual.kvs(), RangeResult::kvs)
            .returns(actual.more(), RangeResult::more);
      }
    }
  }

  @Seeds(50)
  void pagesAndIteratorsBringEveryKeyOnce(long seed) {
    Random random = new Random(seed);
    KeyRange range = randomRange(random);
    RangeOptions options = RangeOptions.DEFAULT
        .withLimit(random.nextInt(3) * 20L)
        .sortedBy(SortTarget.KEY, randomOrder(random));
    List<KeyValue> expected = client.blocking().range(range, options).kvs();
    List<KeyValue> iterated = new ArrayList<>();
    client.blocking().iterate(range, options).forEachRemaining(iterated::add);
    assertThat(iterated).isEqualTo(expected);
    List<KeyValue> paged = new ArrayList<>();
    PageReader pages = client.pages(range, options);
    Optional<RangeResult> page = pages.next().join();
    while (page.isPresent()) {
      assertThat(page.get().kvs()).hasSizeBetween(1, 4);
      paged.addAll(page.get().kvs());
      page = pages.next().join();
    }
    assertThat(paged).isEqualTo(expected);
  }

  @Seeds(300)
  void aLimitInATransactionGivesTheStartOfTheWholeRange(long seed) {
    Random random = new Random(seed);
    KeyRange range = randomRange(random);
    RangeOptions counted = randomOptions(random)
        .at(0)
        .sortedBy(SortTarget.KEY, randomOrder(random))
        .withLimit(1 + random.nextInt(12));
    RangeOptions options =
        counted.countOnly() || random.nextBoolean() ? counted : counted.withoutCount();
    RuntimeException rollback = new IllegalStateException("the keys stay for the next seed");
    assertThatThrownBy(() -> client
            .transact(tx -> {
              for (int i = random.nextInt(40); i > 0; i--) {
                switch (random.nextInt(4)) {
                  case 0 -> tx.put(randomKey(random), randomKey(random));
                  case 1 -> tx.add(randomKey(random).next(), i);
                  default -> tx.delete(randomKey(random));
                }
              }
              return tx.range(range, options)
                  .thenCompose(part -> tx.range(range).thenApply(whole -> {
                    assertThat(part).isEqualTo(select(whole, options));
                    throw rollback;
                  }));
            })
            .join())
        .cause()
        .isSameAs(rollback);
  }

  private static RangeResult select(RangeResult whole, RangeOptions options) {
    List<KeyValue> matches = whole.kvs().stream()
        .filter(kv -> !options.countOnly() && options.filter().accepts(kv))
        .map(kv -> options.keysOnly() ? kv.withoutValue() : kv)
        .sorted(options.comparator())
        .toList();
    return new RangeResult(
        whole.revision(),
        matches.stream().limit(options.limit()).toList(),
        matches.size() > options.limit(),
        options.count() ? whole.count() : 0);
  }

  private static SortOrder randomOrder(Random random) {
    return random.nextBoolean() ? SortOrder.ASCENDING : SortOrder.DESCENDING;
  }

  private static RangeOptions randomOptions(Random random) {
    RangeOptions options = RangeOptions.DEFAULT
        .withLimit(random.nextInt(3) == 0 ? 0 : 1 + random.nextInt(40))
        .at(random.nextInt(3) == 0 ? 1 + random.nextInt(120) : 0)
        .sortedBy(SORT_TARGETS.get(random.nextInt(SORT_TARGETS.size())), randomOrder(random));
    if (random.nextInt(4) == 0) {
      options = options.withKeysOnly();
    }
    if (random.nextInt(6) == 0) {
      options = options.withCountOnly();
    }
    return random.nextInt(3) == 0
        ? options.filtered(new RevisionFilter(random.nextInt(60), 60 + random.nextInt(60), 0, 0))
        : options;
  }

  private static KeyRange randomRange(Random random) {
    Bytes start = random.nextInt(4) == 0 ? Bytes.EMPTY : randomKey(random);
    return KeyRange.of(start, random.nextInt(3) == 0 ? Bytes.EMPTY : randomKey(random));
  }

  private static Bytes randomKey(Random random) {
    return Bytes.utf8("" + (char) ('a' + random.nextInt(26)) + (char) ('a' + random.nextInt(3)));
  }
}
