package io.quorate.datamove.mirror;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.changes.Checkpoint;
import io.quorate.datamove.etcd.EtcdClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Ends a mirror for good in its target, and lets the keys expire that had a lease in the source. It
 * needs neither the source nor the mirror's process. Safe to repeat. Blocks.
 *
 * @param revision of the source, up to which the target has all changes; empty if the first copy is
 *     incomplete
 * @hidden
 */
@Internal
public record Promotion(OptionalLong revision) {
  /** Returns empty if no mirror with this name has written to the target. */
  public static Optional<Promotion> run(QuorateClient target, String name) {
    return run(new QuorateRequests(target), new OwnKeys(name));
  }

  /** Same, for an etcd cluster. */
  public static Optional<Promotion> run(EtcdClient target, String name) {
    EtcdRequests requests = new EtcdRequests(target);
    try {
      return run(requests, new OwnKeys(name));
    } finally {
      requests.close();
    }
  }

  private static Optional<Promotion> run(TargetCluster cluster, OwnKeys keys) {
    if (cluster.read(keys.checkpoint()).isEmpty() && cluster.read(keys.source()).isEmpty()) {
      return Optional.empty();
    }
    String last = end(cluster, keys);
    new StandbyLeases(cluster, keys)
        .release(
            KeyRange.prefix(cluster.read(keys.into()).map(KeyValue::value).orElse(Bytes.EMPTY)));
    return Optional.of(new Promotion(Stream.of(last)
        .filter(text -> !text.isEmpty())
        .map(Checkpoint::parse)
        .filter(Checkpoint::isCopied)
        .mapToLong(Checkpoint::revision)
        .findFirst()));
  }

  /**
   * Marks the checkpoint and deletes the lock in one transaction, and returns the last checkpoint.
   * A mirror reads the mark after it has got the lock, and writes only while it has that.
   */
  private static String end(TargetCluster cluster, OwnKeys keys) {
    String last = cluster.read(keys.checkpoint()).map(kv -> kv.value().toUtf8()).orElse("");
    if (last.startsWith(OwnKeys.PROMOTED)) {
      return last.substring(OwnKeys.PROMOTED.length());
    }
    cluster.putAndUnlock(keys.checkpoint(), Bytes.utf8(OwnKeys.PROMOTED + last), keys.lock());
    return last;
  }
}
