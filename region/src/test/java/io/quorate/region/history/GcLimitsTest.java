package io.quorate.region.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The conditions under which files are compacted. */
class GcLimitsTest {
  private final GcLimits limits = GcLimits.defaults();

  @Test
  void filesAreRewrittenOnceHalfOfTheirDataIsDeleted() {
    long least = limits.compactAfter();

    assertThat(limits.isWorthRewriting(least - 1, 1 << 20, 0, 0)).isFalse();
    assertThat(limits.isWorthRewriting(least, 1 << 20, least, 2 << 20)).isTrue();
    assertThat(limits.isWorthRewriting(least, 1 << 20, least + 1, 2 << 20)).isFalse();
    assertThat(limits.isWorthRewriting(500_000, 1 << 30, 500_000, 1 << 30)).isTrue();
  }

  @Test
  void fewLargeValuesAreWorthACompaction() {
    assertThat(limits.isWorthRewriting(100, 100L << 20, 50, 50L << 20)).isTrue();
    assertThat(limits.isWorthRewriting(100, 100L << 20, 101, 101L << 20)).isFalse();
    assertThat(limits.isWorthRewriting(0, 0, 0, 0)).isFalse();
  }

  @Test
  void tombstonesDoNotHideTheValuesThatTheyHaveDeleted() {
    assertThat(limits.isWorthRewriting(100, 100L << 20, 150, 50L << 20)).isTrue();
  }

  @Test
  void garbageCollectionIsFasterThanTheWrites() {
    assertThat(GcLimits.defaults().recordsPerTick(1_000_000)).isGreaterThan(2_000_000);
  }
}
