package io.quorate.datamove.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.datamove.transfer.KeyTotal.Estimate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeyTotalTest {
  private static final long COUNTED = 7;
  private static final KeyRange COPIED = range("b", "f");

  private static KeyRange range(String start, String end) {
    return KeyRange.of(Bytes.utf8(start), Bytes.utf8(end));
  }

  private static OptionalLong total(long keysPerRegion, KeyRange... regions) {
    Estimate estimate = Estimate.NONE;
    for (KeyRange region : regions) {
      estimate = estimate.with(region, keysPerRegion, COPIED);
    }
    return estimate.orCount(() -> CompletableFuture.completedFuture(COUNTED)).join();
  }

  @Test
  void fewKeysAreCounted() {
    assertThat(total(500_000, range("a", "c"), range("c", "f"))).hasValue(COUNTED);
  }

  @Test
  void manyKeysAreEstimatedByTheRegionsWithinTheRange() {
    assertThat(total(500_000, range("a", "c"), range("c", "d"), range("d", "f")))
        .hasValue(1_000_000);
  }

  @Test
  void partOfALargeRegionIsUnknown() {
    assertThat(total(5_000_000, KeyRange.ALL)).isEmpty();
  }

  @Test
  void sumIsUnknownIfOneRangeIs() {
    assertThat(KeyTotal.sum(OptionalLong.of(3), OptionalLong.of(0))).hasValue(3);
    assertThat(KeyTotal.sum(OptionalLong.of(3), OptionalLong.empty())).isEmpty();
    assertThat(KeyTotal.sum(OptionalLong.empty(), OptionalLong.of(3))).isEmpty();
  }
}
