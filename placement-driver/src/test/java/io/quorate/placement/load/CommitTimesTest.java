package io.quorate.placement.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitTimesTest {
  private static StoreStatus store(long id, long proposals, long millis) {
    return StoreStatus.newBuilder()
        .setStore(StoreDescriptor.newBuilder().setStoreId(id))
        .setStats(StoreStats.newBuilder().setProposals(proposals).setProposalMicros(millis * 1_000))
        .build();
  }

  @Test
  void meanIsOfTheTimeSinceTheLastCall() {
    CommitTimes times = new CommitTimes();
    assertThat(times.next(List.of(store(1, 1_000, 90_000)))).isZero();
    assertThat(times.next(List.of(store(1, 1_010, 90_040), store(2, 500, 70_000))))
        .isEqualTo(4);
    assertThat(times.next(List.of(store(1, 1_010, 90_040), store(2, 510, 70_020))))
        .isEqualTo(2);
  }

  @Test
  void restartedStoreStartsAgain() {
    CommitTimes times = new CommitTimes();
    assertThat(times.next(List.of(store(1, 1_000, 90_000)))).isZero();
    assertThat(times.next(List.of(store(1, 5, 10)))).isZero();
    assertThat(times.next(List.of(store(1, 15, 40)))).isEqualTo(3);
  }
}
