package io.quorate.gateway.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.RangeResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SerializableReadsTest {
  private final ReturnedRevisions returned = new ReturnedRevisions(8);
  private final CompletableFuture<RangeResult> leaders = new CompletableFuture<>();

  private static KeyRange key(String key) {
    return KeyRange.single(Bytes.utf8(key));
  }

  private static RangeResult at(long revision) {
    return new RangeResult(revision, List.of(), false, 0);
  }

  private CompletableFuture<Long> read(SerializableReads reads, String key, long replica) {
    return reads
        .read(key(key), () -> CompletableFuture.completedFuture(at(replica)), () -> leaders)
        .thenApply(RangeResult::revision);
  }

  @Test
  void aReplicaThatIsBehindTheEndpointGivesWayToTheLeaders() {
    SerializableReads reads = new SerializableReads(returned, Duration.ofDays(1));
    returned.changed(key("other"), 10);
    assertThat(read(reads, "old", 10)).isCompletedWithValue(10L);
    CompletableFuture<Long> behind = read(reads, "old", 9);
    leaders.complete(at(12));
    assertThat(behind).isCompletedWithValue(12L);
  }

  @Test
  void withoutLeadersAReplicaServesAllKeysButThoseThatTheEndpointHasSeenChange() {
    SerializableReads reads = new SerializableReads(returned, Duration.ofMillis(1));
    returned.changed(key("new"), 10);
    CompletableFuture<Long> changed = read(reads, "new", 9);
    assertThat(read(reads, "old", 9).join()).isEqualTo(9);
    assertThat(read(reads, "old", 9)).as("no second wait").isCompletedWithValue(9L);
    leaders.complete(at(12));
    assertThat(changed.join()).isEqualTo(12);
  }

  @Seeds(50)
  void noChangeIsMissedWithLongKeysOrAfterItsSlotWasReused(long seed) {
    Random random = new Random(seed);
    List<String> keys = List.of(
        "a", "b", "k".repeat(127), "k".repeat(128), "k".repeat(300) + 1, "k".repeat(300) + 2);
    Map<String, Long> model = new HashMap<>();
    for (long revision = 1; revision <= 40; revision++) {
      String key = keys.get(random.nextInt(keys.size()));
      returned.changed(key(key), revision);
      model.put(key, revision);
      model.forEach((known, last) ->
          assertThat(returned.hasChangeAfter(key(known), last - 1)).isTrue());
      assertThat(returned.hasChangeAfter(key("z"), Math.max(0, revision - 8))).isFalse();
    }
  }
}
