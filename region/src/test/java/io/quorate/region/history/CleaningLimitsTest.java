package io.quorate.region.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The conditions under which files are compacted. */
class CleaningLimitsTest {
  private final CleaningLimits limits = CleaningLimits.defaults();

  @Test
  void filesAreRewrittenOnceHalfOfTheirDataIsDeleted() {
    long least = limits.compactAfter();

    assertThat(limits.isWorthRewriting(least - 1, 0)).isFalse();
    assertThat(limits.isWorthRewriting(least, 2 * least)).isTrue();
    assertThat(limits.isWorthRewriting(least, 2 * least + 1)).isFalse();
    assertThat(limits.isWorthRewriting(500_000, 1_000_000)).isTrue();
  }
}
