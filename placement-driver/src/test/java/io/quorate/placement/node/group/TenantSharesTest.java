package io.quorate.placement.node.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TenantSharesTest {
  private final TenantShares shares = new TenantShares(128);

  private long fill(int namespace) {
    return Stream.generate(() -> shares.tryAcquire(namespace, 1))
        .takeWhile(granted -> granted)
        .count();
  }

  @Test
  void eachTenantLeavesPlacesForTheNextAndAllStayWithinTheLimit() {
    assertThat(Stream.of(1, 2, 3).map(this::fill)).containsExactly(90L, 22L, 6L);
    assertThat(IntStream.range(4, 100).mapToLong(this::fill).sum()).isEqualTo(1);

    shares.release(1, 90);
    assertThat(fill(2)).isEqualTo(62);
  }
}
