package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.StoreId;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BootstrapZonesTest {
  /** The stores join zone by zone, so their neighbours in turn share a zone. */
  private static List<String> zone(StoreId store) {
    return List.of("zone " + (store.value() - 1) / 2);
  }

  @Test
  void eachFirstRegionHasAReplicaInEveryZone() {
    Bootstrap plan = BootstrapPlan.plan(
        IntStream.range(1, 6).mapToObj(key -> Bytes.utf8("k" + key)).toList(),
        LongStream.rangeClosed(1, 6).mapToObj(StoreId::new).toList(),
        3,
        0,
        BootstrapZonesTest::zone);

    assertThat(plan.regions())
        .allSatisfy(region -> assertThat(region.descriptor().peers())
            .extracting(peer -> zone(peer.store()))
            .doesNotHaveDuplicates());
    assertThat(plan.regions().stream().flatMap(region -> region.descriptor().peers().stream()))
        .filteredOn(peer -> peer.store().value() == 2)
        .hasSize(3);
  }
}
