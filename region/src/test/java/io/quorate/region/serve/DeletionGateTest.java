package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.DeletionQuota;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeletionGateTest {
  private static final long MB = 1 << 20;
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(1),
      KeyRange.ALL,
      RegionEpoch.FIRST,
      List.of(Peer.voter(1, 1), Peer.voter(2, 2)));

  private final DeletionGate gate = new DeletionGate();

  @Test
  void theFullestStoreWithAReplicaDecides() {
    gate.setSelf(() -> DeletionQuota.of(150 * MB, 100 * MB));
    gate.setStores(Map.of(2L, 10 * MB, 3L, MB));
    assertThat(gate.quota(REGION)).isEqualTo(10 * MB);
    gate.setStores(Map.of());
    assertThat(gate.quota(REGION)).isEqualTo(100 * MB);
  }

  @Test
  void withoutQuotaSmallDeletionsPassForALimitedTotal() {
    gate.setSelf(() -> 0);
    long each = gate.quota(REGION);
    long passed = LongStream.range(0, 60)
        .filter(second -> gate.tryCharge(REGION, each, TimeUnit.SECONDS.toNanos(second)))
        .count();
    assertThat(passed * each).isEqualTo(4 * MB);
    assertThat(gate.tryCharge(REGION, 300, TimeUnit.MINUTES.toNanos(1))).isTrue();
  }

  @Test
  void deletionsShareTheQuotaUntilTheyWereMeasured() {
    gate.setSelf(() -> 10 * MB);
    long second = TimeUnit.SECONDS.toNanos(1);
    assertThat(gate.tryCharge(REGION, 6 * MB, second)).isTrue();
    assertThat(gate.tryCharge(REGION, 6 * MB, 3 * second)).isFalse();
    assertThat(gate.tryCharge(REGION, 4 * MB, 3 * second)).isTrue();
    assertThat(gate.tryCharge(REGION, 6 * MB, 5 * second)).isTrue();
  }
}
