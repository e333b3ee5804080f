package io.quorate.placement.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Protocol;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementStateMachineTest {
  private final PlacementStateMachine machine = new PlacementStateMachine();

  private void load(long level) throws IOException {
    ClusterImage image = ClusterImage.EMPTY.with(new InitCluster(1, level)).image();
    machine.load(new ByteArrayInputStream(PlacementCodec.encodeImage(image)));
  }

  @Test
  void aLevelIsRecordedBeforeItTakesEffect() throws IOException {
    List<Long> inEffect = new ArrayList<>();
    machine.recordLevelsBy(level -> inEffect.add(machine.image().featureLevel()));
    load(Protocol.FEATURE_LEVEL_MAX);
    assertThat(inEffect).containsExactly(ClusterImage.EMPTY.featureLevel());
  }

  @Test
  void aMemberStopsAtALevelThatItDoesNotSupport() {
    long later = Protocol.FEATURE_LEVEL_MAX + 1;
    assertThatThrownBy(() -> load(later))
        .hasMessageContaining("the cluster has feature level " + later);
    assertThat(machine.image()).isSameAs(ClusterImage.EMPTY);
  }
}
