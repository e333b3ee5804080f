package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.OperationKind;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.changes.ChangeFeed;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.Loss;
import io.quorate.client.recipe.Semaphore;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.typed.TypedView;
import io.quorate.client.watch.WatchEvent;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests which requests the recipes send, and what they do when these or their watches fail. */
@WithQuorate(splitKeys = "divided/5")
class RecipeRequestsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Throwable noMemory = new UnavailableException("no memory", /* busy= */ true);
  private final Throwable denied = new RefusedException(RefusalCode.PERMISSION_DENIED, "denied");
  private final Throwable compacted = new RefusedException(RefusalCode.COMPACTED, "compacted");
  private final QuorateClient base;
  private final ObservedClient client;
  private final Session session;

  RecipeRequestsIT(EmbeddedCluster cluster) {
    base = QuorateClient.open(
        ClientConfig.builder(cluster.pdAddresses()).requestTimeout(TIMEOUT).build());
    client = new ObservedClient(base);
    session = within(base.leases().session(120));
  }

  @AfterEach
  void close() {
    base.close();
  }

  private static <T> T within(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private long put(String key, String value) {
    return within(base.put(utf8(key), utf8(value))).revision();
  }

  private CachedPrefix cache(String prefix, CachedPrefix.Listener listener) {
    CachedPrefix cache = within(CachedPrefix.open(
        client, KeyRange.prefix(utf8(prefix)), CachedPrefix.Limits.DEFAULT, listener));
    awaitWatches(1);
    return cache;
  }

  private void awaitWatches(int count) {
    Awaitility.await().atMost(TIMEOUT).until(() -> client.watches() >= count);
  }

  @Test
  void cacheOutlivesAnExceptionOfItsListener() {
    CachedPrefix cache = cache(
        "parsed/",
        view -> view.keys().values().forEach(kv -> Integer.parseInt(kv.value().toUtf8())));
    within(cache.await(put("parsed/a", "2o")));
    CachedPrefix.View before = cache.view();
    within(cache.await(put("parsed/a", "20")));
    assertThat(cache.get(utf8("parsed/a")).map(KeyValue::value)).contains(utf8("20"));
    assertThat(before.keys().values()).extracting(KeyValue::value).containsExactly(utf8("2o"));
  }

  @Test
  void cacheFailsItsReadsUntilItsWatchResumes() {
    CachedPrefix cache = cache("resumed/", view -> {});
    client.refuseWatches(noMemory);
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThatThrownBy(cache::view)
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("no memory"));
    client.allowWatches();
    Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreException(UnavailableException.class)
        .until(() -> cache.view().keys().isEmpty());
    assertThat(client.count(OperationKind.PAGE)).as("loads").isEqualTo(1);

    client.refuseWatches(compacted);
    put("resumed/a", "missed");
    client.allowWatches();
    within(cache.sync());
    assertThat(cache.view().keys()).hasSize(1);
    assertThat(client.count(OperationKind.PAGE)).isGreaterThan(1);

    awaitWatches(1);
    client.refuseWatches(denied);
    assertThatThrownBy(cache::view).hasCause(denied);
  }

  @Test
  void feedResumesOrFailsEachPoll() throws InterruptedException {
    ChangeFeedOptions options = ChangeFeedOptions.of("feed", KeyRange.prefix(utf8("fed/")))
        .from(Checkpoint.after(put("fed/a", "")));
    try (ChangeFeed feed = ChangeFeed.open(client, options)) {
      client.refuseWatches(noMemory);
      assertThat(feed.poll(TIMEOUT)).isEmpty();
      long missed = put("fed/b", "");
      client.allowWatches();
      List<WatchEvent> events = new ArrayList<>();
      while (feed.position().revision() < missed) {
        events.addAll(feed.poll(TIMEOUT).orElseThrow().changes());
      }
      assertThat(events).extracting(WatchEvent::key).containsExactly(utf8("fed/b"));
      client.refuseWatches(denied);
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThatThrownBy(() -> feed.poll(Duration.ZERO)).isSameAs(denied));
      assertThatThrownBy(() -> feed.poll(Duration.ZERO)).isSameAs(denied);
    }
  }

  @Test
  void everyCallbackReceivesTheLossOfItsSession() throws InterruptedException {
    CountDownLatch called = new CountDownLatch(2);
    for (int i = 0; i < 2; i++) {
      session.relied(why -> {
        called.countDown();
        throw new IllegalStateException("a defect of the application");
      });
    }
    session.close();
    assertThat(called.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void lockChangesItsOwnerWithoutWatches() {
    FairLock lock = new FairLock(client, utf8("unwatched"));
    Held first = within(lock.acquire(session));
    CompletableFuture<Held> second = lock.acquire(session);
    awaitWatches(2);
    client.refuseWatches(noMemory);
    within(base.delete(first.key()));
    assertThat(within(first.lost())).isEqualTo(Loss.KEY_GONE);
    assertThat(within(second).isHeld()).isTrue();
  }

  @Test
  void earlierOwnerOfAReusedKeyCannotReleaseIt() {
    FairLock lock = new FairLock(client, utf8("reused"));
    Held first = within(lock.acquire(session));
    first.close();
    Held second = within(lock.acquire(session));
    assertThat(second.key()).isEqualTo(first.key());
    assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    first.close();
    assertThat(within(lock.tryAcquire(session))).isEmpty();
    assertThat(within(base.get(second.key()))).isPresent();
  }

  @Test
  void releasedPermitWakesFewWaiters() {
    Semaphore semaphore = new Semaphore(client, utf8("permits"), 2);
    List<CompletableFuture<Held>> all =
        Stream.generate(() -> semaphore.acquire(session)).limit(32).toList();
    awaitWatches(32);
    all.stream()
        .map(held -> held.thenCompose(Held::release))
        .toList()
        .forEach(RecipeRequestsIT::within);
    assertThat(client.count(OperationKind.RANGE)).isLessThan(5 * 32);
  }

  private WorkQueue queue(String name, int items) {
    WorkQueue queue = new WorkQueue(base, utf8(name));
    Stream.generate(() -> queue.put(Bytes.EMPTY))
        .limit(items)
        .toList()
        .forEach(RecipeRequestsIT::within);
    return new WorkQueue(client, utf8(name));
  }

  @Test
  void workersOfOneClientShareTheirReadsAndNeverCompete() {
    queue("shared", 250);
    List<CompletableFuture<WorkQueue.Item>> taken = Stream.generate(
            () -> new WorkQueue(client, utf8("shared")).take(session))
        .limit(250)
        .toList();
    assertThat(taken.stream().map(item -> within(item).key())).isSorted().doesNotHaveDuplicates();
    assertThat(client.count(OperationKind.RANGE)).isEqualTo(3);
    assertThat(client.count(OperationKind.TXN)).isEqualTo(250);
  }

  @Test
  void workersOfSeveralClientsReceiveEachItemOnceAndInOrder() {
    for (int i = 10; i < 90; i++) {
      within(new WorkQueue(base, utf8("divided")).put(Bytes.EMPTY));
    }
    List<QuorateClient> clients =
        Stream.generate(() -> QuorateClient.open(base.config())).limit(4).toList();
    try {
      List<CompletableFuture<List<Bytes>>> served = clients.stream()
          .map(each -> serve(new WorkQueue(each, utf8("divided")), 20, new ArrayList<>()))
          .toList();
      served.forEach(keys -> assertThat(within(keys)).isSorted());
      assertThat(served.stream().flatMap(keys -> keys.join().stream())).doesNotHaveDuplicates();
      assertThat(within(new WorkQueue(base, utf8("divided")).size())).isZero();
    } finally {
      clients.forEach(QuorateClient::close);
    }
  }

  private CompletableFuture<List<Bytes>> serve(WorkQueue queue, int items, List<Bytes> keys) {
    return keys.size() == items
        ? CompletableFuture.completedFuture(keys)
        : queue.take(session).thenCompose(item -> {
          keys.add(item.key());
          return item.done().thenCompose(done -> serve(queue, items, keys));
        });
  }

  @Test
  void queueFindsItemsBehindItsCursorAfterItsWatchEnded() {
    WorkQueue queue = queue("behind", 3);
    WorkQueue.Item first = within(queue.take(session));
    for (Throwable cause : List.of(noMemory, compacted)) {
      client.refuseWatches(cause);
      first.close();
      put("behind/" + "0".repeat(16) + "-" + "0".repeat(16), "x".repeat(1_500_000));
      CompletableFuture<WorkQueue.Item> late = queue.take(session);
      client.allowWatches();
      assertThat(within(late).value().length()).isEqualTo(1_500_000);
      within(late.join().done());
      Bytes released = first.key();
      first = within(queue.take(session));
      assertThat(first.key()).isEqualTo(released);
    }
  }

  @Test
  void queueFailsItsWorkersWhileItMayNotWatch() {
    WorkQueue queue = queue("denied", 0);
    client.refuseWatches(denied);
    assertThatThrownBy(() -> within(queue.take(session))).hasCause(denied);
    client.allowWatches();
    Bytes key = within(queue.put(Bytes.EMPTY));
    assertThat(within(queue.take(session)).key()).isEqualTo(key);
  }

  @Test
  void claimWithAnUnknownOutcomeBlocksNoItem() {
    WorkQueue queue = queue("unknown", 2);
    client.loseNextResponse();
    assertThat(within(serve(queue, 2, new ArrayList<>()))).isSorted();
    assertThat(within(queue.size())).isZero();
  }

  @Test
  void updatesThroughAllViewsRunOnceAndInOrder() {
    List<TypedView<String, Long>> views = List.of(
        TypedView.of(client, utf8("updated/"), Codecs.STRING, Codecs.LONG),
        TypedView.of(
            PrefixClient.of(base, utf8("up")), utf8("dated/"), Codecs.STRING, Codecs.LONG));
    AtomicInteger runs = new AtomicInteger();
    var updates = IntStream.range(0, 50)
        .mapToObj(i -> views.get(i % 2).async().update("n", old -> {
          runs.incrementAndGet();
          return old.orElse(0L) + 1;
        }))
        .toList();
    assertThat(views.get(0).update("n", old -> old.orElseThrow() + 1)).isEqualTo(51);
    assertThat(updates.stream().map(CompletableFuture::join)).isSorted();
    assertThat(runs).hasValue(50);
    assertThat(within(base.get(utf8("updated/n"))).orElseThrow().version()).isEqualTo(51);
  }
}
