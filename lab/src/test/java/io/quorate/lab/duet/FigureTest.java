package io.quorate.lab.duet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FigureTest {
  /** The figures of releases 0.7 and 0.8. The pauses are the worst of 0.7 and the best of 0.8. */
  @ParameterizedTest
  @CsvSource({"FAILOVER, 1.3, 3", "GROWTH, 38, 113", "GROWTH, 19, 89", "BACKUP, 177, 425"})
  void regressionsOfAnEarlierReleaseAreLosses(Tolerance tolerance, double before, double after) {
    assertThat(verdict(tolerance, before, after)).isEqualTo(Verdict.LOSS);
    assertThat(verdict(tolerance, after, before)).isEqualTo(Verdict.PASS);
  }

  @ParameterizedTest
  @CsvSource({
    "IDLE, 0, 0.5",
    "IDLE, 2, 3.5",
    "FAILOVER, 1, 2",
    "BACKUP, 100, 170",
    "GROWTH, 100, 140"
  })
  void aFigurePassesUpToItsLimit(Tolerance tolerance, double baseline, double limit) {
    assertThat(verdict(tolerance, baseline, limit)).isEqualTo(Verdict.PASS);
    assertThat(verdict(tolerance, baseline, limit + 0.01)).isEqualTo(Verdict.LOSS);
  }

  @Test
  void oneDisturbedSampleDecidesNothing() {
    assertThat(pauses(List.of(0.2, 0.3, 0.2), List.of(0.2, 9.0, 0.3))).isEqualTo(Verdict.PASS);
    assertThat(pauses(List.of(0.2, 9.0, 0.2), List.of(3.0, 0.2, 4.0))).isEqualTo(Verdict.LOSS);
  }

  @Test
  void whatWasNotMeasuredDoesNotPass() {
    assertThat(pauses(List.of(1.0), List.of())).isEqualTo(Verdict.UNKNOWN);
    assertThat(pauses(List.of(), List.of(1.0))).isEqualTo(Verdict.UNKNOWN);
    assertThat(Figure.verdict(List.of())).isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void samplesAreGroupedByNameAndTheWorstVerdictCounts() {
    List<Figure> figures = Figure.parse(List.of(
        "idle|watch|old|0.1",
        "idle|lock|old|0.2",
        "idle|lock|new|24",
        "growth|fill|new|30",
        "idle|lock|new|26",
        "idle|watch|new|0"));
    assertThat(figures.stream().map(Figure::row))
        .containsExactly(
            "| fill | s | not measured | 30 |  | unknown |",
            "| lock | % of a core | 0.20 | 25 (24 to 26) | 0.80 | loss |",
            "| watch | % of a core | 0.10 | 0.00 | 0.65 | pass |");
    assertThat(Figure.verdict(figures)).isEqualTo(Verdict.LOSS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "idle|lock|old|NaN", "idle|lock|older|1", "cost|put|new|1"})
  void otherLinesAreRefused(String line) {
    assertThatThrownBy(() -> Figure.parse(List.of(line)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("found: " + line);
  }

  private static Verdict verdict(Tolerance tolerance, double baseline, double candidate) {
    return new Figure("figure", tolerance, List.of(baseline), List.of(candidate)).verdict();
  }

  private static Verdict pauses(List<Double> baseline, List<Double> candidate) {
    return new Figure("pause", Tolerance.FAILOVER, baseline, candidate).verdict();
  }
}
