package io.quorate.placement.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.cluster.ChangeNamespace;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InNamespace;
import io.quorate.placement.cluster.SetGcBarrier;
import io.quorate.placement.history.GcBarrier;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.NamespaceSettings;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BarrierBudgetTest {
  private ClusterImage cluster = ClusterImage.EMPTY;

  /** Returns a barrier that is charged 500 bytes. */
  private static GcBarrier barrier(int number) {
    return new GcBarrier(String.format(Locale.ROOT, "%0100d", number), "", 1_000, 60_000, 0, 0);
  }

  /** Creates the next namespace, and returns how many barriers it gets. */
  private int fill(BarrierBudget budget) {
    int namespace = cluster.namespaces().table().lastId() + 1;
    ChangeNamespaceRequest create = ChangeNamespaceRequest.newBuilder()
        .setNonce(namespace)
        .setName("tenant-" + namespace)
        .setCreate(NamespaceSettings.getDefaultInstance())
        .build();
    cluster = cluster.with(new ChangeNamespace(create, namespace + 1, 0)).image();
    assertThat(cluster.namespaces().table().find(namespace)).isPresent();
    int count = 0;
    while (count < GcBarrier.MAX_BARRIERS
        && budget.refusal(cluster, namespace, barrier(count)).isEmpty()) {
      cluster = cluster
          .with(new InNamespace(namespace, new SetGcBarrier(barrier(count++))))
          .image();
    }
    return count;
  }

  @Test
  void tenantsDivideTheHeapAndEachGetsItsFirstBarriers() {
    BarrierBudget budget = new BarrierBudget(160_000);

    assertThat(Stream.generate(() -> fill(budget)).limit(4)).containsExactly(225, 56, 14, 8);
    assertThat(budget.refusal(cluster, 1, barrier(0))).as("a repeated request").isEmpty();
  }

  @Test
  void aTenantLeavesBarriersOfItsNamespaceToTheOperator() {
    assertThat(fill(new BarrierBudget(1 << 30))).isEqualTo(703);
  }
}
