package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class UpgradeRuleTest {
  private static final StoreId ONE = new StoreId(1);
  private static final StoreId TWO = new StoreId(2);
  private static final Map<Long, Long> NEW_MEMBERS = Map.of(1L, 16L, 2L, 16L);

  private static UpgradeRule rule(
      Map<Long, Long> members, Map<StoreId, Long> running, StoreId... waiting) {
    ClusterImage image = ClusterImage.EMPTY.with(new InitCluster(1, 14)).image();
    for (int i = 1; i <= 2; i++) {
      image = image
          .with(new RegisterStore(new StoreDescriptor(
              StoreId.NONE, i, "h" + i + ":1", "h" + i + ":2", Map.of(), StoreDescriptor.State.UP)))
          .image();
    }
    return new UpgradeRule(image, Set.of(1L, 2L), members, running, Set.of(waiting));
  }

  @Test
  void theLevelRisesAtOnceWhenNoProcessIsUnknown() {
    assertThat(rule(NEW_MEMBERS, Map.of(), ONE, TWO).mayRaise(0)).isTrue();
    assertThat(rule(NEW_MEMBERS, Map.of(ONE, 15L), TWO).mayRaise(0)).isTrue();
  }

  @Test
  void aSilentProcessDelaysItOnly() {
    for (UpgradeRule rule :
        List.of(rule(NEW_MEMBERS, Map.of(), ONE), rule(Map.of(1L, 16L), Map.of(), ONE, TWO))) {
      assertThat(rule.mayRaise(UpgradeRule.SILENCE_NANOS - 1)).isFalse();
      assertThat(rule.mayRaise(UpgradeRule.SILENCE_NANOS)).isTrue();
    }
  }

  @Test
  void anOldProcessStopsTheLeader() {
    Map.of(
            "store 2", rule(NEW_MEMBERS, Map.of(TWO, 14L), ONE),
            "PD 2", rule(Map.of(1L, 16L, 2L, 14L), Map.of(), ONE, TWO))
        .forEach((process, rule) -> {
          assertThat(rule.refusal().orElseThrow())
              .startsWith(process + " runs release 0.8 or older");
          assertThat(rule.mayRaise(Long.MAX_VALUE)).isFalse();
        });
  }
}
