package io.quorate.placement.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.cluster.BeginEpoch;
import io.quorate.placement.cluster.ChangeCopy;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.RaiseFeatureLevel;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.CopyChange;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceReport;
import io.quorate.proto.StoreStats;
import java.util.List;
import org.junit.jupiter.api.Test;

class RebuildCountersTest {
  private static final RestoreCluster RECORD =
      new RestoreCluster(1, 1, 3, 9, new ClusterImage.Marks(7, 6, 7, 7), List.of());

  private final ClusterImage first =
      ClusterImage.EMPTY.with(new InitCluster(1, 14)).image();
  private final ClusterImage restored =
      first.with(new BeginEpoch(7, 1_000, 0, 0)).image();

  private static StoreStats.Builder holding(int last) {
    return StoreStats.newBuilder().setNamespaces(NamespaceReport.newBuilder().setLastId(last));
  }

  /** The result has passed through the log and through a snapshot. */
  private static ClusterImage rebuilt(List<KeyRange> leaderless, StoreStats.Builder... stores) {
    RestoreCluster record = new RebuildCounters(
            List.of(stores).stream().map(StoreStats.Builder::build).toList(), leaderless)
        .addTo(RECORD, !leaderless.isEmpty(), 0);
    return PlacementCodec.decodeImage(PlacementCodec.encodeImage(ClusterImage.EMPTY
        .with(PlacementCodec.decode(Bytes.wrap(PlacementCodec.encode(record))))
        .image()));
  }

  @Test
  void theNewestEpochAndItsSkippedIdsSurvive() {
    ClusterImage image = rebuilt(
        List.of(),
        holding(0).setCounters(restored.counters()),
        holding(0).setCounters(first.counters()));

    assertThat(image.epoch().identity()).isEqualTo(restored.epoch().identity());
    assertThat(image.nextNamespace()).isEqualTo(restored.nextNamespace());
    assertThat(image.lastStoreId()).isGreaterThan(restored.lastStoreId());
    assertThat(image.namespaces().table().lastId()).isZero();
  }

  @Test
  void onlyTheSkippedNamespacesAreOmitted() {
    int next = restored.nextNamespace();

    ClusterImage image = rebuilt(
        List.of(NamespaceKeys.range(3), NamespaceKeys.range(next)),
        holding(next + 2).setCounters(restored.counters()));

    assertThat(image.namespaces().table().all())
        .extracting(NamespaceInfo::getId)
        .containsExactly(0, 1, 2, 3, next, next + 1, next + 2);
  }

  @Test
  void aLostLastRegionMayHideNamespaces() {
    StoreStats.Builder store = holding(2).setCounters(first.counters());

    assertThat(rebuilt(List.of(), store).nextNamespace()).isEqualTo(3);
    assertThat(rebuilt(List.of(NamespaceKeys.range(2)), store).nextNamespace())
        .isGreaterThan(1_000_000);
  }

  private static ClusterImage entering(ClusterImage image, InboundCopy.Phase phase) {
    CopyChange.Builder change =
        CopyChange.newBuilder().setExpected(image.namespaces().table().copy(0));
    change.getNextBuilder().setRun(77).setSource("backup").setPhase(phase);
    return image
        .with(new ChangeCopy(0, change.build(), AdministerRequest.getDefaultInstance()))
        .image();
  }

  @Test
  void theNewestStoreDecidesWhetherARestoreIsUnfinished() {
    ClusterImage before =
        first.with(new RaiseFeatureLevel(Protocol.FEATURE_LEVEL_MIN)).image();
    ClusterImage closed = entering(before, InboundCopy.Phase.COPYING);
    ClusterImage opened = entering(closed, InboundCopy.Phase.OPEN);

    ClusterImage image = rebuilt(
        List.of(),
        holding(0).setCounters(before.counters()),
        holding(0).setCounters(closed.counters()));
    for (ClusterImage each :
        List.of(image, image.with(new BeginEpoch(7, 0, 0, 1)).image())) {
      InboundCopy copy = each.namespaces().table().copy(0);
      assertThat(copy.getPhase()).isEqualTo(InboundCopy.Phase.COPYING);
      assertThat(copy.getSource()).isEqualTo("backup");
      assertThat(copy.getRun()).isNotEqualTo(77);
      assertThat(each.gcSafePoint()).isOne();
    }

    assertThat(rebuilt(
                List.of(),
                holding(0).setCounters(opened.counters()),
                holding(0).setCounters(closed.counters()))
            .namespaces()
            .table()
            .copy(0))
        .isEqualTo(InboundCopy.getDefaultInstance());
  }

  @Test
  void storesOfAnEarlierLevelGetTheEarlierRecord() {
    assertThat(new RebuildCounters(List.of(holding(2).build()), List.of()).addTo(RECORD, true, 0))
        .isEqualTo(RECORD.withNamespaces(2));
  }
}
