package io.quorate.region.split;

import static org.assertj.core.api.Assertions.assertThat;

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
  void givenLimitsStay() {
    SplitLimits given = new SplitLimits(1 << 20, 100, 1, 1);
    assertThat(given.grownFor(1000)).isEqualTo(given);
  }
}
