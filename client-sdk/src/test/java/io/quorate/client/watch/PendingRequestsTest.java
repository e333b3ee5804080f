package io.quorate.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.WatchCreate;
import io.quorate.proto.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
  @Test
  void aBurstIsDividedAndNoCancellationPassesItsCreation() {
    PendingRequests pending = new PendingRequests();
    LongStream.rangeClosed(1, 50_000)
        .forEach(id -> pending.create(WatchCreate.newBuilder().setWatchId(id).build()));
    List<WatchRequest> sent = new ArrayList<>(List.of(pending.take().build()));
    assertThat(sent.get(0).getCreatesCount()).isEqualTo(PendingRequests.UNCONFIRMED_MAX);
    assertThat(pending.isEmpty()).as("the others wait for responses").isTrue();
    pending.cancel(1);
    pending.cancel(50_000);
    while (!pending.isEmpty()) {
      WatchRequest next = pending.take().build();
      next.getCreatesList().forEach(create -> pending.onResponse(create.getWatchId()));
      sent.add(next);
    }

    assertThat(sent).allMatch(one -> one.getSerializedSize() < 2 * PendingRequests.CREATES_BYTES);
    assertThat(sent).flatMap(WatchRequest::getCancelsList).containsExactly(1L);
    assertThat(sent)
        .flatMap(WatchRequest::getCreatesList)
        .map(WatchCreate::getWatchId)
        .isEqualTo(LongStream.range(1, 50_000).boxed().toList());
  }
}
