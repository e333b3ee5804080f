package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FeatureLevelRuleTest {
  private static final Set<Long> MEMBERS = Set.of(1L, 2L, 3L);

  private static ClusterImage threeStores() {
    ClusterImage image = ClusterImage.EMPTY.with(new InitCluster(7, 1)).image();
    for (int number = 1; number <= 3; number++) {
      image = image
          .with(new RegisterStore(new StoreDescriptor(
              StoreId.NONE,
              100 + number,
              "h" + number + ":1",
              "h" + number + ":2",
              Map.of(),
              State.UP)))
          .image();
    }
    return image
        .with(BootstrapPlan.plan(
            List.of(), image.stores().keySet().stream().sorted().toList(), 3, image.lastId()))
        .image();
  }

  private static Map<StoreId, Long> stores(long... levels) {
    Map<StoreId, Long> reported = new HashMap<>();
    for (int i = 0; i < levels.length; i++) {
      reported.put(new StoreId(i + 1), levels[i]);
    }
    return reported;
  }

  /**
   * A rolling upgrade of all six processes in any order: the level rises with the last one, however
   * often one goes back.
   */
  @Test
  void levelRisesWithTheLastProcessOfAnUpgrade() {
    ClusterImage image = threeStores();
    List<Integer> order = new ArrayList<>(List.of(4, 0, 2, 5, 1, 3));
    long[] levels = {1, 1, 1, 1, 1, 1};
    for (int upgraded : order) {
      assertThat(next(image, levels)).isEmpty();
      levels[upgraded] = 2;
      if (upgraded == 2) {
        levels[0] = 1;
      } else if (upgraded == 5) {
        levels[0] = 2;
      }
    }
    assertThat(next(image, levels)).hasValue(2);
    ClusterImage raised = image.with(new RaiseFeatureLevel(2)).image();
    assertThat(raised.featureLevel()).isEqualTo(2);
    assertThat(next(raised, levels)).isEmpty();
    assertThat(raised.with(new RaiseFeatureLevel(2)).proposalResult())
        .isInstanceOf(ProposalResult.Refused.class);
  }

  private static OptionalLong next(ClusterImage image, long[] levels) {
    return FeatureLevelRule.next(
        image,
        MEMBERS,
        Map.of(1L, levels[0], 2L, levels[1], 3L, levels[2]),
        stores(levels[3], levels[4], levels[5]));
  }

  @Test
  void silentProcessesHoldTheLevelAndRetiredStoresDoNot() {
    ClusterImage image = threeStores();
    Map<Long, Long> members = Map.of(1L, 2L, 2L, 2L, 3L, 2L);
    assertThat(FeatureLevelRule.next(image, MEMBERS, members, stores(2, 2))).isEmpty();
    assertThat(FeatureLevelRule.next(image, MEMBERS, Map.of(1L, 2L), stores(2, 2, 2)))
        .isEmpty();
    StoreDescriptor third = Objects.requireNonNull(image.stores().get(new StoreId(3)));
    ClusterImage without = image.withStore(new StoreDescriptor(
        third.id(),
        third.incarnation(),
        third.clientAddress(),
        third.peerAddress(),
        Map.of(),
        State.RETIRED));
    assertThat(FeatureLevelRule.next(without, MEMBERS, members, stores(2, 2))).hasValue(2);
  }

  @Test
  void clusterWithoutRegionsKeepsItsLevel() {
    ClusterImage image = ClusterImage.EMPTY.with(new InitCluster(7, 1)).image();
    assertThat(FeatureLevelRule.next(image, Set.of(1L), Map.of(1L, 2L), Map.of()))
        .isEmpty();
  }
}
