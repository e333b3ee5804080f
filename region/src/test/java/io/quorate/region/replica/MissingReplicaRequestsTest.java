package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RegionId;
import org.junit.jupiter.api.Test;

/** How long leaders must request a replica before an empty one is created. */
class MissingReplicaRequestsTest {
  private static final RegionId CHILD = new RegionId(7);

  private final MissingReplicaRequests requests = new MissingReplicaRequests(2, 100);

  @Test
  void repeatedRequestBecomesDueAndRestartsTheWait() {
    assertThat(requests.isDue(CHILD, 0)).isFalse();
    assertThat(requests.isDue(CHILD, 99)).isFalse();
    assertThat(requests.isDue(CHILD, 100)).isTrue();
    assertThat(requests.isDue(CHILD, 101)).isFalse();
  }

  @Test
  void replicaCreatedByASplitIsNotCreatedAgain() {
    assertThat(requests.isDue(CHILD, 0)).isFalse();
    requests.onReplicaCreated(CHILD);
    // The replica was removed and requested again later, so the measurement starts again.
    assertThat(requests.isDue(CHILD, 500)).isFalse();
  }

  @Test
  void requestsBeyondTheLimitAreDeferred() {
    assertThat(requests.isDue(new RegionId(1), 0)).isFalse();
    assertThat(requests.isDue(new RegionId(2), 0)).isFalse();
    assertThat(requests.isDue(CHILD, 0)).isFalse();
    assertThat(requests.isDue(CHILD, 200)).isFalse();
    assertThat(requests.isDue(new RegionId(1), 200)).isTrue();
    assertThat(requests.isDue(CHILD, 200)).isFalse();
    assertThat(requests.isDue(CHILD, 300)).isTrue();
  }

  @Test
  void abandonedRequestsFreeTheirSlots() {
    assertThat(requests.isDue(new RegionId(1), 0)).isFalse();
    assertThat(requests.isDue(new RegionId(2), 0)).isFalse();
    assertThat(requests.isDue(CHILD, 2_000)).isFalse();
    assertThat(requests.isDue(CHILD, 2_100)).isTrue();
  }

  @Test
  void requestAfterALongSilenceRestartsTheWait() {
    assertThat(requests.isDue(CHILD, 0)).isFalse();
    assertThat(requests.isDue(CHILD, 5_000)).isFalse();
    assertThat(requests.isDue(CHILD, 5_100)).isTrue();
  }
}
