package io.quorate.region.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Mutation;
import io.quorate.region.mvcc.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCountsTest {
  private static final long REVISION = 7;

  private final KeyCounts counts = new KeyCounts(/* blockKeys= */ 4, REVISION, () -> true);

  private void countBlock(String start, String end) {
    KeyRange range = KeyRange.of(Bytes.utf8(start), Bytes.utf8(end));
    assertThat(counts.end((KeyCounts.Measurement) counts.first(range, REVISION), range.end(), 4, 4))
        .isTrue();
  }

  @Test
  void aBlockIsChargedWithItsBordersUntilItIsRemoved() {
    countBlock("a".repeat(10_000), "c".repeat(20_000));
    countBlock("d".repeat(5_000), "e");
    assertThat(counts.heapBytes()).isBetween(35_000L, 36_000L);

    // A change at the measured revision removes its block.
    counts.applied(
        List.of(new Mutation(Bytes.utf8("b"), Version.tombstone(REVISION, 0))), REVISION);
    assertThat(counts.heapBytes()).isBetween(5_000L, 6_000L);

    counts.reset(REVISION);
    assertThat(counts.heapBytes()).isZero();
  }

  @Test
  void aShortStretchIsRememberedOnlyBesideABlock() {
    countBlock("a", "c");
    countBlock("d", "f");
    for (String gap : List.of("cd", "xy")) {
      KeyRange range = KeyRange.of(Bytes.utf8(gap.substring(0, 1)), Bytes.utf8(gap.substring(1)));
      counts.end((KeyCounts.Measurement) counts.first(range, REVISION), range.end(), 1, 1);
    }

    assertThat(counts.first(KeyRange.of(Bytes.utf8("a"), Bytes.utf8("z")), REVISION))
        .isEqualTo(new KeyCounts.Known(Bytes.utf8("f"), 9));
    assertThat(counts.size()).isEqualTo(3);
  }
}
