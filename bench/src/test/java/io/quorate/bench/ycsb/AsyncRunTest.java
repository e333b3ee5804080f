package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AsyncRunTest {
  @Test
  void aStallCountsForAllOperationsThatItDelays() throws InterruptedException {
    AtomicInteger started = new AtomicInteger();
    // Only the first response is slow. With one operation in progress, it delays the 19 that are
    // planned within 20 ms.
    String measured = new AsyncRun(1000, 1, new Timeline(0))
        .run(
            () -> new AsyncRun.Operation(
                "READ",
                started.getAndIncrement() == 0
                    ? new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, 200, TimeUnit.MILLISECONDS)
                    : CompletableFuture.completedFuture(true)),
            20,
            0);
    assertThat(measured)
        .contains("[READ], Return=OK, 20")
        .containsPattern("50thPercentileLatency\\(us\\), \\d{6,}");
  }

  @Test
  void failuresAreCounted() throws InterruptedException {
    String measured = new AsyncRun(0, 4, new Timeline(0))
        .run(
            () -> new AsyncRun.Operation(
                "READ", CompletableFuture.failedFuture(new IllegalStateException())),
            5,
            0);
    assertThat(YcsbText.table(measured)).contains("read failed: 5");
  }
}
