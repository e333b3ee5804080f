package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class AsyncRunTest {
  private static String run(
      Supplier<AsyncRun.Operation> operations, int count, int rate, int maxInFlight)
      throws InterruptedException {
    Phase phase = new Phase(Phase.Kind.RUN, YcsbSettingsTest.parse("--operations=" + count), 0);
    Timeline timeline = new Timeline(/* withWarmup= */ false, /* withParts= */ false);
    OperationCounts counts = new OperationCounts(_ -> {});
    new PhaseRun(phase, new RunControl(phase, false), timeline, counts, _ -> {})
        .run(new AsyncRun(operations, maxInFlight, counts), rate);
    return timeline.export(List.of(50.0)) + counts.results();
  }

  @Test
  void aStallCountsForAllOperationsThatItDelays() throws InterruptedException {
    AtomicInteger started = new AtomicInteger();
    // Only the first response is slow. With one operation in progress, it delays the 19 that are
    // planned within 20 ms.
    String measured = run(
        () -> new AsyncRun.Operation(
            "READ",
            started.getAndIncrement() == 0
                ? new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, 200, TimeUnit.MILLISECONDS)
                : CompletableFuture.completedFuture(true)),
        20,
        1000,
        1);
    assertThat(measured)
        .contains("[READ], Return=OK, 20")
        .containsPattern("50thPercentileLatency\\(us\\), \\d{6,}");
  }

  @Test
  void failuresAreCounted() throws InterruptedException {
    String measured = run(
        () -> new AsyncRun.Operation(
            "READ", CompletableFuture.failedFuture(new IllegalStateException())),
        5,
        0,
        4);
    assertThat(YcsbText.table(measured, List.of(), Optional.empty()))
        .contains("read failed: 5", "\n0 operations per second");
  }
}
