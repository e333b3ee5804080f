package io.quorate.region.mvcc;

import io.quorate.model.KeyRange;

/**
 * Stands for the tombstones of all live keys of a range, where a list of them would need too much heap. Exists only in
 * memory: the log and the database contain the same as for a list.
 *
 * @param firstSub sub-revision of the first tombstone; the others follow in key order
 * @param keys number of tombstones
 * @param keyBytes total length of their keys
 */
public record BulkDeletion(KeyRange range, long revision, int firstSub, int keys, long keyBytes) {}
