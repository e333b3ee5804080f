package io.quorate.region.mvcc;

import io.quorate.model.KeyRange;

/**
 * Stands for the tombstones of all live keys of a range, or of those under a lease, where a list of
 * them would need too much heap. Exists only in memory: the log and the database contain the same
 * as for a list.
 *
 * @param firstSub sub-revision of the first tombstone; the others follow in key order
 * @param keys number of tombstones
 * @param keyBytes total length of their keys
 * @param lease if not 0, only the keys that are indexed under this lease are deleted, together with
 *     their index entries
 */
public record BulkDeletion(
    KeyRange range, long revision, int firstSub, int keys, long keyBytes, long lease) {
  public boolean isOfLease() {
    return lease != 0;
  }
}
