package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TerminationTest {
  private final ExecutorService executor = Executors.newSingleThreadExecutor();
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicBoolean queuedTaskRan = new AtomicBoolean();

  private void block() {
    executor.execute(() -> {
      started.complete(null);
      released.join();
    });
    executor.execute(() -> queuedTaskRan.set(true));
    started.join();
  }

  @Test
  void reportsATaskThatIgnoresTheInterrupt() {
    block();
    assertThat(Termination.interrupt(executor, Duration.ofMillis(10))).isFalse();
    released.complete(null);
    assertThat(Termination.interrupt(executor, Duration.ofMinutes(1))).isTrue();
    assertThat(queuedTaskRan).isFalse();
  }

  @Test
  void anInterruptedCallerWaitsForQueuedTasks() {
    block();
    released.complete(null);
    Thread.currentThread().interrupt();
    boolean ended = Termination.drain(executor, Duration.ofMinutes(1));
    assertThat(Thread.interrupted()).isTrue();
    assertThat(ended).isTrue();
    assertThat(queuedTaskRan).isTrue();
  }
}
