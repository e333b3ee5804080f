package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QuorateYcsbTest {
  /** Users have this name in their workload files. */
  @Test
  void thePropertyOfTheAddressesKeepsItsReleasedName() {
    assertThat(QuorateYcsb.PLACEMENT).isEqualTo("quorate.pd");
  }
}
