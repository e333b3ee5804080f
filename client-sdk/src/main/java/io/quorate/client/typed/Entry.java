package io.quorate.client.typed;

import io.quorate.client.KeyValue;

/**
 * A key with its value.
 *
 * @param stored the version as it is stored, with its revisions
 */
public record Entry<K, V>(K key, V value, KeyValue stored) {
  /** Returns the revision of the last write of the key; 0 for a transaction's own write. */
  public long revision() {
    return stored.modRevision();
  }
}
