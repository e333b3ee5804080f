package io.quorate.datamove.archive;

import io.quorate.client.QuorateClient;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.model.ClusterEpochs;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.NamespaceInfo;
import java.util.OptionalLong;

/**
 * A namespace of a cluster that is to be archived. Pure, except for {@link #of}.
 *
 * @param copy the last restore into it
 */
record ArchivedCluster(
    long cluster, int namespace, String name, ClusterEpoch epoch, InboundCopy copy) {
  /** Asks PD. Blocks. */
  static ArchivedCluster of(QuorateClient client) {
    ListStoresResponse own = client.placement().stores().join();
    NamespaceInfo info = own.getNamespace().getInfo();
    return new ArchivedCluster(
        client.placement().clusterId(),
        info.getId(),
        info.getName(),
        own.getEpoch(),
        CopyRun.stateOf(client));
  }

  /** Returns another namespace of the same cluster. */
  ArchivedCluster in(NamespaceInfo other) {
    return new ArchivedCluster(cluster, other.getId(), other.getName(), epoch, other.getCopy());
  }

  /** Returns the id that the manifests of its backups have. */
  String keyspace() {
    return Long.toHexString(cluster + epoch.getId() + namespace);
  }

  TimelineRecord timeline(int number, long predecessorsEnd) {
    return new TimelineRecord(
        number,
        keyspace(),
        cluster,
        namespace,
        epoch.getId(),
        epoch.getFirstRevision(),
        predecessorsEnd);
  }

  /** Returns whether this is the namespace of a timeline, after a recovery that has lost data. */
  boolean isRecoveryOf(TimelineRecord timeline) {
    boolean same = timeline.cluster() == 0
        ? timeline.keyspace().equals(Long.toHexString(cluster + namespace))
        : timeline.cluster() == cluster && timeline.namespace() == namespace;
    return same
        && ClusterEpochs.follows(
            epoch,
            ClusterEpoch.newBuilder()
                .setId(timeline.epoch())
                .setFirstRevision(timeline.epochRevision())
                .build());
  }

  /**
   * Returns the revision of a timeline from which it was restored; empty if it has another source.
   */
  OptionalLong restoredFrom(TimelineRecord timeline) {
    return RestoredSource.of(copy).stream()
        .filter(source -> isCopyOf(source, timeline))
        .mapToLong(RestoredSource::revision)
        .findFirst();
  }

  /** A snapshot file names the cluster without its epoch. */
  private static boolean isCopyOf(RestoredSource source, TimelineRecord timeline) {
    return source.cluster().equals(timeline.keyspace())
        || (timeline.namespace() == NamespaceKeys.DEFAULT
            && source.cluster().equals(Long.toHexString(timeline.cluster()))
            && source.revision() >= timeline.epochRevision());
  }
}
