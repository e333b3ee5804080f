package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.KeyRange;
import java.util.List;

/**
 * State of a transaction, as recorded at its primary key.
 *
 * @hidden
 */
@Internal
public sealed interface PrimaryState {
  /** Returns the ranges that may contain its locks, as far as the primary's region knows them. */
  List<KeyRange> spans();

  /** Committed at the revision. */
  record Committed(long revision, List<KeyRange> spans) implements PrimaryState {}

  /** Rolled back. The transaction will never be committed. */
  record RolledBack(List<KeyRange> spans) implements PrimaryState {}

  /**
   * Not decided.
   *
   * @param leftMillis time until it may be rolled back
   * @param minCommit least possible commit revision
   */
  record Live(long leftMillis, long minCommit, List<KeyRange> spans) implements PrimaryState {}

  /** The primary has no record of the transaction, either not yet or not any more. */
  record Absent() implements PrimaryState {
    @Override
    public List<KeyRange> spans() {
      return List.of();
    }
  }
}
