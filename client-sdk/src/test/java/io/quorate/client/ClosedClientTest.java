package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.lease.LeaseClient;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.ServiceRegistry;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.sim.SimCluster;
import io.quorate.client.sim.SimStore.Outcome;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that each call on a closed client and each call that runs during the close fails with the
 * right exception.
 */
class ClosedClientTest {
  private static final Bytes KEY = Bytes.utf8("a");
  private static final KeyRange RANGE = KeyRange.prefix(KEY);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private SimCluster cluster;
  private QuorateClient client;

  @BeforeEach
  void start() {
    cluster = new SimCluster(3, "h", "p");
    client = QuorateClient.open(cluster.config(Duration.ofSeconds(60)));
  }

  @AfterEach
  void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void everyRequestOfAClosedClientFails() {
    client.blocking().put(KEY, KEY);
    client.close();
    Map<String, Supplier<CompletableFuture<?>>> calls = requests();
    assertThat(calls.keySet())
        .containsAll(asynchronousMethods(QuorateClient.class))
        .containsAll(asynchronousMethods(KvClient.class));
    assertAllFail(calls);
  }

  @Test
  void unusedClientFailsLikewise() {
    client.close();
    assertAllFail(requests());
  }

  private Map<String, Supplier<CompletableFuture<?>>> requests() {
    Map<String, Supplier<CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put("put", () -> client.put(KEY, KEY));
    calls.put("execute", () -> client.execute(new Operation.Revision()));
    calls.put(
        "commit", () -> client.commit(new Txn(List.of(), List.of(TxnOp.get(KEY)), List.of())));
    calls.put("timeToLive", () -> client.timeToLive(KEY));
    calls.put("putAll", () -> client.putAll(Map.of(KEY, KEY)));
    calls.put("add", () -> client.add(KEY, 1));
    calls.put("min", () -> client.min(KEY, 1));
    calls.put("max", () -> client.max(KEY, 1));
    calls.put("append", () -> client.append(KEY, KEY));
    calls.put("deleteAll", () -> client.deleteAll(List.of(KEY)));
    calls.put("getAll", () -> client.getAll(List.of(KEY)));
    calls.put("get", () -> client.get(KEY));
    calls.put("delete", () -> client.delete(KEY));
    calls.put("deleteRange", () -> client.deleteRange(KeyRange.ALL, DeleteOptions.DEFAULT));
    calls.put("range", () -> client.range(KeyRange.ALL));
    calls.put("count", () -> client.count(RANGE));
    calls.put("pages", () -> client.pages(RANGE, RangeOptions.DEFAULT).next());
    calls.put("snapshot", client::snapshot);
    calls.put("snapshotAt", () -> client.snapshotAt(1).get(KEY));
    calls.put("compact", () -> client.compact(1));
    calls.put("compactAndRemove", () -> client.compactAndRemove(1, TIMEOUT));
    calls.put("restore", () -> client.restore(List.of(new KeyValue(KEY, KEY, 1, 1, 1, 0))));
    calls.put(
        "copyChanges",
        () -> client.copyChanges(List.of(new CopiedChange(new KeyValue(KEY, KEY, 1, 1, 1, 0)))));
    calls.put("locks", () -> client.locks(KeyRange.ALL, 10));
    calls.put("txn", () -> client.txn().then(TxnOp.put(KEY, KEY)).commit());
    calls.put("transact", () -> client.transact(transaction -> transaction.get(KEY)));
    TransactionId id = new TransactionId(Bytes.wrap(new byte[TransactionId.ID_BYTES]), 1, KEY);
    calls.put("transactionStatus", () -> client.transactionStatus(id));
    calls.put("stream", () -> ended(client.stream(RANGE, RangeOptions.DEFAULT)));
    calls.put("watch", () -> ended(client.watch(RANGE, WatchOptions.DEFAULT)));
    return calls;
  }

  @Test
  void leasesAndRecipesFailLikewise() {
    client.close();
    LeaseClient leases = client.leases();
    Map<String, Supplier<CompletableFuture<?>>> calls = new LinkedHashMap<>();
    calls.put("grant", () -> leases.grant(10));
    calls.put("revoke", () -> leases.revoke(1));
    calls.put("timeToLive", () -> leases.timeToLive(1, true));
    calls.put("keysWithin", () -> leases.keysWithin(1, List.of(RANGE)));
    calls.put("list", leases::list);
    calls.put("listByExpiry", leases::listByExpiry);
    calls.put("keepAliveOnce", () -> leases.keepAliveOnce(1));
    calls.put("keepAlive", () -> leases.keepAlive(1));
    calls.put("hold", () -> leases.hold(1, TIMEOUT));
    calls.put("release", () -> leases.release(1, TIMEOUT));
    calls.put("session", () -> leases.session(10));
    assertThat(calls.keySet()).containsAll(asynchronousMethods(LeaseClient.class));
    calls.put("barrier shut", () -> new Barrier(client, KEY).shut());
    calls.put("barrier open", () -> new Barrier(client, KEY).open());
    calls.put("barrier pass", () -> new Barrier(client, KEY).pass());
    calls.put("election", () -> new Election(client, KEY).leader());
    calls.put("queue put", () -> new WorkQueue(client, KEY).put(KEY));
    calls.put("queue size", () -> new WorkQueue(client, KEY).size());
    calls.put("services", () -> new ServiceRegistry(client, KEY).instances("api", view -> {}));
    calls.put(
        "copy", () -> CachedPrefix.open(client, RANGE, CachedPrefix.Limits.DEFAULT, view -> {}));
    assertAllFail(calls);
  }

  @Test
  void blockingCallsThrow() {
    client.close();
    BlockingClient blocking = client.blocking();
    Map<String, Runnable> calls = new LinkedHashMap<>();
    calls.put("put", () -> blocking.put(KEY, KEY));
    calls.put("get", () -> blocking.get(KEY));
    calls.put("delete", () -> blocking.delete(KEY));
    calls.put("range", () -> blocking.range(KeyRange.ALL));
    calls.put("compact", () -> blocking.compact(1));
    calls.put("snapshot", blocking::snapshot);
    calls.put("grant", () -> blocking.leases().grant(10));
    calls.put("watch", () -> blocking.watch(RANGE, WatchOptions.DEFAULT));
    calls.put("txn", () -> blocking.txn().then(TxnOp.put(KEY, KEY)).commit());
    calls.put("transact", () -> blocking.transact(transaction -> transaction.get(KEY)));
    calls.put(
        "iterate",
        () -> assertThat(blocking.iterate(RANGE, RangeOptions.DEFAULT)).isExhausted());
    calls.forEach((name, call) ->
        assertThatThrownBy(call::run).as(name).isInstanceOf(ClientClosedException.class));
  }

  @Test
  void callsInProgressEndWhenTheClientCloses() throws Exception {
    client.blocking().put(KEY, KEY);
    CountDownLatch started = new CountDownLatch(1);
    CompletableFuture<?> body = client.transact(transaction -> {
      started.countDown();
      return new CompletableFuture<Void>();
    });
    assertThat(started.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    CompletableFuture<Throwable> watching = new CompletableFuture<>();
    client.watch(KEY, new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {}

      @Override
      public void onEnd(Throwable cause) {
        watching.complete(cause);
      }
    });
    cluster.leaderOf("a").fault(request -> Outcome.SWALLOW);
    CompletableFuture<?> read = client.get(KEY);
    CompletableFuture<?> write = client.put(KEY, KEY);

    client.close();
    assertThat(failure(body)).isInstanceOf(ClientClosedException.class);
    assertThat(failure(read)).isInstanceOf(ClientClosedException.class);
    assertThat(failure(write))
        .isInstanceOfAny(ClientClosedException.class, OutcomeUnknownException.class);
    assertThat(watching.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isInstanceOf(ClientClosedException.class);
  }

  /** Returns the names of the public methods that return a future or an asynchronous reader. */
  private static Set<String> asynchronousMethods(Class<?> type) {
    Set<String> names = new TreeSet<>();
    for (Method method : type.getDeclaredMethods()) {
      boolean asynchronous = List.of(
              CompletableFuture.class, Flow.Publisher.class, PageReader.class)
          .contains(method.getReturnType());
      if (Modifier.isPublic(method.getModifiers()) && asynchronous) {
        names.add(method.getName());
      }
    }
    assertThat(names).hasSizeGreaterThan(5);
    return names;
  }

  private static void assertAllFail(Map<String, Supplier<CompletableFuture<?>>> calls) {
    Map<String, String> wrong = new LinkedHashMap<>();
    calls.forEach((name, call) -> {
      Object end;
      try {
        end = failure(call.get());
      } catch (RuntimeException thrown) {
        end = "thrown at the caller: " + thrown;
      }
      if (!(end instanceof ClientClosedException)) {
        wrong.put(name, String.valueOf(end));
      }
    });
    assertThat(wrong).isEmpty();
  }

  private static @Nullable Object failure(CompletableFuture<?> future) {
    try {
      return "a value: " + future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      return failed.getCause();
    } catch (InterruptedException | java.util.concurrent.TimeoutException never) {
      return never;
    }
  }

  private static <T> CompletableFuture<T> ended(Flow.Publisher<T> flow) {
    CompletableFuture<T> end = new CompletableFuture<>();
    flow.subscribe(new Flow.Subscriber<T>() {
      private boolean subscribed;

      @Override
      public void onSubscribe(Flow.Subscription subscription) {
        subscribed = true;
        subscription.request(1);
      }

      @Override
      public void onNext(T item) {}

      @Override
      public void onError(Throwable cause) {
        end.completeExceptionally(subscribed ? cause : new AssertionError("not subscribed", cause));
      }

      @Override
      public void onComplete() {
        end.completeExceptionally(new AssertionError("complete"));
      }
    });
    return end;
  }
}
