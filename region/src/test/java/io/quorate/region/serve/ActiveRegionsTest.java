package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RegionId;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ActiveRegionsTest {
  private static final RegionId REGION = new RegionId(3);

  private final ActiveRegions regions = new ActiveRegions();
  private final AtomicBoolean work = new AtomicBoolean(true);
  private Runnable afterCheck = () -> {};
  private final ActiveRegions.Member member = regions.member(REGION, () -> {
    boolean found = work.get();
    afterCheck.run();
    return found;
  });

  @Test
  void anIdleReplicaIsNotVisited() {
    member.update();
    assertThat(regions.current()).containsExactly(REGION);
    work.set(false);
    assertThat(regions.current()).isEmpty();
    AtomicInteger checks = new AtomicInteger();
    afterCheck = checks::incrementAndGet;
    assertThat(regions.current()).isEmpty();
    assertThat(checks).hasValue(0);
  }

  @Test
  void workThatArrivesDuringTheRemovalIsNotLost() {
    member.update();
    work.set(false);
    afterCheck = () -> {
      if (!work.getAndSet(true)) {
        member.update();
      }
    };
    assertThat(regions.current()).containsExactly(REGION);
  }

  @Test
  void aClosedReplicaIsForgottenWithItsWork() {
    member.update();
    member.close();
    assertThat(regions.current()).isEmpty();
  }
}
