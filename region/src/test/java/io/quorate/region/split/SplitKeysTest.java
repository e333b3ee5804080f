package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class SplitKeysTest {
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
