package io.quorate.embedded;

import static io.quorate.model.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientConfig;
import io.quorate.client.Compare;
import io.quorate.client.ForwardingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.UnavailableException;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.CachedPrefix;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.FairReadWriteLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.Loss;
import io.quorate.client.recipe.LostException;
import io.quorate.client.recipe.RateLimiter;
import io.quorate.client.recipe.Semaphore;
import io.quorate.client.recipe.ServiceRegistry;
import io.quorate.client.recipe.TypedCache;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.typed.Codecs;
import io.quorate.client.typed.PrefixClient;
import io.quorate.client.typed.TypedView;
import io.quorate.concurrent.Futures;
import io.quorate.embedded.junit.WithQuorate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the promises of docs/recipes.md with a second client that acts while a request of the first
 * is held back.
 */
@WithQuorate
class RecipeRacesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final QuorateClient base;
  private final QuorateClient other;
  private final PausingClient client;
  private final Session session;
  private final Session otherSession;

  RecipeRacesIT(EmbeddedCluster cluster) {
    ClientConfig config =
        ClientConfig.builder(cluster.pdAddresses()).requestTimeout(TIMEOUT).build();
    base = QuorateClient.open(config);
    other = QuorateClient.open(config);
    client = new PausingClient(base);
    session = within(base.leases().session(600));
    otherSession = within(other.leases().session(600));
  }

  @AfterEach
  void close() {
    base.close();
    other.close();
  }

  private static <T> T within(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static ConditionFactory eventually() {
    return Awaitility.await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10));
  }

  private static void assertLost(CompletableFuture<?> call) {
    assertThatThrownBy(() -> within(call)).cause().isInstanceOf(LostException.class);
  }

  private void awaitKeys(Bytes name, long count) {
    eventually().until(() -> within(other.count(KeyRange.prefix(name.concat(utf8("/"))))) == count);
  }

  private boolean holds(Compare condition) {
    return within(other.txn().when(condition).commit()).succeeded();
  }

  @Test
  void pausedOwnerIsFencedAndCannotReleaseItsSuccessor() {
    Bytes name = utf8("fenced");
    Held first = within(new FairLock(client, name).acquire(session));
    CompletableFuture<Held> waiter = new FairLock(other, name).acquire(otherSession);
    awaitKeys(name, 2);
    within(other.leases().revoke(session.id()));
    Held second = within(waiter);
    assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    assertThat(holds(first.fencingCondition())).isFalse();
    within(first.lost());
    first.close();
    assertThat(holds(second.fencingCondition())).isTrue();
  }

  @Test
  void firstWaiterWhoseSessionEndsAcquiresNothing() {
    Pause ahead = client.pause(1);
    CompletableFuture<Held> leadership =
        new Election(client, utf8("turn")).campaign(session, utf8("a"));
    ahead.await();
    within(other.leases().revoke(session.id()));
    within(new Election(other, utf8("turn")).campaign(otherSession, utf8("b")));
    ahead.respond();
    assertLost(leadership);
  }

  @Test
  void waitersKeepTheirOrderWhenAResponseIsLost() {
    Bytes name = utf8("order");
    Pause arrival = client.pause(0);
    CompletableFuture<Held> first = new FairLock(client, name).acquire(session);
    arrival.await();
    CompletableFuture<Held> second = new FairLock(other, name).acquire(otherSession);
    awaitKeys(name, 2);
    arrival.loseResponse();
    Held held = within(first);
    assertThat(second).isNotDone();
    held.close();
    within(second);
  }

  @Test
  void everyWayToStopWaitingFreesTheLockAtEveryStep() {
    Bytes name = utf8("abandoned");
    FairLock lock = new FairLock(client, name);
    Semaphore permit = new Semaphore(client, name, 1);
    List<Function<Session, CompletableFuture<?>>> calls =
        List.of(lock::acquire, lock::tryAcquire, permit::acquire, permit::tryAcquire);
    for (Function<Session, CompletableFuture<?>> call : calls) {
      for (int step = 0; step < 3; step++) {
        for (boolean cancelled : List.of(true, false)) {
          Pause pause = client.pause(step);
          CompletableFuture<?> acquired = call.apply(session);
          pause.await();
          assertThat(cancelled ? acquired.cancel(false) : acquired.complete(null))
              .isTrue();
          pause.respond();
          awaitKeys(name, 0);
        }
      }
    }
  }

  @Test
  void readerDoesNotOvertakeAWriterThatHasNotSeenItsPlace() {
    Bytes name = utf8("shared");
    FairReadWriteLock others = new FairReadWriteLock(other, name);
    Held reader = within(others.read(otherSession));
    Pause arrival = client.pause(0);
    CompletableFuture<Held> writer = new FairReadWriteLock(client, name).write(session);
    arrival.await();
    CompletableFuture<Held> later = others.read(otherSession);
    awaitKeys(name, 3);
    reader.close();
    arrival.respond();
    Held alone = within(writer);
    assertThat(later).isNotDone();
    alone.close();
    within(later);
  }

  @Test
  void lastPermitGoesToOneOfTwoThatArriveTogether() {
    Semaphore others = new Semaphore(other, utf8("permits"), 2);
    within(others.acquire(otherSession));
    Pause arrival = client.pause(0);
    CompletableFuture<Optional<Held>> own =
        new Semaphore(client, utf8("permits"), 2).tryAcquire(session);
    arrival.await();
    assertThat(within(others.tryAcquire(otherSession))).isEmpty();
    arrival.respond();
    assertThat(within(own)).isPresent();
  }

  @Test
  void deposedLeaderProclaimsNothing() {
    Election election = new Election(client, utf8("deposed"));
    Held first = within(election.campaign(session, utf8("a")));
    Pause proclamation = client.pause(0);
    CompletableFuture<Void> proclaimed = election.proclaim(first, utf8("late"));
    proclamation.await();
    within(other.delete(first.key()));
    within(new Election(other, utf8("deposed")).campaign(otherSession, utf8("b")));
    proclamation.loseResponse();
    assertThatThrownBy(() -> within(proclaimed))
        .cause()
        .isInstanceOfAny(LostException.class, OutcomeUnknownException.class);
    assertLost(election.proclaim(first, utf8("later")));
    awaitKeys(utf8("deposed"), 1);
    assertThat(within(election.leader()).map(KeyValue::value)).contains(utf8("b"));
  }

  @Test
  void barrierThatOpensBrieflyReleasesItsWaitersEvenWithoutAWatch() {
    Bytes name = utf8("brief");
    Barrier barrier = new Barrier(other, name);
    within(barrier.shut());
    for (boolean watching : List.of(true, false)) {
      ObservedClient observed = new ObservedClient(client);
      if (!watching) {
        observed.refuseWatches(new UnavailableException("no memory", /* busy= */ true));
      }
      Pause read = client.pause(0);
      CompletableFuture<Long> passed = new Barrier(observed, name).pass();
      read.await();
      within(barrier.open());
      within(barrier.shut());
      read.respond();
      assertThat(within(other.snapshotAt(within(passed)).get(name))).isEmpty();
    }
  }

  private WorkQueue.Item takeFrom(Bytes queue) {
    within(new WorkQueue(other, queue).put(utf8("item")));
    return within(new WorkQueue(client, queue).take(session));
  }

  private void completeByOther(Bytes queue, WorkQueue.Item item) {
    within(other.delete(item.claim().key()));
    within(within(new WorkQueue(other, queue).take(otherSession)).done());
  }

  @Test
  void onlyOneWorkerCompletesAnItem() {
    Bytes queue = utf8("once");
    WorkQueue.Item item = takeFrom(queue);
    completeByOther(queue, item);
    assertLost(item.done());

    WorkQueue.Item unconfirmed = takeFrom(queue);
    completeByOther(queue, unconfirmed);
    client.pause(0).loseResponse();
    assertLost(unconfirmed.done());
  }

  @Test
  void workerLearnsOfItsOwnCompletionAfterALostResponse() {
    WorkQueue.Item item = takeFrom(utf8("own"));
    Pause completion = client.pause(0);
    CompletableFuture<Void> done = item.done();
    completion.await();
    within(other.leases().revoke(session.id()));
    completion.loseResponse();
    within(done);
    within(item.done());
  }

  @Test
  void itemThatIsClaimedTooLateGoesToAnotherWorker() {
    WorkQueue others = new WorkQueue(other, utf8("late"));
    within(others.put(utf8("item")));
    // The first page, the revision to wait for, and the claim.
    Pause claim = client.pause(2);
    CompletableFuture<WorkQueue.Item> taken = new WorkQueue(client, utf8("late")).take(session);
    claim.await();
    awaitKeys(utf8("late"), 2);
    taken.cancel(false);
    claim.respond();
    within(within(others.take(otherSession)).done());
  }

  @Test
  void replacedRegistrationLeavesItsSuccessorAlone() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("replaced"));
    Held first = within(registry.register(session, "api", "a", utf8("1")));
    Held second = within(
        new ServiceRegistry(other, utf8("replaced")).register(session, "api", "a", utf8("2")));
    assertThat(holds(first.fencingCondition())).isFalse();
    assertThat(within(first.lost())).isEqualTo(Loss.KEY_GONE);
    assertLost(registry.update(first, utf8("late")));
    first.close();
    assertThat(within(other.get(second.key())).map(KeyValue::value)).contains(utf8("2"));
    assertThat(second.isHeld()).isTrue();
  }

  @Test
  void registrationSurvivesItsOwnUpdates() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("updated"));
    Held listed = within(registry.register(session, "api", "a", utf8("1")));
    Pause update = client.pause(0);
    CompletableFuture<Void> lostResponse = registry.update(listed, utf8("2"));
    CompletableFuture<Void> next = registry.update(listed, utf8("3"));
    update.await();
    update.loseResponse();
    within(CompletableFuture.allOf(lostResponse, next));
    assertThat(holds(listed.fencingCondition())).isTrue();
    assertThat(within(other.get(listed.key())).map(KeyValue::value)).contains(utf8("3"));
    listed.close();
    assertThat(within(listed.lost())).isEqualTo(Loss.RELEASED);
    assertThat(within(other.get(listed.key()))).isEmpty();
  }

  @Test
  void keptConditionSurvivesEveryWriteOfItsHolder() {
    KvClient view = PrefixClient.of(client, utf8("kept/"));
    ServiceRegistry registry = new ServiceRegistry(view, utf8("services"));
    Held listed = within(registry.register(session, "api", "a", utf8("1")));
    Compare kept = listed.fencingCondition();
    TxnOp own = TxnOp.put(listed.key(), utf8("own"), PutOptions.DEFAULT.withLease(session.id()));
    for (int round = 0; round < 2; round++) {
      within(registry.update(listed, utf8("updated")));
      assertThat(within(view.txn().when(kept).then(own).commit()).succeeded()).isTrue();
    }
    assertThat(listed.isHeld()).isTrue();
    listed.close();
    assertThat(within(listed.lost())).isEqualTo(Loss.RELEASED);
    assertThat(within(view.get(listed.key()))).isEmpty();
  }

  @Test
  void everyCallbackOfARegistrationMayCloseIt() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("closing"));
    for (int round = 0; round < 20; round++) {
      Held updated = within(registry.register(session, "api", "updated", utf8("1")));
      within(registry.update(updated, utf8("2")).thenRun(updated::close));

      Held released = within(registry.register(session, "api", "released", utf8("1")));
      CompletableFuture<Void> closedAgain = released.lost().thenRun(released::close);
      within(released.release());
      within(closedAgain);

      // Either an update or the watch notices the loss first.
      Held replaced = within(registry.register(session, "api", "replaced", utf8("1")));
      CompletableFuture<Void> closed = replaced.lost().thenRun(replaced::close);
      CompletableFuture<?> successor = other.put(replaced.key(), utf8("other"));
      while (within(registry.update(replaced, utf8("2")).handle((done, lost) -> lost == null))) {
        assertThat(successor).isNotCompletedExceptionally();
      }
      within(closed);
    }
  }

  @Test
  void keptConditionFailsAfterEveryKindOfSuccessor() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("succeeded"));
    Function<Session, Held> register = by -> within(registry.register(by, "api", "a", utf8("new")));
    List<Function<Held, Object>> successors = List.of(
        first -> register.apply(session),
        first -> register.apply(otherSession),
        first -> register.apply(within(other.leases().keepAlive(session.id()))),
        first ->
            List.of(register.apply(otherSession), within(first.lost()), register.apply(session)),
        first -> within(first.release().thenApply(released -> first))
            .lost()
            .thenCompose(released -> registry.register(session, "api", "a", utf8("new")))
            .join(),
        first -> within(other.put(first.key(), utf8("new"))));
    for (Function<Held, Object> successor : successors) {
      Held first = within(registry.register(session, "api", "a", utf8("old")));
      Compare kept = first.fencingCondition();
      assertThat(holds(kept)).isTrue();
      assertThat(successor.apply(first)).isNotNull();
      assertThat(holds(kept)).isFalse();
      assertLost(registry.update(first, utf8("late")));
      first.close();
      assertThat(within(other.get(first.key())).map(KeyValue::value)).contains(utf8("new"));
    }
  }

  @Test
  void instanceStaysListedWhileItRegistersAgain() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("again"));
    Held first = within(registry.register(session, "api", "a", utf8("1")));
    within(registry.update(first, utf8("2")));
    within(registry.register(session, "api", "a", utf8("3")));
    assertThat(first.isHeld()).isFalse();
    Held last = within(registry.register(otherSession, "api", "a", utf8("4")));
    assertThat(within(other.get(last.key())).map(KeyValue::createRevision))
        .contains(first.fencingToken());
  }

  @Test
  void releaseDuringTheNextRegistrationLeavesItListed() {
    ServiceRegistry registry = new ServiceRegistry(client, utf8("overlap"));
    Held first = within(registry.register(session, "api", "a", utf8("1")));
    Pause put = client.pause(0);
    CompletableFuture<Held> second = registry.register(session, "api", "a", utf8("2"));
    put.await();
    first.close();
    put.respond();
    assertThat(holds(within(second).fencingCondition())).isTrue();
    assertThat(within(other.get(first.key())).map(KeyValue::value)).contains(utf8("2"));
  }

  @Test
  void cancelledRegistrationIsRemoved() {
    Pause put = client.pause(0);
    CompletableFuture<Held> listed =
        new ServiceRegistry(client, utf8("cancelled")).register(session, "api", "a", utf8("1"));
    put.await();
    listed.cancel(false);
    put.respond();
    awaitKeys(utf8("cancelled"), 0);
  }

  @Test
  void cacheMissesNoWriteBetweenItsLoadAndItsWatch() {
    Pause load = client.pause(0);
    CompletableFuture<CachedPrefix> opened = CachedPrefix.open(
        client, KeyRange.prefix(utf8("gap/")), CachedPrefix.Limits.DEFAULT, view -> {});
    load.await();
    within(other.put(utf8("gap/a"), utf8("1")));
    load.respond();
    CachedPrefix cache = within(opened);
    within(cache.sync());
    assertThat(cache.view().keys()).containsOnlyKeys(utf8("gap/a"));
  }

  @Test
  void cancelledCacheCallsNoListenerAndOpensNoWatch() {
    ObservedClient observed = new ObservedClient(client);
    AtomicInteger calls = new AtomicInteger();
    Pause load = client.pause(0);
    CompletableFuture<?> opened = TypedCache.open(
        TypedView.of(observed, utf8("unwanted/"), Codecs.STRING, Codecs.STRING),
        CachedPrefix.Limits.DEFAULT,
        view -> calls.incrementAndGet());
    load.await();
    opened.cancel(false);
    // The dependents of the response run on this thread.
    load.respond();
    assertThat(calls).hasValue(0);
    assertThat(observed.watches()).isZero();
  }

  @Test
  void cancelledSessionEndsItsLease() {
    List<Long> before = within(other.leases().list());
    BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    try (QuorateClient slow =
        QuorateClient.open(base.config().withCallbackExecutor(callbacks::add))) {
      CompletableFuture<Session> opened = slow.leases().session(600);
      eventually().until(() -> !before.containsAll(within(other.leases().list())));
      assertThat(opened.cancel(false)).isTrue();
      eventually().until(() -> {
        Stream.generate(callbacks::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
        return before.containsAll(within(other.leases().list()));
      });
    }
  }

  @Test
  void viewsPassACancellationOn() {
    KvClient prefixed = PrefixClient.of(client, utf8("views/"));
    var typed =
        TypedView.of(prefixed, utf8("typed/"), Codecs.STRING, Codecs.STRING).async();
    List<Function<String, CompletableFuture<?>>> calls = List.of(
        key -> prefixed.get(utf8(key)),
        key -> prefixed.count(KeyRange.single(utf8(key))),
        typed::get,
        key -> typed.put(key, "a"),
        key -> typed.compareAndSet(key, "a", "b"));
    for (Function<String, CompletableFuture<?>> call : calls) {
      Pause pause = client.pause(0);
      call.apply("key").cancel(false);
      assertThat(pause.returned()).isCancelled();
    }
  }

  @Test
  void updateThatIsCancelledWhileItWaitsIsNotSent() {
    var counters =
        TypedView.of(client, utf8("turns/"), Codecs.STRING, Codecs.LONG).async();
    Pause first = client.pause(0);
    CompletableFuture<?> running = counters.update("n", old -> 1L);
    first.await();
    counters.update("n", old -> 100L).cancel(false);
    running.cancel(false);
    first.respond();
    CompletableFuture<?> last = counters.update("n", old -> old.orElseThrow() + 1);
    assertThat(within(last)).isEqualTo(2L);
  }

  @Test
  void rateLimiterCountsACallWhoseResponseIsLate() {
    Duration window = Duration.ofHours(1);
    Pause count = client.pause(0);
    CompletableFuture<Boolean> first =
        new RateLimiter(client, utf8("rate"), 1, window).tryAcquire(utf8("a"));
    count.await();
    assertThat(within(new RateLimiter(other, utf8("rate"), 1, window).tryAcquire(utf8("a"))))
        .isFalse();
    count.respond();
    assertThat(within(first)).isTrue();
  }

  /** Holds back the response to one operation, which the cluster executes. */
  private record Pause(
      AtomicInteger skipped,
      CompletableFuture<Object> executed,
      CompletableFuture<Object> returned) {
    void await() {
      within(executed);
    }

    void respond() {
      returned.complete(within(executed));
    }

    /** Can be called before the operation is sent. */
    void loseResponse() {
      Futures.onComplete(
          executed,
          (result, failure) -> returned.completeExceptionally(new OutcomeUnknownException("lost")));
    }
  }

  private static final class PausingClient extends ForwardingClient {
    private final AtomicReference<@Nullable Pause> next = new AtomicReference<>();

    PausingClient(KvClient client) {
      super(client);
    }

    /** Pauses the operation that follows a number of others. */
    Pause pause(int skipped) {
      Pause pause = new Pause(
          new AtomicInteger(skipped), new CompletableFuture<>(), new CompletableFuture<>());
      next.set(pause);
      return pause;
    }

    @Override
    @SuppressWarnings("unchecked") // The future receives the result of this operation.
    public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
      Pause pause = next.get();
      if (pause == null || pause.skipped().getAndDecrement() != 0) {
        return super.execute(operation, options);
      }
      Futures.ignore(super.execute(operation, options).thenAccept(pause.executed()::complete));
      return (CompletableFuture<R>) pause.returned();
    }
  }
}
