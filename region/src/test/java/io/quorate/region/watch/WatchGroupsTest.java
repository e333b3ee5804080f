package io.quorate.region.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.WatchResponse;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchGroupsTest {
  private static final long GROUP = 7;

  private final WatchGroups groups = new WatchGroups(() -> {});

  @BeforeEach
  void createThreeWatches() {
    for (long watch = 1; watch <= 3; watch++) {
      groups.add(watch, GROUP);
      assertThat(sent(of(watch).setCreated(true).build()))
          .singleElement()
          .matches(WatchResponse::getGrouped);
    }
  }

  @Test
  void theLowestResolvedRevisionIsSentOnceAndOnlyLaggingWatchesAreRequestedAgain() {
    assertThat(groups.request(progress(10))).containsExactlyInAnyOrder(1L, 2L, 3L);
    assertThat(sent(resolved(1, 12))).isEmpty();
    assertThat(sent(resolved(2, 8))).isEmpty();
    assertThat(sent(resolved(3, 11))).containsExactly(response(8));
    assertThat(groups.request(progress(10))).containsExactly(2L);
    assertThat(sent(resolved(2, 15))).containsExactly(response(11));
    assertThat(groups.request(progress(10))).isEmpty();
    assertThat(groups.poll()).isEqualTo(response(11));
  }

  @Test
  void eventsAndEndsPassBeforeTheGroupsResponse() {
    assertThat(groups.request(progress(10))).hasSize(3);
    WatchResponse event =
        of(1).addEvents(ByteString.copyFromUtf8("e")).setResolved(10).build();
    assertThat(sent(event)).containsExactly(event);
    assertThat(sent(resolved(2, 11))).isEmpty();
    WatchResponse end = of(3).setCancelled(true).build();
    assertThat(sent(end)).containsExactly(end, response(10));
  }

  @Test
  void aWatchThatIsCreatedDuringARequestIsNotClaimedResolved() {
    assertThat(groups.request(progress(10))).hasSize(3);
    groups.add(4, GROUP);
    assertThat(sent(of(4).setCreated(true).build())).hasSize(1);
    assertThat(sent(resolved(1, 10))).isEmpty();
    assertThat(sent(resolved(2, 10))).isEmpty();
    assertThat(sent(resolved(3, 10))).containsExactly(response(0));
  }

  /** Returns what a connection sends for a response of a watch. */
  private List<WatchResponse> sent(WatchResponse response) {
    return Stream.of(groups.filter(response), groups.poll())
        .filter(Objects::nonNull)
        .toList();
  }

  private static WatchResponse.Builder of(long watch) {
    return WatchResponse.newBuilder().setWatchId(watch);
  }

  private static WatchResponse resolved(long watch, long revision) {
    return of(watch).setResolved(revision).build();
  }

  private static GroupProgress progress(long revision) {
    return GroupProgress.newBuilder().setGroup(GROUP).setRevision(revision).build();
  }

  private static WatchResponse response(long revision) {
    return WatchResponse.newBuilder().setGroupProgress(progress(revision)).build();
  }
}
