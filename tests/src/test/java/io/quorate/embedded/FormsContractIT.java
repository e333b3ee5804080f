package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ForwardingClient;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.RangeResult;
import io.quorate.client.RequestOptions;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.TypedCache;
import io.quorate.client.txn.ConditionFailedException;
import io.quorate.client.typed.Change;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.Page;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.TypedView;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every form of the SDK gives the results of a sorted map, beyond every page size and default
 * limit, over several regions.
 */
class FormsContractIT {
  private static final int ENTRIES = 2_500;
  private static final NavigableMap<String, Long> MODEL = new TreeMap<>();

  private static EmbeddedCluster cluster;
  private static TypedView<String, Long> view;

  /** A form, as a function from a scan to its keys. */
  record Form(String name, Function<Scan<String>, List<String>> keys) {
    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys("t/0007", "t/1300", "t/2400", "w/1")
        .start();
    view = filled("t/");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static TypedView<String, Long> filled(String prefix) {
    LongStream.range(0, ENTRIES).forEach(i -> MODEL.put(key(i), i));
    TypedView<String, Long> filled = empty(prefix);
    filled.putAll(MODEL);
    return filled;
  }

  private static TypedView<String, Long> empty(String prefix) {
    return TypedView.of(
        PrefixClient.of(cluster.client(), Bytes.utf8(prefix)),
        Bytes.EMPTY,
        Codecs.STRING,
        Codecs.LONG);
  }

  private static String key(long number) {
    return String.format(Locale.ROOT, "%04d", number);
  }

  private static List<String> keys(Stream<Entry<String, Long>> entries) {
    return entries.map(Entry::key).toList();
  }

  static List<Form> forms() {
    return List.of(
        new Form("blocking", scan -> keys(view.scan(scan))),
        new Form("transaction", scan -> keys(view.transact(tx -> tx.scan(scan)).value().stream())),
        new Form(
            "asynchronous transaction",
            scan -> keys(view.async().transact(tx -> tx.scan(scan)).join().value().stream())),
        new Form(
            "bytes",
            scan -> keys(
                view.client().execute(view.read(scan), RequestOptions.DEFAULT).join().kvs().stream()
                    .map(view::entry))),
        new Form("cache", FormsContractIT::cached));
  }

  private static List<String> cached(Scan<String> scan) {
    try (TypedCache<String, Long> cache =
        TypedCache.open(view, CachedPrefix.Limits.DEFAULT, changed -> {}).join()) {
      return keys(cache.scan(scan));
    }
  }

  /** Returns scans with their keys. */
  private static Map<Scan<String>, Collection<String>> scans() {
    Scan<String> all = Scan.all();
    return Map.of(
        all,
        MODEL.keySet(),
        all.descending(),
        MODEL.descendingKeySet(),
        all.withLimit(1_700),
        MODEL.headMap("1700").keySet(),
        all.afterKey("0003"),
        MODEL.tailMap("0003", false).keySet(),
        all.descending().afterKey("2450x"),
        MODEL.headMap("2451", false).descendingKeySet(),
        Scan.range("0005", "2401"),
        MODEL.subMap("0005", "2401").keySet(),
        Scan.range("0005", "2401").afterKey("9"),
        List.of(),
        Scan.withPrefix("13"),
        MODEL.subMap("13", "14").keySet());
  }

  @ParameterizedTest
  @MethodSource("forms")
  void aScanReturnsAllItsEntries(Form form) {
    scans()
        .forEach((scan, expected) ->
            assertThat(form.keys().apply(scan)).isEqualTo(List.copyOf(expected)));
  }

  @Test
  void everyFormCountsAllEntriesOfAScan() {
    scans()
        .forEach((scan, expected) -> assertThat(List.of(
                view.count(scan),
                view.async().count(scan).join(),
                view.transact(tx -> tx.count(scan)).value(),
                view.async().transact(tx -> tx.count(scan)).join().value()))
            .containsOnly((long) expected.size()));
  }

  @Test
  void everyFormGetsAllKeys() {
    Set<String> keys = MODEL.keySet();
    assertThat(List.of(
            view.getAll(keys),
            view.async().getAll(keys).join(),
            view.transact(tx -> tx.getAll(keys)).value(),
            view.async().transact(tx -> tx.getAll(keys)).join().value()))
        .containsOnly(MODEL);
  }

  @Test
  void pagesWithoutALimitReportThatMoreFollow() {
    List<String> read = new ArrayList<>();
    Optional<Scan<String>> next = Optional.of(Scan.all());
    while (next.isPresent()) {
      Page<String, Long> page = view.page(next.get());
      assertThat(page.entries()).hasSizeLessThanOrEqualTo(1_000);
      read.addAll(keys(page.entries().stream()));
      next = page.next();
    }
    assertThat(read).isEqualTo(List.copyOf(MODEL.keySet()));
  }

  @Test
  void aCountReadsNoEntries() {
    LongAdder returned = new LongAdder();
    KvClient metered = new ForwardingClient(view.client()) {
      @Override
      public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
        return super.execute(operation, options)
            .whenComplete((result, failure) ->
                returned.add(result instanceof RangeResult range ? range.kvs().size() : 1));
      }
    };
    assertThat(TypedView.strings(metered).count(Scan.all())).isEqualTo(ENTRIES);
    assertThat(returned.sum()).isZero();
  }

  @Test
  void thePartsOfAScanAreAboutEqualAndShareOneRevision() {
    TypedView<String, Long> changing = filled("u/");
    List<Scan<String>> parts = changing.split(Scan.all(), 7);
    assertThat(changing.deleteAll(MODEL.keySet())).isEqualTo(ENTRIES);

    assertThat(parts.stream().map(changing::count))
        .hasSize(7)
        .allMatch(size -> Math.abs(size - ENTRIES / 7) < 100);
    assertThat(keys(parts.stream().flatMap(changing::scan))).isEqualTo(List.copyOf(MODEL.keySet()));
    assertThat(changing.count(Scan.all())).isZero();
  }

  @Test
  void aViewAtARevisionReadsThatStateAndWritesNothing() {
    TypedView<String, Long> numbers = empty("v/");
    long first = numbers.put("a", 1L);
    numbers.putAll(Map.of("a", 2L, "b", 3L));
    TypedView<String, Long> past = numbers.at(first);

    assertThat(past.getEntry("a").orElseThrow().revision()).isEqualTo(first);
    assertThat(past.getAll(List.of("a", "b"))).isEqualTo(Map.of("a", 1L));
    assertThat(keys(past.scan(Scan.all()))).containsExactly("a");
    assertThat(past.count(Scan.all())).isEqualTo(1);
    assertThatThrownBy(() -> past.put("a", 9L)).isInstanceOf(RuntimeException.class);
    assertThat(numbers.get("a")).contains(2L);
  }

  @Test
  void aPageTokenReadsDeletedEntriesOnlyOnRequest() {
    TypedView<String, Long> numbers = empty("x/");
    numbers.putAll(Map.of("a", 1L, "b", 2L));
    Scan<String> scan = Scan.<String>all().withLimit(1);
    String token = numbers.page(scan).nextToken().orElseThrow();
    numbers.delete("b");

    assertThat(numbers.page(scan.after(token)).entries()).isEmpty();
    assertThat(keys(numbers.scan(scan.after(token).atTokenRevision()))).containsExactly("b");
  }

  @Test
  void aTransactionOfAFormerLockHolderWritesNothing() {
    TypedView<String, Long> counters =
        TypedView.of(cluster.client(), Bytes.utf8("w/"), Codecs.STRING, Codecs.LONG);
    try (Session session = cluster.client().leases().session(60).join()) {
      Held held =
          new FairLock(cluster.client(), Bytes.utf8("lock")).acquire(session).join();
      Supplier<CompletableFuture<?>> write = () -> counters.async().transact(tx -> {
        tx.require(held.fencingCondition());
        tx.add("0", 1);
        tx.add("2", 1);
        return CompletableFuture.completedFuture(true);
      });
      write.get().join();
      held.close();
      assertThatThrownBy(() -> write.get().join())
          .hasCauseInstanceOf(ConditionFailedException.class);
    }
    assertThat(counters.getAll(List.of("0", "2"))).isEqualTo(Map.of("0", 1L, "2", 1L));
  }

  @Test
  void aBlockingWatchHasTheWriteThatFollowsIt() throws InterruptedException {
    TypedView<String, Long> numbers = empty("y/");
    for (long i = 0; i < 100; i++) {
      BlockingQueue<Change<String, Long>> changes = new LinkedBlockingQueue<>();
      try (Watch _ = numbers.watch(WatchOptions.DEFAULT, changes::add, (event, cause) -> {})) {
        numbers.put("first", i);
        numbers.put("second", i);
        assertThat(changes.take().key()).isEqualTo("first");
      }
    }
  }
}
