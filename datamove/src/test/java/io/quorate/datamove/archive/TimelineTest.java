package io.quorate.datamove.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.datamove.archive.Timeline.Span;
import io.quorate.testing.SeedBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimelineTest {
  @Test
  void gapBetweenFilesLimitsTheRestorableRange() {
    Timeline timeline = new Timeline(
        List.of(10L, 60L), List.of(new Span(5, 20), new Span(20, 30), new Span(50, 70)));
    assertThat(timeline.restorable()).containsExactly(new Span(10, 30), new Span(60, 70));
    assertThat(timeline.baseFor(30)).contains(10L);
    assertThat(timeline.baseFor(31)).isEmpty();
    assertThat(timeline.baseFor(9)).isEmpty();
    assertThat(timeline.baseFor(60)).contains(60L);
  }

  /** A revision can be restored exactly if some base reaches it step by step. */
  @Test
  void agreesWithASimpleModel() {
    for (long seed = SeedBase.plus(0); seed < SeedBase.plus(2_000); seed++) {
      Random random = new Random(seed);
      List<Long> bases = new ArrayList<>();
      List<Span> spans = new ArrayList<>();
      for (int i = random.nextInt(4); i > 0; i--) {
        bases.add(1L + random.nextInt(30));
      }
      for (int i = random.nextInt(6); i > 0; i--) {
        long from = random.nextInt(30);
        spans.add(new Span(from, from + 1 + random.nextInt(8)));
      }
      Timeline timeline = new Timeline(bases, spans);
      for (long revision = 0; revision < 45; revision++) {
        Optional<Long> expected = Optional.empty();
        for (long base : bases) {
          if (reaches(base, revision, spans) && expected.orElse(0L) < base) {
            expected = Optional.of(base);
          }
        }
        assertThat(timeline.baseFor(revision))
            .as("seed %d, %d", seed, revision)
            .isEqualTo(expected);
      }
    }
  }

  private static boolean reaches(long base, long revision, List<Span> spans) {
    for (long at = base + 1; at <= revision; at++) {
      long each = at;
      if (spans.stream().noneMatch(span -> span.from() < each && each <= span.to())) {
        return false;
      }
    }
    return base <= revision;
  }

  @Test
  void changesAfterAMissingFileAreALooseEnd() {
    List<Span> spans = List.of(new Span(0, 10), new Span(20, 30));
    assertThat(new Timeline(List.of(5L), spans).hasLooseEnd()).isTrue();
    assertThat(new Timeline(List.of(5L, 25L), spans).hasLooseEnd()).isFalse();
  }
}
