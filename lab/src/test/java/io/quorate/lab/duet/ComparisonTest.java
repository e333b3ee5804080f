package io.quorate.lab.duet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.lab.duet.ThreadTimes.ThreadTime;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {
  private static final long OPERATIONS = 10_000;

  @Test
  void noiseThatMeetsBothBuildsCancels() {
    List<Window> windows = DoubleStream.of(100, 300, 80, 150)
        .mapToObj(micros -> window(1, micros, micros * 1.01))
        .toList();
    Comparison comparison = new Comparison("put", windows);
    assertThat(comparison.foreground().low()).isCloseTo(1.01, within(1e-4));
    assertThat(comparison.foreground().high()).isCloseTo(1.01, within(1e-4));
    assertThat(comparison.verdict()).isEqualTo(Verdict.PASS);
  }

  @ParameterizedTest
  @CsvSource({
    "0.5, 0.01, PASS",
    "1.03, 0.01, PASS",
    "1.045, 0.01, UNKNOWN",
    "1.051, 0.01, LOSS",
    "1.0, 0.2, UNKNOWN",
    "1.08, 0.2, UNKNOWN",
    "2.0, 0.2, LOSS"
  })
  void verdictDependsOnTheRatioAndItsError(double ratio, double noise, Verdict expected) {
    List<Window> windows = IntStream.range(0, 6)
        .mapToObj(at -> window(1, 100, 100 * (ratio + (at % 2 == 0 ? noise : -noise))))
        .toList();
    assertThat(new Comparison("put", windows).verdict()).isEqualTo(expected);
  }

  @Test
  void roundsThatDisagreeWidenTheErrorOfPreciseWindows() {
    List<Window> windows = IntStream.range(0, 30)
        .mapToObj(at -> window(at % 3, 100, 95 + 5 * (at % 3)))
        .toList();
    assertThat(new Comparison("put", windows).verdict()).isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void tooLittleDataIsNeverAPass() {
    Window stalled = new Window("put", 1, 1, cost(100, 0, 0), new Cost(0, Map.of()));
    assertThat(new Comparison("put", List.of(stalled, stalled)).verdict())
        .isEqualTo(Verdict.UNKNOWN);
    assertThat(new Comparison("put", List.of(window(1, 100, 50))).verdict())
        .isEqualTo(Verdict.UNKNOWN);
    assertThat(Comparison.verdict(List.of())).isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void workThatMovedToTheBackgroundIsALossButThatOfCompilersIsNot() {
    Window moved = new Window("put", 1, 1, cost(100, 10, 0), cost(90, 40, 0));
    Window compiled = new Window("get", 1, 1, cost(100, 10, 0), cost(100, 10, 80));
    List<Comparison> loads = Comparison.byLoad(List.of(compiled, moved, compiled, moved));
    assertThat(loads).extracting(Comparison::verdict).containsExactly(Verdict.PASS, Verdict.LOSS);
    assertThat(Comparison.verdict(loads).exitCode()).isEqualTo(1);
  }

  @Test
  void intervalContainsTheTrueRatioInNineOfTenRuns() {
    Random random = new Random(1);
    long covered = IntStream.range(0, 1_000)
        .mapToObj(run -> IntStream.range(0, 6)
            .mapToObj(
                at -> window(1, 100 + 3 * random.nextGaussian(), 120 + 3 * random.nextGaussian()))
            .toList())
        .map(windows -> new Comparison("put", windows).foreground())
        .filter(ratio -> ratio.low() <= 1.2 && 1.2 <= ratio.high())
        .count();
    assertThat(covered).isBetween(870L, 930L);
  }

  @Test
  void timeOfThreadsThatEndedCountsAsForeground() {
    ThreadTimes before = new ThreadTimes(
        Map.of(1L, new ThreadTime("raft-apply-1", 5), 2L, new ThreadTime("short-lived", 5)), 0, 1);
    ThreadTimes after = new ThreadTimes(
        Map.of(1L, new ThreadTime("raft-apply-1", 105), 3L, new ThreadTime("raft-apply-2", 50)),
        900_000_150,
        1);
    Map<String, Long> used = after.since(before);
    assertThat(used).isEqualTo(Map.of("raft-apply", 150L, ThreadTimes.ENDED, 900_000_000L));
    assertThat(new Cost(1, used).foregroundNanos()).isEqualTo(900_000_150);
  }

  private static Window window(int round, double baselineMicros, double candidateMicros) {
    return new Window("put", round, 1, cost(baselineMicros, 0, 0), cost(candidateMicros, 0, 0));
  }

  private static Cost cost(double foreground, double background, double compilers) {
    return new Cost(
        OPERATIONS,
        Map.of(
            "raft-apply", Math.round(foreground * 1e3 * OPERATIONS),
            "rocksdb:low", Math.round(background * 1e3 * OPERATIONS),
            "C2 CompilerThre", Math.round(compilers * 1e3 * OPERATIONS)));
  }
}
