package io.quorate.raft.host;

import io.quorate.api.Internal;
import io.quorate.raft.LogEntry;
import io.quorate.raft.StateMachine;
import io.quorate.raft.storage.SharedWrite;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A state machine in the host's database whose writes the host combines with those of other groups.
 * Each entry takes effect once: either through {@link #prepare} and the shared write, or through
 * {@link #apply}.
 *
 * @param <R> type of the result for an entry
 * @hidden
 */
@Internal
public interface BatchingStateMachine<R> extends StateMachine<R> {
  /**
   * Evaluated entries.
   *
   * @param finish called after the write and before any other method of the state machine; returns
   *     a result for each entry, like {@link StateMachine#apply}
   */
  record Prepared<R>(SharedWrite write, Supplier<List<R>> finish) {}

  /**
   * Evaluates the next committed entries without changing the state. If the result is empty, or its
   * write is not made, the host passes the same entries to {@link #apply}.
   */
  Optional<Prepared<R>> prepare(List<LogEntry> entries);
}
