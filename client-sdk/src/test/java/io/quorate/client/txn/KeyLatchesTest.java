package io.quorate.client.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class KeyLatchesTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");

  private final KeyLatches latches = new KeyLatches();

  private static Bytes attempt(int number) {
    return Bytes.utf8("attempt " + number);
  }

  @Test
  void aWaitingAttemptBlocksNoOtherUntilItWasPassedTooOften() {
    assertThat(latches.tryAcquire(List.of(A), attempt(0))).isTrue();
    CompletableFuture<Void> both = latches.acquire(List.of(A, B), attempt(1));
    int next = 2;
    while (latches.acquire(List.of(B), attempt(next)).isDone()) {
      latches.release(attempt(next++));
      assertThat(next).isLessThan(40);
    }
    assertThat(next).isGreaterThan(2);
    assertThat(both).isNotDone();
    latches.release(attempt(0));
    assertThat(both).isDone();
    assertThat(latches.isTaken(B, attempt(next))).isTrue();
    latches.release(attempt(1));
    assertThat(latches.isTaken(B, attempt(1))).isTrue();
  }

  /** As when the client is closed. */
  @Test
  void aLongQueueOfAttemptsThatEndAtOnceIsServedWhole() {
    assertThat(latches.tryAcquire(List.of(A), attempt(0))).isTrue();
    CompletableFuture<Void> last = CompletableFuture.allOf();
    for (int i = 1; i <= 20_000; i++) {
      Bytes id = attempt(i);
      last = latches.acquire(List.of(A), id).thenRun(() -> latches.release(id));
    }
    latches.release(attempt(0));
    assertThat(last).isCompleted();
  }

  @Test
  void aFormerHolderDoesNotReleaseASeizedLatch() {
    assertThat(latches.tryAcquire(List.of(A), attempt(0))).isTrue();
    CompletableFuture<Void> waiting = latches.acquire(List.of(A), attempt(1));
    latches.seize(attempt(1));
    latches.release(attempt(0));
    assertThat(waiting).isDone();
    assertThat(latches.tryAcquire(List.of(A, B), attempt(2))).isFalse();
    assertThat(latches.isTaken(B, attempt(0))).isFalse();
  }
}
