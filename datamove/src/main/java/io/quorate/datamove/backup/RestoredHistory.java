package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.Located;
import io.quorate.datamove.transfer.Compaction;
import io.quorate.datamove.transfer.TargetHistory;
import io.quorate.model.Bytes;
import io.quorate.model.TxnValidation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAccumulator;

/** Checks the history of the target before a restore, and ends it afterwards. Stateless. Blocks. */
final class RestoredHistory {
  private RestoredHistory() {}

  /**
   * Throws unless the regions will accept all versions of a source. Reads the source only if the
   * target has a history.
   *
   * @param barrier revision of the restore's GC barrier
   * @param open whether clients may have deleted keys
   */
  static void requireAccepted(
      TargetHistory history, long barrier, BackupSource source, boolean open) {
    history.awaitBarrier(barrier);
    boolean collected = barrier > TargetHistory.FIRST_REVISION || !history.isKept(barrier);
    Map<Bytes, Long> deleted = open ? history.deletions() : Map.of();
    if (!collected && deleted.isEmpty()) {
      return;
    }
    LongAccumulator oldest = new LongAccumulator(Math::min, Long.MAX_VALUE);
    for (Manifest.BackupFile file : source.manifest().files()) {
      source.read(
          file,
          kvs -> kvs.forEach(kv -> {
            oldest.accumulate(kv.modRevision());
            if (deleted.getOrDefault(kv.key(), 0L) >= kv.modRevision()) {
              throw new BackupException("the cluster has deleted key " + kv.key()
                  + " after its revision in the source: restore into a new cluster or namespace");
            }
          }));
    }
    // A region stays readable at the revision just below its GC safe point until its next write.
    if (collected
        && (oldest.get() <= barrier || !history.isKept(Math.max(barrier, oldest.get() - 2)))) {
      throw new BackupException(
          "the cluster has compacted its own history beyond revision " + oldest.get()
              + ", which a key of the source has: restore into a new cluster or namespace");
    }
  }

  /**
   * Ends all watches of restored regions, and refuses reads and watches of earlier revisions. May
   * be repeated.
   *
   * @param first first revision after the backup
   */
  static void close(QuorateClient client, long first) {
    // A watch may have resumed on a replica that was created after the last batch. Restoring a key
    // again writes nothing, but ends the watches of its region.
    for (Located located : client.placement().listRegions().join()) {
      if (TxnValidation.isKeyMissing(located.region().range())) {
        continue;
      }
      List<KeyValue> oneKey = client
          .range(located.region().range(), RangeOptions.DEFAULT.withLimit(1).withoutCount())
          .join()
          .kvs();
      client.restore(oneKey).join();
    }
    Compaction.upTo(client, first);
  }
}
