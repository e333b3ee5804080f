package io.quorate.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.StoreStats;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ClientLagTest {
  private static final long SECOND = 1_000_000_000;

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private long now = 100 * SECOND;
  private final ClientLag lag = new ClientLag(List.of(loop::add), () -> now);

  @Test
  void aLoopThatKeepsUpDelaysNoLease() {
    lag.probe();
    now += SECOND / 10;
    loop.remove().run();
    assertThat(lag.keepAliveDelay()).isZero();
  }

  @Test
  void aStuckLoopIsReportedAndDelaysLeasesUntilItHasRecovered() {
    lag.probe();
    now += SECOND;
    lag.probe();
    now += SECOND;
    lag.probe();
    StoreStats.Builder stats = StoreStats.newBuilder();
    lag.addTo(stats);
    assertThat(stats.getClientLagMs()).isEqualTo(2_000);
    assertThat(lag.keepAliveDelay()).isGreaterThan(2 * SECOND);

    loop.remove().run();
    now += 3 * SECOND;
    assertThat(lag.keepAliveDelay()).isZero();
  }

  @Test
  void theLagOfAnotherStoreCountsUntilPdStopsReportingIt() {
    lag.onHeartbeat(HeartbeatResponse.newBuilder().setClientLagMs(1_000).build());
    assertThat(lag.keepAliveDelay()).isGreaterThan(SECOND);
    now += 3 * SECOND;
    assertThat(lag.keepAliveDelay()).isZero();
  }
}
