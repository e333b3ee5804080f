package io.quorate.gateway.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.UnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LargeValueRetriesTest {
  private long seconds;
  private final LargeValueRetries retries =
      new LargeValueRetries(() -> TimeUnit.SECONDS.toNanos(seconds), task -> {
        seconds++;
        task.run();
      });

  /**
   * Returns the attempts of a get that always fails, while other gets receive responses of this
   * size.
   */
  private int attempts(int otherBytes, RuntimeException failure, boolean cancelled) {
    AtomicInteger attempts = new AtomicInteger();
    CompletableFuture<String> result = retries.read(
        () -> {
          attempts.incrementAndGet();
          seconds += 10;
          retries.onResponse(otherBytes);
          return CompletableFuture.failedFuture(failure);
        },
        () -> cancelled);
    assertThat(result).isCompletedExceptionally();
    return attempts.get();
  }

  @Test
  void onlyATimeoutBehindLargeValuesIsRepeated() {
    UnavailableException timeout = new UnavailableException("timed out");
    assertThat(attempts(1 << 20, timeout, /* cancelled= */ false)).isEqualTo(11);
    assertThat(attempts(1 << 20, timeout, /* cancelled= */ true)).isOne();
    assertThat(attempts(100, timeout, /* cancelled= */ false)).isOne();
    assertThat(attempts(1 << 20, new IllegalStateException(), /* cancelled= */ false))
        .isOne();
  }

  @Test
  void anImmediateRefusalIsRepeatedForTenSecondsAfterTheLastLargeValue() {
    retries.onResponse(1 << 20);
    CompletableFuture<String> result = retries.read(
        () -> CompletableFuture.failedFuture(new UnavailableException("overloaded")), () -> false);
    assertThat(result).isCompletedExceptionally();
    assertThat(seconds).isEqualTo(10);
  }

  @Test
  void aGetThatIsCancelledDuringItsPauseIsNotRepeated() {
    retries.onResponse(1 << 20);
    AtomicInteger attempts = new AtomicInteger();
    CompletableFuture<String> result = retries.read(
        () -> {
          attempts.incrementAndGet();
          return CompletableFuture.failedFuture(new UnavailableException("overloaded"));
        },
        () -> seconds > 0);
    assertThat(result).isCompletedExceptionally();
    assertThat(attempts).hasValue(1);
  }
}
