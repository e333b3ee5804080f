package io.quorate.region.command;

import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.TxnRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Removes the oldest rollback records of a region, for a store that has too many in sum. As at the
 * limit of one region, all transactions that started at or before a removed one are refused.
 *
 * @param start the latest start revision of a removed record
 */
public record ForgetRollbacks(long start) implements RegionEntry {
  /** Maximum number of records that one entry removes. Part of its rule. */
  private static final int MAX = 4_096;

  /** Returns the changes of the region's records. */
  public List<LockChange> judge(LockTable locks) {
    List<TxnRecord> removed = locks.oldestMarks(MAX).stream()
        .filter(record -> record.start() <= start)
        .toList();
    List<LockChange> changes = new ArrayList<>();
    removed.forEach(
        record -> changes.add(new LockChange.Decision(record.key(), record.txn(), null)));
    if (!removed.isEmpty()) {
      // After a merge, a region may have records below its limit.
      long latest = removed.get(removed.size() - 1).start();
      changes.add(new LockChange.MinStart(Math.max(locks.minStart(), latest)));
    }
    return changes;
  }

  @Override
  public Kind kind() {
    return Kind.FORGET_ROLLBACKS;
  }
}
