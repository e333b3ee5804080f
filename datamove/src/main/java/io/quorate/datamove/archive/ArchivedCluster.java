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
import java.util.List;
import java.util.OptionalLong;

/**
 * A namespace of a cluster that is to be archived, with what it descends from. Pure, except for
 * {@link #of}.
 *
 * @param copy the last restore into it
 */
record ArchivedCluster(long cluster, int namespace, ClusterEpoch epoch, InboundCopy copy) {
  /** Asks PD. Blocks. */
  static ArchivedCluster of(QuorateClient client) {
    ListStoresResponse own = client.placement().stores().join();
    return new ArchivedCluster(
        client.placement().clusterId(),
        own.getNamespace().getInfo().getId(),
        own.getEpoch(),
        CopyRun.stateOf(client));
  }

  /** Returns another namespace of the same cluster. */
  ArchivedCluster in(NamespaceInfo other) {
    return new ArchivedCluster(cluster, other.getId(), epoch, other.getCopy());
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

  /**
   * Returns the first revision of its own history; empty unless it descends from the cluster of the
   * newest timeline, by a recovery or by a restore.
   *
   * @param earlier the other timelines. A cluster that was succeeded does not return by itself
   */
  OptionalLong branchesFrom(TimelineRecord newest, List<TimelineRecord> earlier) {
    if (hasWritten(newest)) {
      ClusterEpoch before = ClusterEpoch.newBuilder()
          .setId(newest.epoch())
          .setFirstRevision(newest.epochRevision())
          .build();
      return ClusterEpochs.follows(epoch, before)
          ? OptionalLong.of(epoch.getFirstRevision())
          : OptionalLong.empty();
    }
    return RestoredSource.of(copy).stream()
        .filter(source -> isCopyOf(source, newest) && earlier.stream().noneMatch(this::hasWritten))
        .mapToLong(source -> Math.max(source.revision() + 1, copy.getFirstRevision()))
        .findFirst();
  }

  /** Returns whether a timeline is of this namespace, in any epoch. */
  private boolean hasWritten(TimelineRecord timeline) {
    return timeline.cluster() == 0
        ? timeline.keyspace().equals(Long.toHexString(cluster + namespace))
        : timeline.cluster() == cluster && timeline.namespace() == namespace;
  }

  /** A snapshot file names the cluster without its epoch. */
  private static boolean isCopyOf(RestoredSource source, TimelineRecord timeline) {
    return source.cluster().equals(timeline.keyspace())
        || (timeline.namespace() == NamespaceKeys.DEFAULT
            && source.cluster().equals(Long.toHexString(timeline.cluster()))
            && source.revision() >= timeline.epochRevision());
  }
}
