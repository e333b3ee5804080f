package io.quorate.placement.cluster;

import io.quorate.model.Bytes;
import io.quorate.proto.AdministerRequest;
import io.quorate.proto.CopyChange;
import io.quorate.proto.InboundCopy;
import io.quorate.testing.GoldenSample;
import java.util.List;
import java.util.Map;

/** The record and the snapshot of a namespace that a restore or migration has closed. */
final class CopySamples {
  private CopySamples() {}

  static List<GoldenSample> all() {
    CopyChange.Builder change = CopyChange.newBuilder();
    change
        .getNextBuilder()
        .setPhase(InboundCopy.Phase.COPIED)
        .setRun(2)
        .setMigration(true)
        .setSource("etcd");
    ClusterImage closed = ClusterImage.EMPTY
        .with(new ChangeCopy(0, change.build(), AdministerRequest.getDefaultInstance()))
        .image();
    change.getExpectedBuilder().setRun(3);
    AdministerRequest.Builder enable = AdministerRequest.newBuilder().setNonce(4);
    enable.getEnableBuilder();
    PlacementRecord record = new ChangeCopy(1, change.build(), enable.build());
    PlacementRecord rebuild = new RestoreCluster(
        1,
        15,
        3,
        4,
        new ClusterImage.Marks(7, 6, 5, 8),
        List.of(),
        List.of(1),
        Epoch.FIRST,
        Map.of(
            0,
            change.getNext(),
            1,
            change.getNext().toBuilder().setFirstRevision(9).build()));
    return List.of(
        GoldenSample.of(
            "restore-cluster-with-copies",
            rebuild,
            PlacementCodec::encode,
            bytes -> PlacementCodec.decode(Bytes.wrap(bytes))),
        GoldenSample.of(
            "change-copy",
            record,
            PlacementCodec::encode,
            bytes -> PlacementCodec.decode(Bytes.wrap(bytes))),
        GoldenSample.of(
            "snapshot-with-copy",
            closed,
            PlacementCodec::encodeImage,
            PlacementCodec::decodeImage));
  }
}
