package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/**
 * The keys of one queue. Other keys under its prefix, such as data or the items of a longer name,
 * do not belong to it. Immutable.
 */
record QueueKeys(Bytes prefix) {
  /** Returns the key of an item that is put after a revision. */
  Bytes item(long revision, long random) {
    return prefix.concat(KeyNames.id(revision, random));
  }

  /**
   * Returns a range with all items and claims. A revision starts with a digit below 8, so a worker
   * does not read the items of nested names that start with a letter.
   */
  KeyRange range() {
    return KeyRange.of(prefix.concat(Bytes.utf8("0")), prefix.concat(Bytes.utf8("8")));
  }

  /** The waiters of a lock with the same name have keys of the same form, but a lease. */
  boolean isItem(KeyValue kv) {
    return kv.lease() == 0 && KeyNames.hasId(prefix, kv.key());
  }

  boolean isClaim(Bytes key) {
    return ItemClaim.isClaim(key) && KeyNames.hasId(prefix, ItemClaim.itemOf(key));
  }
}
