package io.quorate.client;

import io.quorate.api.Internal;

/**
 * A change of another cluster, for {@link QuorateClient#copyChanges}.
 *
 * @param kv version after the change, with its original revisions; a deletion has only key and mod
 *     revision
 * @param sub position among the changes of the same revision, from 0
 * @hidden
 */
@Internal
public record CopiedChange(KeyValue kv, int sub) {
  /** Creates the only change of a revision. */
  public CopiedChange(KeyValue kv) {
    this(kv, 0);
  }
}
