package io.quorate.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.etcd.WatchResponse;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WatchHandoverTest {
  private static final long LAST = 40;

  private final WatchHandover handover = new WatchHandover();

  private static byte[] response(long watch, long revision) {
    WatchResponse.Builder response = WatchResponse.newBuilder().setWatchId(watch);
    response.getHeaderBuilder().setRevision(revision);
    return response.build().toByteArray();
  }

  private WatchHandover.Step round(long revision) {
    assertThat(handover.receive(response(-1, revision)))
        .as("etcd's notification is not passed on")
        .isFalse();
    return handover.tick();
  }

  @Test
  void anEventAfterANotificationStartsTheQuietRoundsAgain() {
    handover.start(LAST, 30);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(handover.receive(response(3, LAST))).isTrue();
      for (int quiet = 0; quiet < 3; quiet++) {
        assertThat(round(LAST)).isEqualTo(WatchHandover.Step.REQUEST_PROGRESS);
      }
    }
    assertThat(round(LAST)).isEqualTo(WatchHandover.Step.NOTIFY);
    assertThat(handover.notification()).isEqualTo(response(-1, LAST + 1));
  }

  @Test
  void aMemberThatLagsConfirmsNothing() {
    handover.start(LAST, 30);
    assertThat(Stream.generate(() -> round(LAST - 1)).limit(100))
        .contains(WatchHandover.Step.END)
        .doesNotContain(WatchHandover.Step.NOTIFY);
  }

  @Test
  void onlyAWatcherBeforeTheNewHistoryNeedsANotification() {
    WatchResponse.Builder event = WatchResponse.newBuilder().setWatchId(3);
    event.addEventsBuilder().getKvBuilder().setModRevision(35);
    handover.receive(event.build().toByteArray());
    assertThat(handover.receive(response(-1, 36)))
        .as("the client's own progress request")
        .isTrue();
    assertThat(handover.start(LAST, 35)).isFalse();
    assertThat(handover.start(LAST, 36)).isTrue();
  }
}
