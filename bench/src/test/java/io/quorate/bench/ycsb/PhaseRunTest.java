package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PhaseRunTest {
  @Test
  void theTableOmitsTheWarmUpButNotItsFailures() throws InterruptedException {
    Phase phase =
        new Phase(Phase.Kind.RUN, YcsbSettingsTest.parse("--operations=7", "-p=status=false"), 1);
    RunControl control = new RunControl(phase, /* untilSteady= */ false);
    Timeline timeline = new Timeline(/* withWarmup= */ true, /* withParts= */ false);
    List<String> warnings = new ArrayList<>();
    OperationCounts counts = new OperationCounts(warnings::add);
    Driver driver = new AsyncRun(
        () -> new AsyncRun.Operation(
            "READ",
            control.isMeasuring()
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(
                    new IllegalStateException("no leader after " + System.nanoTime() + " ns"))),
        1,
        counts);

    new PhaseRun(phase, control, timeline, counts, warnings::add).run(driver, 20);

    assertThat(YcsbText.table(
            timeline.export(List.of()) + counts.results(), List.of(), Optional.empty()))
        .containsPattern("\nread +7 ")
        .contains("read failed: ")
        .doesNotContain("read-failed");
    assertThat(counts.hasFailure()).isTrue();
    assertThat(warnings).singleElement().asString().contains("no leader after");
  }
}
