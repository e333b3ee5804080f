package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The keys that a deletion finds, in key order. Lists them up to a budget, and only counts them
 * beyond. Not thread-safe.
 */
final class LiveKeys {
  private final List<KeyVersion> listed = new ArrayList<>();
  private long budget;
  private Bytes first = Bytes.EMPTY;
  private Bytes last = Bytes.EMPTY;
  private int count;
  private long keyBytes;

  /** @param budget see {@link RegionView#writeBudget} */
  LiveKeys(long budget) {
    this.budget = budget;
  }

  void add(KeyVersion kv) {
    if (count++ == 0) {
      first = kv.key();
    }
    last = kv.key();
    keyBytes += last.length();
    budget -= Mutation.weight(last);
    if (budget >= 0) {
      listed.add(kv);
    }
  }

  int count() {
    return count;
  }

  /** Returns the keys, unless they exceed the budget. */
  Optional<List<KeyVersion>> all() {
    return listed.size() == count ? Optional.of(listed) : Optional.empty();
  }

  /** Returns the deletion of the keys. There must be at least one. */
  BulkDeletion asDeletion(long revision, int firstSub) {
    return new BulkDeletion(
        KeyRange.of(first, last.next()), revision, firstSub, count, keyBytes, /* lease= */ 0);
  }
}
