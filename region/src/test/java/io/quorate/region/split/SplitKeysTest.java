package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

final @SuppressWarnings("deprecation") // Released classes keep working.
class SplitKeysTest {
  private static final SplitLimits LIMITS = new SplitLimits(100_000, 1_000, 100, 10_000);

  private static Bytes key(int number) {
    return Bytes.utf8(String.format(Locale.ROOT, "k%06d", number));
  }

  private static KeySizeHistogram data(int keys, int versions, int bytes) {
    KeySizeHistogram.Builder marks = new KeySizeHistogram.Builder();
    for (int i = 0; i < keys; i++) {
      int number = i;
      marks.key(() -> key(number), true);
      for (int version = 0; version < versions; version++) {
        marks.version(bytes);
      }
    }
    return marks.build(true);
  }

  @Test
  void regionWithinTheLimitIsNotSplit() {
    assertThat(SplitKeys.bySize(data(999, 1, 100), LIMITS)).isEmpty();
    assertThat(SplitKeys.bySize(data(0, 0, 0), LIMITS)).isEmpty();
  }

  @Test
  void slightlyOversizedRegionIsHalved() {
    assertThat(SplitKeys.bySize(data(500, 1, 200), LIMITS)).containsExactly(key(250));
    assertThat(SplitKeys.bySize(data(1000, 1, 10), LIMITS)).containsExactly(key(500));
  }

  @Test
  void oversizedRegionIsSplitIntoPartsWithinTheLimit() {
    List<Bytes> keys = SplitKeys.bySize(data(5000, 1, 100), LIMITS);
    assertThat(keys).hasSize(7).isSorted().doesNotHaveDuplicates();
    assertThat(keys.get(0)).isBetween(key(620), key(640));
  }

  @Test
  void overwrittenVersionsDoNotCount() {
    KeySizeHistogram overwritten = data(500, 1000, 100);
    assertThat(overwritten.bytes()).isEqualTo(500 * 100);
    assertThat(overwritten.storedBytes()).isEqualTo(500 * 1000 * 100);
    assertThat(SplitKeys.bySize(overwritten, LIMITS)).isEmpty();
  }

  @Test
  void oneKeyWithManyVersionsIsNeverSplit() {
    KeySizeHistogram one = data(1, 5000, 100);
    assertThat(SplitKeys.bySize(one, LIMITS)).isEmpty();
    assertThat(SplitKeys.middle(one)).isEmpty();
  }

  @Test
  void theMiddleOfManyKeysIsFoundThoughMarksAreThinnedOut() {
    KeySizeHistogram much = data(100_000, 1, 100);
    assertThat(much.marks()).hasSizeLessThanOrEqualTo(KeySizeHistogram.MAX_MARKS);
    int middle = Integer.parseInt(SplitKeys.middle(much).orElseThrow().toUtf8().substring(1));
    assertThat(middle).isBetween(49_500, 50_500);
  }

  @Test
  void hotRegionSplitsAtTheLoadMedianWithFewCrossingRequests() {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      samples.add(KeyRange.single(key(i)));
    }
    samples.add(KeyRange.of(key(40), key(55)));
    Bytes splitKey = LoadSplit.choose(KeyRange.ALL, samples).orElseThrow();
    assertThat(splitKey).isBetween(key(38), key(62));
  }

  @Test
  void singleHotKeyOrFullRangesDoNotCauseASplit() {
    List<KeyRange> one = new ArrayList<>();
    List<KeyRange> wide = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      one.add(KeyRange.single(key(7)));
      wide.add(KeyRange.ALL);
    }
    assertThat(LoadSplit.choose(KeyRange.ALL, one)).isEmpty();
    assertThat(LoadSplit.choose(KeyRange.ALL, wide)).isEmpty();
  }

  @Test
  void onlyARegionThatStaysHotIsSplit() {
    LoadSample sample = new LoadSample(1);
    LoadHistory history = new LoadHistory();
    Optional<Bytes> key = Optional.empty();
    for (int check = 1; check <= 2 * LoadHistory.HOT_CHECKS; check++) {
      // One check in the middle finds the region cool, so the count starts again.
      int requests = check == LoadHistory.HOT_CHECKS ? 10 : 300;
      for (int i = 0; i < requests; i++) {
        int place = sample.note(10);
        if (place >= 0) {
          sample.keep(place, KeyRange.single(key(i)));
        }
      }
      key = history.look(KeyRange.ALL, sample.take(), 1.0, LIMITS);
      assertThat(key.isPresent()).isEqualTo(check == 2 * LoadHistory.HOT_CHECKS);
    }
    assertThat(key.orElseThrow()).isBetween(key(75), key(225));
  }

  private static Optional<Bytes> check(LoadHistory history, int requests) {
    List<KeyRange> samples = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      samples.add(KeyRange.single(key(i)));
    }
    return history.look(KeyRange.ALL, new LoadSample.Window(requests, 0, samples), 1.0, LIMITS);
  }

  private static int checksUntilSplit(LoadHistory history, int requests) {
    for (int check = 1; check <= 5 * LoadHistory.HOT_CHECKS; check++) {
      if (check(history, requests).isPresent()) {
        return check;
      }
    }
    return 0;
  }

  @Test
  void aPartIsSplitAgainOnlyIfTheLastSplitRaisedTheThroughput() {
    LoadHistory whole = new LoadHistory();
    assertThat(checksUntilSplit(whole, 400)).isEqualTo(LoadHistory.HOT_CHECKS);
    assertThat(checksUntilSplit(whole.afterSplit(), 200)).isZero();
    assertThat(checksUntilSplit(whole.afterSplit(), 300)).isEqualTo(LoadHistory.HOT_CHECKS);
  }

  @Test
  void regionWhoseSplitWasUndoneIsSplitAgainOnlyWithMoreLoad() {
    LoadHistory whole = new LoadHistory();
    assertThat(checksUntilSplit(whole, 400)).isEqualTo(LoadHistory.HOT_CHECKS);
    LoadHistory part = whole.afterSplit();
    KeyRange half = KeyRange.of(key(10), key(20));
    part.look(half, new LoadSample.Window(200, 0, List.of()), 1.0, LIMITS);
    assertThat(checksUntilSplit(part, 400)).isZero();
    assertThat(checksUntilSplit(part, 600)).isPositive();
  }

  @Test
  void newLoadAfterAnIdlePeriodIsEvaluatedAgain() {
    LoadHistory whole = new LoadHistory();
    assertThat(checksUntilSplit(whole, 400)).isEqualTo(LoadHistory.HOT_CHECKS);
    LoadHistory part = whole.afterSplit();
    assertThat(checksUntilSplit(part, 200)).isZero();
    assertThat(check(part, 10)).isEmpty();
    assertThat(checksUntilSplit(part, 200)).isEqualTo(LoadHistory.HOT_CHECKS);
  }

  @Test
  void loadIsSpreadOnlyToAStoreWithAnIdleProcessor() {
    assertThat(SpareProcessors.exist(List.of())).isFalse();
    assertThat(SpareProcessors.exist(List.of(OptionalDouble.of(0.1), OptionalDouble.of(0.9))))
        .isFalse();
    assertThat(SpareProcessors.exist(List.of(OptionalDouble.of(0.1), OptionalDouble.of(3))))
        .isTrue();
    assertThat(SpareProcessors.exist(List.of(OptionalDouble.of(0.1), OptionalDouble.empty())))
        .as("a store of an older version")
        .isTrue();
  }

  @Test
  @SuppressWarnings("deprecation")
  void historyThatGrowsIsMeasuredEverLessOften() {
    SizeHistory history = new SizeHistory();
    KeySizeHistogram live = data(100, 1, 100);
    int measured = 0;
    for (long stored = 10_000; stored < 100_000_000; stored += 10_000) {
      if (history.isDue(stored, 100, LIMITS)) {
        history.measured(live, stored);
        measured++;
      }
    }
    assertThat(measured).isBetween(10, 20);
  }

  @Test
  @SuppressWarnings("deprecation")
  void newKeysAreMeasuredSoon() {
    SizeHistory history = new SizeHistory();
    assertThat(history.isDue(99_999, 999, LIMITS)).isFalse();
    assertThat(history.isDue(1_000_000, 100, LIMITS)).isTrue();
    history.measured(data(100, 1, 100), 1_000_000);
    assertThat(history.isDue(1_001_000, 110, LIMITS)).isFalse();
    assertThat(history.isDue(1_010_000, 170, LIMITS)).isTrue();
  }

  @Test
  void aSplitByLeasesWaitsForTheEndOfABurstUpToALimit() {
    assertThat(SplitKeys.isDueByLeases(10_000, 10_000, 10_000)).isFalse();
    assertThat(SplitKeys.isDueByLeases(10_001, 9_501, 10_000)).isTrue();
    assertThat(SplitKeys.isDueByLeases(10_001, 9_500, 10_000)).isFalse();
    assertThat(SplitKeys.isDueByLeases(80_000, 70_000, 10_000)).isFalse();
    assertThat(SplitKeys.isDueByLeases(80_001, 70_000, 10_000)).isTrue();
  }

  @Test
  void aKeyWithALongHistoryIsNotScannedAfterEachWrite() {
    RegionCounters scanned = new RegionCounters(1, 10, 1_000, 10_000);

    assertThat(SplitKeys.isWorthAnotherScan(scanned, new RegionCounters(1, 10, 1_900, 19_000)))
        .isFalse();
    assertThat(SplitKeys.isWorthAnotherScan(scanned, new RegionCounters(0, 0, 1_001, 10_001)))
        .isFalse();
    assertThat(SplitKeys.isWorthAnotherScan(scanned, new RegionCounters(2, 20, 1_001, 10_010)))
        .isTrue();
    assertThat(SplitKeys.isWorthAnotherScan(scanned, new RegionCounters(1, 10, 2_000, 20_000)))
        .isTrue();
  }
}
