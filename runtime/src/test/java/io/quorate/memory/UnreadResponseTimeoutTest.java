package io.quorate.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Checks when a client that does not read its response is disconnected. */
class UnreadResponseTimeoutTest {
  private static final Duration WAIT = Duration.ofMillis(2);

  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();

  @Test
  void aClientIsDisconnectedOnceOthersNeedTheMemory() throws Exception {
    AtomicBoolean contended = new AtomicBoolean();
    CountDownLatch checks = new CountDownLatch(3);
    UnreadResponseTimeout timeout = UnreadResponseTimeout.start(
        0,
        WAIT,
        () -> {
          checks.countDown();
          return contended.get();
        },
        () -> disconnected.complete(null));
    checks.await();
    assertThat(disconnected).isNotDone();
    contended.set(true);
    assertThat(disconnected).succeedsWithin(Duration.ofSeconds(30));
    timeout.close();
  }

  @Test
  void clientThatReadItsResponseStaysConnected() {
    AtomicBoolean contended = new AtomicBoolean();
    UnreadResponseTimeout read =
        UnreadResponseTimeout.start(0, WAIT, contended::get, () -> disconnected.complete(null));
    read.close();
    contended.set(true);
    CompletableFuture<Void> later = new CompletableFuture<>();
    UnreadResponseTimeout unread =
        UnreadResponseTimeout.start(0, WAIT, () -> true, () -> later.complete(null));
    assertThat(later).succeedsWithin(Duration.ofSeconds(30));
    assertThat(disconnected).isNotDone();
    unread.close();
  }

  @Test
  void aPoolIsContendedAfterARefusal() {
    MemoryPool pool = new MemoryPool("answers", 10, Duration.ZERO);
    assertThat(pool.tryReserve(10)).isTrue();
    assertThat(pool.isContended()).isFalse();
    assertThat(pool.tryReserve(1)).isFalse();
    assertThat(pool.isContended()).isTrue();
  }
}
