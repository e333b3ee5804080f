package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientClosedException;
import io.quorate.client.ClientConfig;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.UnavailableException;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Coordinators stop before each of their steps. The stores must then resolve the transaction
 * without any access to its keys, and it must be atomic.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AbandonedTransactionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration TTL = Duration.ofMillis(500);

  private EmbeddedCluster cluster;
  private QuorateClient witness;

  @BeforeAll
  void start() {
    cluster = EmbeddedCluster.builder().stores(3).splitKeys("m").start();
    cluster.awaitReady(TIMEOUT);
    witness = cluster.client();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private QuorateClient open(Duration ttl, Predicate<CommitStep> stepFilter) {
    return QuorateClient.open(ClientConfig.of(witness.config().placement())
        .withTimeouts(TIMEOUT, Duration.ofSeconds(5))
        .withTransactions(TransactionLimits.defaults().withLockTtl(ttl))
        .withCommitSteps(stepFilter));
  }

  private static Bytes key(String text) {
    return Bytes.utf8(text);
  }

  private void awaitNoLocks() {
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(witness.locks(KeyRange.ALL, 100).join()).isEmpty());
  }

  /**
   * Parameters: the commit step before which the coordinator stops, the number of that step among
   * its kind, and the expected result.
   */
  @ParameterizedTest
  @CsvSource({
    "Prewrite,1,nothing",
    "Prewrite,2,nothing",
    "RequestRevision,1,nothing",
    "CommitPrimary,1,unknown",
    "Commit,1,all",
    "Forget,1,all"
  })
  void crashAtAnyStepLeavesAllOrNothingAndNoLock(String step, int which, String left) {
    String name = step + which;
    AtomicInteger met = new AtomicInteger();
    CountDownLatch ended = new CountDownLatch(1);
    try (QuorateClient crashing = open(TTL, each -> {
      boolean continues =
          !each.getClass().getSimpleName().equals(step) || met.incrementAndGet() != which;
      if (!continues) {
        ended.countDown();
      }
      return continues;
    })) {
      Runnable commit = () -> crashing
          .blocking()
          .txn()
          .then(TxnOp.put(key("a/" + name), key("1")), TxnOp.put(key("z/" + name), key("1")))
          .commit();
      switch (left) {
        case "nothing" -> assertThatThrownBy(commit::run).isInstanceOf(UnavailableException.class);
        case "unknown" ->
          assertThatThrownBy(commit::run).isInstanceOf(OutcomeUnknownException.class);
        default -> commit.run();
      }
      assertThat(ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      awaitNoLocks();
      // The test reads the keys only after the locks are removed, so the reads cannot have resolved
      // them.
      boolean done = left.equals("all");
      assertThat(witness.blocking().get(key("a/" + name)).isPresent()).isEqualTo(done);
      assertThat(witness.blocking().get(key("z/" + name)).isPresent()).isEqualTo(done);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** The coordinator has its commit revision, and stands still before it commits the primary. */
  @Test
  void aTransactionThatAGetHasPassedCommitsAboveTheCallersRevision() {
    CompletableFuture<Void> standing = new CompletableFuture<>();
    CompletableFuture<Void> go = new CompletableFuture<>();
    try (QuorateClient slow = open(Duration.ofMinutes(1), step -> {
      if (step instanceof CommitStep.CommitPrimary) {
        standing.complete(null);
        go.join();
      }
      return true;
    })) {
      CompletableFuture<TxnResult> commit = slow.txn()
          .then(TxnOp.put(key("a/passed"), key("1")), TxnOp.put(key("z/passed"), key("1")))
          .commit();
      long known;
      try {
        standing.join();
        known = witness.blocking().put(key("other"), key("1")).revision();
        assertThat(witness.blocking().get(key("z/passed"))).isEmpty();
      } finally {
        go.complete(null);
      }
      assertThat(commit.join().revision()).isGreaterThan(known);
    }
  }

  /** Closing a client must end all of its waiting calls. */
  @Test
  void closingTheClientEndsTransactionsThatWait() throws InterruptedException {
    CountDownLatch standing = new CountDownLatch(1);
    CountDownLatch go = new CountDownLatch(1);
    try (QuorateClient holder = open(Duration.ofSeconds(30), step -> {
      if (step instanceof CommitStep.RequestRevision) {
        standing.countDown();
        await(go);
      }
      return true;
    })) {
      CompletableFuture<?> held = CompletableFuture.runAsync(
          () -> put(holder, "held"), Thread.ofPlatform().daemon()::start);
      assertThat(standing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      QuorateClient waiter = open(TTL, step -> true);
      CompletableFuture<?> waits = CompletableFuture.runAsync(
          () -> put(waiter, "waits"), Thread.ofPlatform().daemon()::start);
      CompletableFuture<?> done = waiter.transact(tx -> tx.get(key("a/x")).thenApply(found -> {
        tx.put(key("a/x"), key("told"));
        tx.put(key("z/x"), key("told"));
        return true;
      }));
      Awaitility.await()
          .pollDelay(Duration.ofMillis(300))
          .atMost(TIMEOUT)
          .until(() -> !waits.isDone() && !done.isDone());
      waiter.close();
      for (CompletableFuture<?> each : List.of(waits, done)) {
        assertThatThrownBy(
                () -> each.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join())
            .isInstanceOf(CompletionException.class)
            .cause()
            .isInstanceOf(QuorateException.class)
            .isInstanceOf(ClientClosedException.class);
      }
      go.countDown();
      held.join();
      assertThat(witness.blocking().get(key("z/x")).orElseThrow().value()).isEqualTo(key("held"));
    }
    awaitNoLocks();
  }

  private static void put(QuorateClient client, String value) {
    client.blocking().transact(tx -> {
      tx.put(key("a/x"), key(value));
      tx.put(key("z/x"), key(value));
      return true;
    });
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
