package io.quorate.region.command.lease;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.Mutation;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.Version;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys that one {@link LeaseKeyCommand.DeleteKeys} finds, in key order. Lists their deletion up
 * to the {@link RegionView#writeBudget}, and only counts them beyond. Not thread-safe. Used once.
 */
final class LeasedKeys {
  private final RegionView view;
  private final long lease;
  private final long revision;
  private final List<Mutation> mutations = new ArrayList<>();
  private final List<LeaseChange> changes = new ArrayList<>();
  private final List<Bytes> locked = new ArrayList<>(0);
  private long budget;
  private Bytes first = Bytes.EMPTY;
  private Bytes last = Bytes.EMPTY;
  private int indexed;
  private int live;
  private long keyBytes;
  private boolean more;

  /** Revision of the first key that is not older than the command; 0 if there is none. */
  private long tooNew;

  LeasedKeys(RegionView view, long lease, long revision) {
    this.view = view;
    this.lease = lease;
    this.revision = revision;
    this.budget = view.writeBudget();
  }

  /** Adds the next key of the lease's index. Returns whether more are needed. */
  boolean add(Bytes key) {
    if (!view.locks().isEmpty() && LockConflicts.isLocked(view.locks(), key, null)) {
      locked.add(key);
    }
    if (indexed == LeaseKeyCommand.DeleteKeys.MAX_KEYS) {
      more = true;
      return false;
    }
    first = indexed++ == 0 ? key : first;
    last = key;
    Version newest = view.head(key);
    if (tooNew == 0 && newest.modRevision() >= revision) {
      tooNew = newest.modRevision();
    }
    budget -= Mutation.weight(key);
    if (newest.isLive() && newest.lease() == lease) {
      if (budget >= 0) {
        mutations.add(new Mutation(key, Version.tombstone(revision, live)));
      }
      live++;
      keyBytes += key.length();
    }
    if (budget >= 0) {
      changes.add(new LeaseChange.Key(lease, key, false));
    }
    return locked.size() < LockConflicts.MAX_NAMED;
  }

  /** Returns the first keys that have locks. */
  List<Bytes> locked() {
    return locked;
  }

  /** Returns the number of keys that are still attached. */
  int live() {
    return live;
  }

  boolean hasMore() {
    return more;
  }

  /** Returns the deletion of the keys, together with the lease's end record. */
  ApplyResult delete(LeaseChange end, Outcome done) {
    if (tooNew > 0) {
      return new ApplyResult(List.of(), new Outcome.RevisionTooLow(tooNew));
    }
    if (budget >= 0) {
      changes.add(end);
      return new ApplyResult(mutations, changes, done);
    }
    BulkDeletion all =
        new BulkDeletion(KeyRange.of(first, last.next()), revision, 0, live, keyBytes, lease);
    return new ApplyResult(List.of(), List.of(end), List.of(), done, List.of(all));
  }
}
