package io.quorate.client.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RecordDeletionsTest {
  private final List<Integer> sent = new ArrayList<>();
  private final Deque<CompletableFuture<Void>> pauses = new ArrayDeque<>();
  private final RecordDeletions records =
      new RecordDeletions(batch -> sent.add(batch.size()), _ -> {
        pauses.add(new CompletableFuture<>());
        return pauses.getLast();
      });

  private void add(long region, int count) {
    for (int i = 0; i < count; i++) {
      records.add(
          new RegionId(region),
          new TransactionId(Bytes.fromHex("01".repeat(16)), 1, Bytes.utf8("k")));
    }
  }

  @Test
  void recordsThatFollowTheFirstOfTheirRegionShareARequest() {
    add(1, 1 + RecordDeletions.MAX_RECORDS + 3);
    add(2, 1);
    assertThat(sent).containsExactly(1, RecordDeletions.MAX_RECORDS, 1);

    while (!pauses.isEmpty()) {
      pauses.remove().complete(null);
    }
    add(1, 1);
    assertThat(sent).containsExactly(1, RecordDeletions.MAX_RECORDS, 1, 3, 1);
  }
}
