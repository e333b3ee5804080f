package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.TextFormat.ParseException;
import io.quorate.auth.ClusterKey;
import io.quorate.client.AppendResult;
import io.quorate.client.BlockingClient;
import io.quorate.client.BlockingWatch;
import io.quorate.client.ClientConfig;
import io.quorate.client.Compare;
import io.quorate.client.Credentials;
import io.quorate.client.DeleteOptions;
import io.quorate.client.ForwardingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.Operation;
import io.quorate.client.OperationKind;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestOptions;
import io.quorate.client.Snapshot;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.RateLimiter;
import io.quorate.client.txn.Committed;
import io.quorate.client.typed.Change;
import io.quorate.client.typed.ChangeListener;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.JacksonCodec;
import io.quorate.client.typed.Page;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.Tuple;
import io.quorate.client.typed.TypedView;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.TenantUsage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What every {@link KvClient} does: the client and a prefix view, as root and as a user of app/, on
 * one region and on many.
 */
class KvClientContractIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Bytes ONE = Bytes.utf8("1");
  private static final List<AutoCloseable> OPEN = new ArrayList<>();
  private static final List<Subject> SUBJECTS = new ArrayList<>();

  private static ClientConfig userOfManyRegions;

  /** A client with the start that its keys need. */
  record Subject(String name, KvClient client, String start) {
    Bytes key(String rest) {
      return Bytes.utf8(start + rest);
    }

    KeyRange all() {
      return KeyRange.prefix(key(""));
    }

    /** Deletes the keys of earlier tests. */
    BlockingClient empty() {
      client.blocking().deleteRange(all(), DeleteOptions.DEFAULT);
      return client.blocking();
    }

    @Override
    public String toString() {
      return name;
    }
  }

  @BeforeAll
  static void start() throws ParseException {
    var _ = start("one region");
    userOfManyRegions = start("many regions", "app/b", "app/c", "app/m", "app/t/2", "app/y");
  }

  private static ClientConfig start(String regions, String... splitKeys) throws ParseException {
    EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(1)
        .splitKeys(splitKeys)
        .clusterKey(ClusterKey.random())
        .start();
    OPEN.add(cluster);
    cluster.client().blocking().putAll(Map.of(Bytes.utf8("app."), ONE, Bytes.utf8("app0"), ONE));
    Users.addRoot(cluster);
    Users.add(cluster, "web", "READWRITE");
    Users.enable(cluster);
    ClientConfig config = ClientConfig.of(cluster.pdAddresses())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(10))
        .withPageKeys(2);
    for (String user : List.of("root", "web")) {
      QuorateClient client =
          QuorateClient.open(config.withCredentials(Credentials.user(user, "secret")));
      OPEN.add(0, client);
      KvClient view = PrefixClient.of(PrefixClient.of(client, Bytes.utf8("ap")), Bytes.utf8("p/"));
      SUBJECTS.add(new Subject("client, " + user + ", " + regions, client, "app/"));
      SUBJECTS.add(new Subject("view, " + user + ", " + regions, view, ""));
    }
    if (splitKeys.length > 0) {
      addNamespace(config, splitKeys);
    }
    return config.withCredentials(Credentials.user("web", "secret"));
  }

  private static void addNamespace(ClientConfig config, String... splitKeys) throws ParseException {
    QuorateClient operator =
        QuorateClient.open(config.withCredentials(Credentials.user("root", "secret")));
    OPEN.add(0, operator);
    operator.namespaces().create("shop").join();
    QuorateClient shop = operator.namespace("shop");
    shop.blocking().putAll(Map.of(Bytes.utf8("app."), ONE, Bytes.utf8("app0"), ONE));
    NamespaceCluster.split(shop, splitKeys);
    Users.add(shop, "web", "READWRITE");
    QuorateClient user =
        QuorateClient.open(config.withCredentials(Credentials.user("shop/web", "secret")));
    OPEN.add(0, user);
    SUBJECTS.add(0, new Subject("client, web, namespace", user, "app/"));
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : OPEN) {
      each.close();
    }
  }

  static List<Subject> subjects() {
    return SUBJECTS;
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void readsAndWrites(Subject s) {
    BlockingClient kv = s.empty();
    List<Bytes> keys = Stream.of("a1", "a2", "a3", "n", "z").map(s::key).toList();
    kv.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> ONE)));
    Snapshot before = kv.snapshot();
    assertThat(kv.put(s.key("n"), Bytes.utf8("5"), PutOptions.DEFAULT.withPrevious())
            .previous()
            .map(KeyValue::key))
        .contains(s.key("n"));
    assertThat(kv.add(s.key("n"), 2).value()).isEqualTo(7);
    assertThat(kv.min(s.key("n"), 3).value()).isEqualTo(3);
    assertThat(s.client().max(s.key("n"), 4).join().value()).isEqualTo(4);
    assertThat(before.get(s.key("n")).join().map(KeyValue::value)).contains(ONE);
    assertThat(kv.getAll(List.of(s.key("z"), s.key("x"), s.key("a1"))).keySet())
        .containsExactly(s.key("z"), s.key("a1"));
    assertThat(kv.range(s.all()).kvs()).extracting(KeyValue::key).isEqualTo(keys);
    assertThat(kv.iterate(s.all(), RangeOptions.DEFAULT))
        .toIterable()
        .extracting(KeyValue::key)
        .isEqualTo(keys);
    assertThat(kv.iterate(s.all(), RangeOptions.DEFAULT.withLimit(4)))
        .toIterable()
        .hasSize(4);
    AppendResult appended = kv.append(s.key("log/"), ONE);
    assertThat(appended.key()).isEqualTo(SequentialKeys.of(s.key("log/"), appended.revision()));
    assertThat(kv.deleteRange(
                KeyRange.of(s.key("m"), s.key("zz")), DeleteOptions.DEFAULT.withPrevious())
            .previous())
        .extracting(KeyValue::key)
        .containsExactly(s.key("n"), s.key("z"));
    assertThat(kv.count(s.all())).isEqualTo(4);
    assertThat(
            s.client().put(Bytes.EMPTY, ONE).handle((done, failure) -> failure).join())
        .isInstanceOf(RefusedException.class);
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void transactionsAndWatches(Subject s) {
    BlockingClient kv = s.empty();
    try (BlockingWatch watch = kv.watch(s.all(), WatchOptions.DEFAULT)) {
      TxnResult result = kv.txn()
          .when(Compare.absent(s.key("a")))
          .then(TxnOp.put(s.key("a"), ONE), TxnOp.add(s.key("z"), 2), TxnOp.get(s.key("a")))
          .commit();
      assertThat(result.range(2).kvs()).extracting(KeyValue::key).containsExactly(s.key("a"));
      assertThat(watch.take().events())
          .extracting(WatchEvent::key)
          .containsExactly(s.key("a"), s.key("z"));
    }
    Thread caller = Thread.currentThread();
    Committed<List<KeyValue>> done = kv.transact(tx -> {
      assertThat(Thread.currentThread()).isSameAs(caller);
      tx.delete(s.key("a"));
      tx.add(s.key("z"), 1);
      return tx.range(s.all());
    });
    assertThat(done.value()).extracting(KeyValue::key).containsExactly(s.key("z"));
    IllegalStateException own = new IllegalStateException("own");
    assertThatThrownBy(() -> kv.transact(tx -> {
          tx.put(s.key("z"), ONE);
          throw own;
        }))
        .isSameAs(own);
    assertThat(s.client().transact(tx -> tx.get(s.key("z"))).join().value().map(KeyValue::value))
        .contains(Bytes.utf8("3"));
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void leasesAndRecipes(Subject s) {
    BlockingClient kv = s.empty();
    Session session = kv.leases().session(TIMEOUT.toSeconds());
    try (Held held = new FairLock(s.client(), s.key("a/lock")).acquire(session).join()) {
      assertThat(kv.txn()
              .when(held.fencingCondition())
              .then(TxnOp.put(s.key("z"), ONE))
              .commit()
              .succeeded())
          .isTrue();
      assertThat(kv.leases().timeToLive(session.id(), true).keys()).containsExactly(held.key());
    }
    RateLimiter limiter = new RateLimiter(s.client(), s.key("rate"), 2, HOUR);
    assertThat(Stream.of("x", "x", "y", "x")
            .map(caller -> limiter.tryAcquire(Bytes.utf8(caller)).join()))
        .containsExactly(true, true, true, false);
    session.end().join();
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void typedViews(Subject s) throws InterruptedException {
    BlockingClient kv = s.empty();
    TypedView<String, Long> view =
        TypedView.of(s.client(), s.key("t/"), Codecs.STRING, Codecs.LONG);
    assertThat(view.putIfAbsent("1", 1L, PutOptions.DEFAULT.withTtl(HOUR))).isTrue();
    assertThat(view.async().putIfAbsent("1", 9L).join()).isFalse();
    assertThat(view.compareAndSet("1", 9L, 2L)).isFalse();
    assertThat(view.compareAndSet("1", 1L, 2L)).isTrue();
    List<CompletableFuture<Long>> updates = Stream.generate(
            () -> view.async().update("1", old -> old.orElseThrow() + 1))
        .limit(3)
        .toList();
    assertThat(updates.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(3L, 4L, 5L);
    assertThat(kv.timeToLive(view.key("1"))).isPresent();
    assertThat(view.update("2", old -> old.orElse(7L))).isEqualTo(7);
    assertThat(view.add("3", 8)).isEqualTo(8);
    Page<String, Long> first = view.page(Scan.<String>all().descending().withLimit(2));
    view.delete("1");
    Page<String, Long> second = view.async().page(first.next().orElseThrow()).join();
    assertThat(first.entries()).extracting(Entry::value).containsExactly(8L, 7L);
    assertThat(second.entries()).extracting(Entry::value).containsExactly(5L);
    assertThat(second.next()).isEmpty();
    assertThat(view.get(view.append("log/", 4L))).contains(4L);
    assertThatThrownBy(() -> TypedView.of(s.client(), s.key("u/"), Codecs.TUPLE, Codecs.LONG)
            .append(Tuple.of("log"), 1L))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(kv.count(KeyRange.prefix(s.key("u/")))).isZero();

    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (Watch watch = view.watch(WatchOptions.DEFAULT, new ChangeListener<>() {
      @Override
      public void onChange(Change<String, Long> change) {
        seen.add(change.key());
      }

      @Override
      public void onUndecodable(WatchEvent event, RuntimeException cause) {
        seen.add("undecodable " + event.kv().value());
      }
    })) {
      watch.started().join();
      kv.put(view.key("4"), Bytes.utf8("four"));
      view.put("5", 5L);
      assertThat(List.of(seen.take(), seen.take())).containsExactly("undecodable four", "5");
    }
    try (Watch watch = view.watch(
        WatchOptions.DEFAULT,
        change -> seen.add(change.key()),
        (event, cause) -> seen.add("undecodable"))) {
      watch.started().join();
      kv.put(view.key("4"), Bytes.utf8("four"));
      view.put("6", 6L);
      assertThat(List.of(seen.take(), seen.take())).containsExactly("undecodable", "6");
    }
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void aWrapperSeesEveryOperation(Subject s) {
    var _ = s.empty();
    List<OperationKind> seen = new CopyOnWriteArrayList<>();
    KvClient wrapper = new ForwardingClient(s.client()) {
      @Override
      public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
        seen.add(operation.kind());
        assertThat(operation.accesses()).allMatch(access -> s.all().contains(access.range()));
        return super.execute(operation, options);
      }
    };
    BlockingClient kv = wrapper.blocking();
    Bytes key = s.key("a");
    kv.get(key);
    kv.getAll(List.of(key));
    kv.timeToLive(key);
    kv.count(s.all());
    assertThat(kv.iterate(s.all(), RangeOptions.DEFAULT)).isExhausted();
    kv.snapshot();
    kv.put(key, ONE);
    kv.putAll(Map.of(key, ONE));
    kv.add(key, 1);
    kv.add(key, 1, NumberOptions.DEFAULT);
    kv.append(key, ONE);
    kv.delete(key);
    kv.txn().then(TxnOp.get(key)).commit();
    kv.transact(tx -> tx.get(key));
    assertThat(seen).containsExactlyInAnyOrder(OperationKind.values());
  }

  /**
   * Each way to write sets a time only for a new key, and lets it end although the key is written
   * all the time.
   */
  @Test
  void aKeptDeadlineEndsDespiteWrites() {
    Subject s = SUBJECTS.get(SUBJECTS.size() - 1);
    BlockingClient kv = s.empty();
    NumberOptions number = NumberOptions.DEFAULT.withTtlIfNew(Duration.ofSeconds(2));
    PutOptions put = PutOptions.DEFAULT.withTtlIfNew(Duration.ofSeconds(2));
    TxnOp far = TxnOp.put(s.key("z"), ONE);
    List<Consumer<Bytes>> writers = List.of(
        key -> kv.add(key, 1, number),
        key -> kv.put(key, ONE, put),
        key -> kv.txn().then(TxnOp.put(key, ONE, put)).commit(),
        key -> kv.txn().then(TxnOp.put(key, ONE, put), far).commit(),
        key -> write(kv, TxnOp.put(key, ONE, put)),
        key -> write(kv, TxnOp.put(key, ONE, put), TxnOp.put(key, ONE, put), far));
    Map<Integer, Long> created = new HashMap<>();
    Set<Integer> ended = new HashSet<>();
    await().atMost(TIMEOUT).pollInSameThread().until(() -> {
      for (int i = 0; i < writers.size(); i++) {
        writers.get(i).accept(s.key("a" + i));
        long now = kv.get(s.key("a" + i)).map(KeyValue::createRevision).orElse(0L);
        if (created.computeIfAbsent(i, first -> now) != now) {
          ended.add(i);
        }
      }
      return ended.size() == writers.size();
    });

    for (Consumer<Bytes> writer : writers) {
      kv.put(s.key("a"), ONE);
      writer.accept(s.key("a"));
      assertThat(kv.timeToLive(s.key("a"))).isEmpty();
      kv.put(s.key("a"), ONE, HOUR);
      writer.accept(s.key("a"));
      assertThat(kv.timeToLive(s.key("a")).orElseThrow()).isBetween(HOUR.minus(TIMEOUT), HOUR);
    }
  }

  @Test
  void onlyRootSeesTheNamesOfTheBusiestUsers() {
    QuorateClient root = SUBJECTS.get(SUBJECTS.size() - 3).client().base();
    Subject web = SUBJECTS.get(SUBJECTS.size() - 1);
    await().atMost(TIMEOUT).pollInSameThread().until(() -> {
      web.client().blocking().put(web.key("a"), ONE);
      boolean named = !tenants(root).isEmpty();
      assertThat(tenants(web.client().base())).isEmpty();
      return named;
    });
  }

  private static List<TenantUsage> tenants(QuorateClient client) {
    return client.placement().listStores().join().stream()
        .flatMap(store -> store.getStats().getRequests().getTenantsList().stream())
        .toList();
  }

  private static void write(BlockingClient kv, TxnOp... writes) {
    kv.transact(tx -> {
      Stream.of(writes).forEach(tx::write);
      return true;
    });
  }

  @Test
  void theRemainingTimeFallsAndAKeptLeaseStays() {
    Subject s = SUBJECTS.get(SUBJECTS.size() - 1);
    BlockingClient kv = s.empty();
    PutOptions keep = PutOptions.DEFAULT.keepingDeadline();
    kv.put(s.key("a"), ONE, HOUR);
    await().atMost(TIMEOUT).until(() -> {
      kv.put(s.key("a"), ONE, keep);
      return kv.timeToLive(s.key("a")).orElseThrow().compareTo(HOUR.minusSeconds(1)) < 0;
    });
    long lease = kv.leases().grant(TIMEOUT.toSeconds()).id();
    kv.put(s.key("a"), ONE, PutOptions.DEFAULT.withLease(lease));
    kv.put(s.key("a"), ONE, keep.withTtl(HOUR));
    write(kv, TxnOp.put(s.key("a"), ONE, keep), TxnOp.put(s.key("z"), ONE));
    assertThat(kv.get(s.key("a")).orElseThrow())
        .returns(lease, KeyValue::lease)
        .returns(0L, KeyValue::ttlMillis);
    assertThatThrownBy(() -> kv.put(s.key("a"), ONE, keep.withLease(lease)))
        .hasMessageContaining("also keeps the lease");
    assertThatThrownBy(() -> s.client().base().blocking().timeToLive(Bytes.utf8("app0")))
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.code()).isEqualTo(RefusalCode.PERMISSION_DENIED));
  }

  @ParameterizedTest
  @MethodSource("subjects")
  void typedViewsCompareValuesAndDeleteForNull(Subject s) {
    record Order(String item, Map<String, Integer> sizes) {}
    BlockingClient kv = s.empty();
    TypedView<String, Order> view = TypedView.of(
        s.client(), s.key("t/"), Codecs.STRING, JacksonCodec.of(new ObjectMapper(), Order.class));
    Order order = new Order("cap", new TreeMap<>(Map.of("l", 1, "m", 2)));
    Order next = new Order("hat", Map.of());
    for (String key : List.of("1", "2")) {
      kv.put(
          view.key(key),
          Bytes.utf8("{ \"sizes\": {\"m\": 2, \"l\": 1}, \"item\": \"cap\" }"),
          HOUR);
    }

    assertThat(view.compareAndSet("1", next, order)).isFalse();
    assertThat(view.compareAndSet("missing", order, next)).isFalse();
    assertThat(view.compareAndSet("1", order, next)).isTrue();
    List<CompletableFuture<Boolean>> rivals = Stream.generate(
            () -> view.async().compareAndSet("2", order, next))
        .limit(3)
        .toList();
    assertThat(rivals.stream().map(CompletableFuture::join))
        .containsExactlyInAnyOrder(true, false, false);
    assertThat(view.all().map(Entry::value)).containsExactly(next, next);
    assertThat(kv.timeToLive(view.key("1"))).isPresent();

    assertThat(view.update("1", old -> null)).isNull();
    assertThat(view.async().update("2", old -> null).join()).isNull();
    assertThat(view.update("missing", old -> null)).isNull();
    assertThat(kv.count(s.all())).isZero();
  }

  @Test
  void aRateLimiterEndsACountThatWasPutWithoutATimeToLive() {
    Subject s = SUBJECTS.get(SUBJECTS.size() - 1);
    s.empty().put(s.key("rate/1"), Bytes.utf8("0"));
    RateLimiter limiter = new RateLimiter(s.client(), s.key("rate"), 1, Duration.ofMillis(200));

    assertThat(limiter.tryAcquire(ONE).join()).isTrue();
    assertThat(limiter.tryAcquire(ONE).join()).isFalse();
    await().atMost(TIMEOUT).until(() -> limiter.tryAcquire(ONE).join());
  }

  @Test
  void aMissingPermissionIsARefusalInEveryCall() {
    QuorateClient web = SUBJECTS.get(SUBJECTS.size() - 1).client().base();
    long revision = web.blocking().snapshot().revision();
    for (Runnable call : List.<Runnable>of(
        () -> web.blocking().compact(revision),
        () -> web.compact(revision).join(),
        () -> web.compactAndRemove(revision, TIMEOUT).join(),
        () -> web.locks(KeyRange.ALL, 1).join(),
        () -> web.watch(Bytes.utf8("app0"), update -> {}).done().join())) {
      assertThat(Futures.cause(catchThrowable(call::run)))
          .isInstanceOfSatisfying(
              RefusedException.class,
              refused -> assertThat(refused.code()).isEqualTo(RefusalCode.PERMISSION_DENIED));
    }
  }

  @Test
  void theExamplesOfTheManualRunWithoutRoot(@TempDir Path directory) throws Exception {
    Subject s = SUBJECTS.get(SUBJECTS.size() - 1);
    var _ = s.empty();
    SdkGuideIT.runExamples(userOfManyRegions, s.client(), /* rounds= */ 1, directory);
  }
}
