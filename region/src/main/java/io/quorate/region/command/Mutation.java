package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.region.mvcc.Version;

/**
 * One new version of one key. In the order of their sub-revisions, mutations are also the watch
 * events.
 *
 * @param key user key
 * @param version version to write; a tombstone for a deletion
 * @param name idempotency key of the write
 * @param omitsValue whether the version lacks its value, which is that of the version before; see
 *     {@link RegionView#writeBudget}
 */
public record Mutation(Bytes key, Version version, IdempotencyKey name, boolean omitsValue) {
  public Mutation(Bytes key, Version version, IdempotencyKey name) {
    this(key, version, name, /* omitsValue= */ false);
  }

  /** Creates a mutation of a write without an idempotency key. */
  public Mutation(Bytes key, Version version) {
    this(key, version, IdempotencyKey.NONE);
  }

  /** Estimates the size in bytes of all records of a mutation of the key, without its value. */
  public static long weight(Bytes key) {
    return 200 + 3L * key.length();
  }
}
