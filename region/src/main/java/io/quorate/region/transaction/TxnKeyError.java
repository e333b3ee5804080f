package io.quorate.region.transaction;

import io.quorate.model.Bytes;
import java.util.List;

/** Details of a transaction conflict, which the caller needs to resolve it. Part of a refusal. */
public sealed interface TxnKeyError {
  /** No conflict with a transaction. */
  TxnKeyError NONE = new None();

  /** No conflict with a transaction. */
  record None() implements TxnKeyError {}

  /** Conflicting locks; only some of them if there are many. */
  record Locks(List<Lock> locks) implements TxnKeyError {
    public Locks {
      locks = List.copyOf(locks);
    }
  }

  /** The key was written after the transaction's start revision. */
  record Conflict(Bytes key, long revision) implements TxnKeyError {}

  /**
   * The commit revision must be at least {@code minCommit}, because lower revisions were already
   * read.
   */
  record TooLow(long minCommit) implements TxnKeyError {}

  /** The transaction was committed at this revision. */
  record Committed(long revision) implements TxnKeyError {}

  /** The request concerns too many keys, or its response would be too large. */
  record TooLarge() implements TxnKeyError {}
}
