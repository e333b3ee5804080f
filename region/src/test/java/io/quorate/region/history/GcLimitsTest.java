package io.quorate.region.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The conditions under which files are compacted. */
class GcLimitsTest {
  private final CleaningLimits limits = CleaningLimits.defaults();

  @Test
  void filesAreRewrittenOnceHalfOfTheirDataIsDeleted() {
    long least = limits.compactAfter();

    assertThat(limits.isWorthRewriting(least - 1, 0, 0)).isFalse();
    assertThat(limits.isWorthRewriting(least, least, 0)).isTrue();
    assertThat(limits.isWorthRewriting(least, least + 1, 0)).isFalse();
    assertThat(limits.isWorthRewriting(500_000, 500_000, 0)).isTrue();
  }

  @Test
  void fewLargeValuesAreWorthACompaction() {
    assertThat(CleaningLimits.defaults().isWorthRewriting(100, 50, 150L << 20)).isTrue();
    assertThat(CleaningLimits.defaults().isWorthRewriting(0, 0, 150L << 20)).isFalse();
  }

  @Test
  void garbageCollectionIsFasterThanTheWrites() {
    assertThat(CleaningLimits.defaults().recordsPerTick(1_000_000)).isGreaterThan(2_000_000);
  }
}
