package io.quorate.region.storage.dedupe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.command.DedupeResult;
import io.quorate.region.command.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DedupeRingTest {
  private record Write(long client, long sequence, DedupeResult result) {}

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 64, DedupeCache.LIMIT})
  void behavesLikeABoundedQueue(int capacity) {
    Random random = new Random(capacity);
    DedupeRing ring = new DedupeRing(capacity);
    Deque<Write> newestFirst = new ArrayDeque<>();
    for (long revision = 1; revision <= 5_000; revision++) {
      if (random.nextInt(300 + 5 * capacity) == 0) {
        ring.clear();
        newestFirst.clear();
      }
      long client = random.nextInt(3);
      long sequence = random.nextInt(capacity + 1);
      assertThat(ring.find(client, sequence))
          .isEqualTo(newestFirst.stream()
              .filter(write -> write.client() == client && write.sequence() == sequence)
              .map(Write::result)
              .findFirst());

      DedupeResult result = randomResult(random, revision);
      newestFirst.addFirst(new Write(client, sequence, result));
      assertThat(ring.add(client, sequence, result))
          .isEqualTo(
              newestFirst.size() > capacity
                  ? OptionalLong.of(newestFirst.removeLast().result().revision())
                  : OptionalLong.empty());
    }
  }

  private static DedupeResult randomResult(Random random, long revision) {
    return random.nextInt(3) == 0
        ? new DedupeResult(revision, false, Optional.of(Refusal.FUTURE_REVISION))
        : new DedupeResult(revision, random.nextBoolean(), Optional.empty());
  }
}
