package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.storage.RegionCounters;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SplitLimitsTest {
  @ParameterizedTest
  @CsvSource({"0.33, 96", "1, 96", "2, 192", "4, 768", "5, 1024", "100000, 1024"})
  void regionsGrowWithTheCluster(double regionsPerStore, long mib) {
    SplitLimits grown = SplitLimits.defaults().grownFor(regionsPerStore);
    assertThat(grown.bytes()).isEqualTo(mib << 20);
    assertThat(grown.keys()).isEqualTo(mib * 10_000);
  }

  @Test
  void aJoiningStoreMakesOnlyTheLargestRegionSplit() {
    Map<String, RegionCounters> led = Map.of("a", size(600), "b", size(800), "c", size(790));

    assertThat(SplitLimits.defaults().due(led, 14 / 3.0)).isEmpty();
    assertThat(SplitLimits.defaults().due(led, 14 / 4.0)).containsExactly("b");
  }

  @Test
  void allRegionsAboveTheGreatestSizeSplitAtOnce() {
    Map<String, RegionCounters> led = Map.of("a", size(1100), "b", size(1200), "c", size(900));

    assertThat(SplitLimits.defaults().due(led, 3)).containsExactly("b", "a");
  }

  private static RegionCounters size(long mib) {
    return new RegionCounters(100, mib << 20, 100, mib << 20);
  }

  @Test
  void givenLimitsStay() {
    SplitLimits given = new SplitLimits(1 << 20, 100, 1, 1);
    assertThat(given.grownFor(1000)).isEqualTo(given);
  }

  @Test
  void onlyTheDefaultLimitsRiseWhileEveryStoreHoldsEveryRegion() {
    SplitLimits raised = SplitLimits.defaults().whileFullyReplicated(Long.MAX_VALUE);
    assertThat(raised.bytes()).isEqualTo(10L << 30);
    assertThat(raised.keys()).isEqualTo(10_240_000);
    assertThat(raised.grownFor(5)).isEqualTo(raised);

    SplitLimits given = new SplitLimits(32 << 20, 960_000, 20_000, 30 << 20, 1L << 30);
    assertThat(given.whileFullyReplicated(Long.MAX_VALUE)).isEqualTo(given);
    SplitLimits likeDefaults = new SplitLimits(96 << 20, 960_000, 20_000, 30 << 20, 1L << 30);
    assertThat(likeDefaults.whileFullyReplicated(Long.MAX_VALUE)).isEqualTo(likeDefaults);
  }

  @ParameterizedTest
  @CsvSource({"1000, 900, 10", "50, 45, 5", "50, 12, 3", "50, 1, 1", "4, 4, 1"})
  void aFullyReplicatedRegionStaysSmallEnoughToBeSentAgain(long disk, long free, long gib) {
    long safe = SplitLimits.largestFor(disk << 30, free << 30);
    assertThat(SplitLimits.defaults().whileFullyReplicated(safe).bytes()).isEqualTo(gib << 30);
  }
}
