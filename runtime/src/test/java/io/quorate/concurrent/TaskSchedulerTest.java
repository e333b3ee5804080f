package io.quorate.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TaskSchedulerTest {
  private static final Duration SHORT = Duration.ofMillis(1);

  private final TaskScheduler scheduler = new TaskScheduler("test");
  private final AtomicInteger runs = new AtomicInteger();
  private final CountDownLatch fourRuns = new CountDownLatch(4);

  @AfterEach
  void stop() {
    scheduler.close();
  }

  @Test
  void aTaskGoesOnAfterEveryKindOfFailure() throws InterruptedException {
    scheduler.task("failing work", this::failAlternately).every(SHORT);
    fourRuns.await();
  }

  @Test
  void workOnAnEventLoopGoesOnAfterEveryKindOfFailure() throws InterruptedException {
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    try {
      var _ = TaskScheduler.every(loop, SHORT, "failing work", this::failAlternately);
      fourRuns.await();
    } finally {
      loop.shutdownNow();
    }
  }

  private void failAlternately() throws IOException {
    fourRuns.countDown();
    switch (runs.incrementAndGet()) {
      case 1 -> throw new IOException("expected");
      case 2 -> throw new IllegalStateException("expected");
      case 3 -> throw new LinkageError("expected");
      default -> {}
    }
  }

  @Test
  void aTaskKeepsItsLastPauseIfTheNextOneFails() throws InterruptedException {
    scheduler.task("work", fourRuns::countDown).every(() -> {
      if (runs.getAndIncrement() > 0) {
        throw new IllegalStateException("expected");
      }
      return SHORT;
    });
    fourRuns.await();
  }

  @Test
  void wakeUpsBeforeARunShareIt() {
    CompletableFuture<String> release = new CompletableFuture<>();
    scheduler.execute(release::join);
    TaskScheduler.Task task = scheduler.task("work", runs::incrementAndGet);
    task.wake();
    task.wake();
    release.complete("");
    scheduler.close();
    assertThat(runs).hasValue(1);
  }

  @Test
  void aWakeUpDuringARunCausesAnother() {
    CompletableFuture<String> started = new CompletableFuture<>();
    CompletableFuture<String> release = new CompletableFuture<>();
    TaskScheduler.Task task = scheduler.task("work", () -> {
      runs.incrementAndGet();
      started.complete("");
      release.join();
    });
    task.wake();
    started.join();
    task.wake();
    release.complete("");
    scheduler.close();
    assertThat(runs).hasValue(2);
  }

  @Test
  void aStoppedSchedulerDropsDelayedAndNewWork() {
    Future<?> delayed = scheduler.after(Duration.ofHours(1), runs::incrementAndGet);
    scheduler.close();
    assertThat(delayed).isCancelled();
    assertThat(scheduler.offer(runs::incrementAndGet)).isFalse();
    assertThat(runs).hasValue(0);
  }

  @Test
  void onlyAnInterruptEndsWorkThatWaits() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(1);
    scheduler
        .task("work", () -> {
          started.countDown();
          fourRuns.await();
        })
        .wake();
    started.await();
    assertThat(scheduler.stop(SHORT)).isFalse();
    assertThat(scheduler.interrupt(Duration.ofSeconds(30))).isTrue();
  }
}
