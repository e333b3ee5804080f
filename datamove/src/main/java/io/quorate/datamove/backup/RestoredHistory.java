package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.placement.Located;
import io.quorate.datamove.transfer.Compaction;
import java.util.List;

/** Ends the history that a restore has changed without events. Stateless. Blocks. */
final class RestoredHistory {
  private RestoredHistory() {}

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
      List<KeyValue> oneKey = client
          .range(located.region().range(), RangeOptions.DEFAULT.withLimit(1).withoutCount())
          .join()
          .kvs();
      client.restore(oneKey).join();
    }
    Compaction.upTo(client, first);
  }
}
