package io.quorate.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LoadGeneratorTest {
  private static final long MILLI = 1_000_000;

  private final LoadGenerator load = new LoadGenerator(3);
  private final RuntimeException failure = new IllegalStateException("refused");
  private final AtomicInteger sent = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicInteger mostInFlight = new AtomicInteger();
  private final CompletableFuture<Boolean> full = new CompletableFuture<>();

  /** No request ends before three are in progress. Every fourth fails. */
  private CompletableFuture<?> request() {
    boolean fails = sent.incrementAndGet() % 4 == 0;
    if (mostInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max) == 3) {
      full.complete(true);
    }
    return full.thenRunAsync(
        () -> {
          inFlight.decrementAndGet();
          if (fails) {
            throw failure;
          }
        },
        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS));
  }

  private void assertAllCounted() {
    assertThat(mostInFlight).hasValue(3);
    assertThat(load.errors()).isEqualTo(sent.get() / 4);
    assertThat(load.successes())
        .isEqualTo(sent.get() - load.errors())
        .isEqualTo(load.interval().getTotalCount());
  }

  @Test
  void numberedRequestsAreLimitedAndCounted() throws InterruptedException {
    load.sendAll(40, number -> request());

    assertThat(sent).hasValue(40);
    assertAllCounted();
  }

  @ParameterizedTest
  @EnumSource
  void stopWaitsForTheClients(LoadGenerator.Mode mode) throws InterruptedException {
    LoadGenerator running = load.startClients(random -> request(), mode, new SplittableRandom(1));
    await().until(() -> sent.get() > 20);
    running.stop();

    assertAllCounted();
  }

  @Test
  void stopWaitsForTheSender() throws InterruptedException {
    LoadGenerator running = load.start(Schedule.UNPACED, number -> request());
    await().until(() -> sent.get() > 20);
    running.stop();

    assertAllCounted();
  }

  @Test
  void stopFailsIfTheSenderHasEndedEarly() {
    LoadGenerator running = load.start(
        (number, now) -> {
          throw failure;
        },
        number -> request());
    await().until(() -> running.errors() > 0);

    assertThatThrownBy(running::stop).hasCause(failure);
  }

  @Test
  void preparationEndsAtTheFirstFailure() {
    assertThatThrownBy(() -> load.prepare(100, number -> CompletableFuture.failedFuture(failure)))
        .hasCause(failure);
    assertThat(load.errors()).isOne();
  }

  @Test
  void anExceptionEndsAScheduleAndLeavesNothingInProgress() throws InterruptedException {
    assertThatThrownBy(() -> load.sendAll(5, number -> {
          throw failure;
        }))
        .isSameAs(failure);

    assertThat(load.sendAll(3, number -> request()).successes()).isEqualTo(3);
  }

  @Test
  void noRequestIsSentEarly() throws InterruptedException {
    long began = System.nanoTime();
    load.send(Schedule.atRate(100).limit(5), (number, due) -> {
      assertThat(due - began).isBetween(number * 10 * MILLI, System.nanoTime() - began);
      return CompletableFuture.allOf();
    });

    assertThat(load.successes()).isEqualTo(5);
  }

  @Test
  void anOpenLoopKeepsItsTimesUntilItsEnd() {
    Schedule schedule = Schedule.atRate(100).limit(Duration.ofSeconds(1));

    assertThat(schedule.due(5, 999 * MILLI)).isEqualTo(50 * MILLI);
    assertThat(schedule.due(6, 1000 * MILLI)).isEqualTo(Schedule.END);
    assertThat(schedule.due(100, 990 * MILLI)).isEqualTo(Schedule.END);
  }

  @Test
  void aPacedLoadMakesUpForATenthOfASecond() {
    Schedule schedule = Schedule.atMost(100);
    assertThat(schedule.due(0, 0)).isZero();

    for (int number = 1; number <= 10; number++) {
      assertThat(schedule.due(number, 5000 * MILLI)).isEqualTo(5000 * MILLI);
    }
    assertThat(schedule.due(11, 5000 * MILLI)).isEqualTo(5010 * MILLI);
  }
}
