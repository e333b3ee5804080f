package io.quorate.placement.cluster;

import io.quorate.model.Protocol;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.history.GcBarrier;
import io.quorate.proto.ClosedCopies;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import java.util.Map;

/** Keeps the unfinished restores and migrations through the recoveries of a cluster. Pure. */
final class UnfinishedCopies {
  /** No process has this run. The one that was copying has lost the users that it had added. */
  private static final long RUN_AFTER_REBUILD = InboundCopies.ANY_RUN + 1;

  private UnfinishedCopies() {}

  /** Returns what the stores keep for a rebuild. */
  static ClosedCopies of(ClusterImage image) {
    NamespaceTable table = image.namespaces().table();
    ClosedCopies.Builder copies = ClosedCopies.newBuilder()
        .setTermBase(image.marks().termBase())
        .setNamespacesVersion(table.version());
    for (NamespaceInfo info : table.all()) {
      copies.setDigest(copies.getDigest() + info.getCopy().getRun());
      if (InboundCopies.isClosed(info.getCopy())) {
        copies.putClosed(info.getId(), info.getCopy());
      }
    }
    return copies.build();
  }

  /** Closes namespaces of a rebuilt cluster again. */
  static ClusterImage close(ClusterImage image, Map<Integer, InboundCopy> closed) {
    Namespaces all = image.namespaces();
    for (NamespaceInfo info : all.table().all()) {
      InboundCopy copy = closed.get(info.getId());
      if (copy != null) {
        all = all.with(
            info.toBuilder().setCopy(copy.toBuilder().setRun(RUN_AFTER_REBUILD)).build());
      }
    }
    return protect(image.withNamespaces(all));
  }

  /** Gives each closed namespace the GC barrier that a recovery has deleted. */
  static ClusterImage protect(ClusterImage image) {
    if (image.featureLevel() < ReplayLevels.LASTING_COPIES) {
      return image;
    }
    ClusterImage next = image;
    for (NamespaceInfo info : image.namespaces().table().all()) {
      if (InboundCopies.isClosed(info.getCopy())) {
        PlacementRecord hold = new SetGcBarrier(barrierOf(info.getCopy()));
        next = next.with(
                info.getId() == NamespaceKeys.DEFAULT ? hold : new InNamespace(info.getId(), hold))
            .image();
      }
    }
    return next;
  }

  /** The command that continues the copy finds the barrier by its name and owner. */
  private static GcBarrier barrierOf(InboundCopy copy) {
    return new GcBarrier(
        (copy.getMigration() ? Protocol.MIGRATION_BARRIER : Protocol.RESTORE_BARRIER) + "@1",
        InboundCopies.barrierOwner(copy.getMigration()),
        1,
        GcBarrier.MAX_TTL_MILLIS,
        0,
        0);
  }
}
