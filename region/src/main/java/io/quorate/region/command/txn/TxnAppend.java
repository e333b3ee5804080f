package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.region.command.Append;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.RegionView;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.TxnId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The append of a transaction. The command that decides the transaction writes it.
 *
 * @param sub position among the writes of the transaction
 */
public record TxnAppend(Append append, int sub) {
  /** Returns whether the key at a revision lies in another region, or is locked. */
  boolean isBlocked(RegionView view, TxnId txn, long revision) {
    Bytes key = append.key(revision);
    return !view.descriptor().range().contains(key)
        || !append.candidates().contains(key)
        || view.locks().write(key) != null
        || LockConflicts.isLocked(view.locks(), key, txn);
  }

  /**
   * Adds the key to the other changes of the commit.
   *
   * @param newest head of the key, below the revision
   */
  ApplyResult addTo(ApplyResult committed, Version newest, long revision) {
    Bytes key = append.key(revision);
    Version version =
        Version.over(newest, revision, sub, 0, append.value()).withTtl(append.ttlMillis());
    List<Mutation> mutations = new ArrayList<>(committed.mutations());
    mutations.add(new Mutation(key, version));
    mutations.sort(Comparator.comparing(
        Mutation::version,
        Comparator.comparingLong(Version::modRevision).thenComparingInt(Version::sub)));
    List<LeaseChange> leases = new ArrayList<>(committed.leases());
    LeaseChange.addMoves(key, newest, version, leases);
    return new ApplyResult(mutations, leases, committed.locks(), committed.outcome());
  }
}
