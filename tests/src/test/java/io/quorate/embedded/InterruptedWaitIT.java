package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.FairReadWriteLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.Semaphore;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks that a caller that stops waiting, because of an interrupt or a timeout, leaves the wait
 * queue, so that the next caller gets the lock.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class InterruptedWaitIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration SHORT = Duration.ofMillis(50);
  private static final int TTL = 60;

  private EmbeddedCluster cluster;
  private QuorateClient client;
  private Session first;
  private Session second;
  private Session third;

  @BeforeAll
  void start() {
    cluster = EmbeddedCluster.builder().stores(1).start();
    client = cluster.client();
    first = client.leases().session(TTL).join();
    second = client.leases().session(TTL).join();
    third = client.leases().session(TTL).join();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Call that blocks its thread. */
  private interface Waiting {
    Object run() throws Exception;
  }

  private long keys(String name) {
    return client.count(KeyRange.prefix(Bytes.utf8(name + "/"))).join();
  }

  /**
   * Interrupts a waiting thread after its key exists. Returns the exception that ended the wait.
   */
  private Throwable interrupted(String name, Waiting waiting) throws Exception {
    long before = keys(name);
    CompletableFuture<Throwable> end = new CompletableFuture<>();
    Thread waiter = new Thread(() -> {
      try {
        end.complete(new AssertionError("got " + waiting.run()));
      } catch (Exception cause) {
        end.complete(cause);
      }
    });
    waiter.start();
    Awaitility.await().atMost(TIMEOUT).until(() -> keys(name) > before);
    waiter.interrupt();
    Throwable cause = end.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // The key is deleted a little later. The next waiter is counted from there.
    Awaitility.await().atMost(TIMEOUT).until(() -> keys(name) == before);
    return cause;
  }

  private static Held within(CompletableFuture<Held> future) throws Exception {
    return future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @Test
  void anInterruptedOrLateWaiterLeavesTheLock() throws Exception {
    FairLock lock = new FairLock(client, Bytes.utf8("lock"));
    Held held = lock.acquire(first).join();
    assertThat(interrupted("lock", () -> lock.acquire(second).get()))
        .isInstanceOf(InterruptedException.class);
    assertThat(interrupted("lock", () -> lock.acquire(second, TIMEOUT)))
        .isInstanceOf(InterruptedException.class);
    assertThat(lock.acquire(second, SHORT)).isEmpty();
    assertThatThrownBy(() -> lock.acquire(second).get(50, TimeUnit.MILLISECONDS))
        .isInstanceOf(TimeoutException.class);
    held.release().join();
    try (Held next = within(lock.acquire(third))) {
      assertThat(next.isHeld()).isTrue();
    }
    try (Held free = lock.acquire(second, TIMEOUT).orElseThrow()) {
      assertThat(free.isHeld()).isTrue();
    }
  }

  @Test
  void anInterruptedWaiterLeavesEveryOtherLine() throws Exception {
    FairReadWriteLock shared = new FairReadWriteLock(client, Bytes.utf8("shared"));
    Held reader = shared.read(first, TIMEOUT).orElseThrow();
    assertThat(interrupted("shared", () -> shared.write(second, TIMEOUT)))
        .isInstanceOf(InterruptedException.class);
    try (Held other = shared.read(third, TIMEOUT).orElseThrow()) {
      assertThat(other.isHeld()).as("no writer waits any more").isTrue();
    }
    reader.release().join();

    Semaphore permits = new Semaphore(client, Bytes.utf8("permits"), 1);
    Held permit = permits.acquire(first, TIMEOUT).orElseThrow();
    assertThat(interrupted("permits", () -> permits.acquire(second).get()))
        .isInstanceOf(InterruptedException.class);
    permit.release().join();
    permits.acquire(third, TIMEOUT).orElseThrow().release().join();

    Election election = new Election(client, Bytes.utf8("office"));
    Held leader = election.campaign(first, Bytes.utf8("1"), TIMEOUT).orElseThrow();
    assertThat(interrupted(
            "office", () -> election.campaign(second, Bytes.utf8("2")).get()))
        .isInstanceOf(InterruptedException.class);
    leader.release().join();
    election.campaign(third, Bytes.utf8("3"), TIMEOUT).orElseThrow().release().join();
  }

  @Test
  void cancelledWorkerReceivesNoItem() throws Exception {
    WorkQueue queue = new WorkQueue(client, Bytes.utf8("work"));
    assertThat(queue.take(first, SHORT)).isEmpty();
    queue.put(Bytes.utf8("item")).join();
    Optional<WorkQueue.Item> item = queue.take(second, TIMEOUT);
    assertThat(item.orElseThrow().value()).isEqualTo(Bytes.utf8("item"));
    item.get().done().join();

    Barrier barrier = new Barrier(client, Bytes.utf8("barrier"));
    barrier.shut().join();
    assertThat(barrier.pass(SHORT)).isEmpty();
    barrier.open().join();
    assertThat(barrier.pass(TIMEOUT)).isPresent();
  }

  @Test
  void waitersOfAClosedClientFail() throws Exception {
    FairLock lock = new FairLock(client, Bytes.utf8("closing"));
    Held held = lock.acquire(first).join();
    QuorateClient closing = QuorateClient.connect(cluster.pdAddresses());
    Session session = closing.leases().session(TTL).join();
    FairLock same = new FairLock(closing, Bytes.utf8("closing"));
    CompletableFuture<Held> waiting = same.acquire(session);
    Awaitility.await().atMost(TIMEOUT).until(() -> keys("closing") == 2);
    closing.close();
    assertThatThrownBy(() -> within(waiting)).hasCauseInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> within(same.acquire(session)))
        .hasCauseInstanceOf(ClientClosedException.class);
    assertThatThrownBy(() -> session.end().get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(ClientClosedException.class);
    held.release().join();
  }
}
