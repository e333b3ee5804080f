package io.quorate.region.transaction;

import io.quorate.model.Bytes;

/** Identifies a transaction record or a write lock. Ordered by key, and then by transaction. */
public record TxnKey(Bytes key, TxnId txn) implements Comparable<TxnKey> {
  private static final TxnId LOWEST = new TxnId(0, 0);

  /** Returns the first one at a key. It identifies the key's exclusive lock. */
  public static TxnKey first(Bytes key) {
    return new TxnKey(key, LOWEST);
  }

  public boolean isFirst() {
    return txn.equals(LOWEST);
  }

  @Override
  public int compareTo(TxnKey other) {
    int byKey = key.compareTo(other.key);
    return byKey != 0 ? byKey : txn.compareTo(other.txn);
  }
}
