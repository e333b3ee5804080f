package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.host.BatchingStateMachine.Prepared;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.codec.HintedCommands;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.storage.format.RegionMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies log entries with commands within a fixed amount of heap. It writes whenever its budget is
 * spent, also between two commands of an entry. The budget decides when a replica writes, never
 * what it writes. Apply thread only. Blocks on disk I/O.
 *
 * @hidden
 */
/*
 * A write inside an entry stores the entry and the number of its applied commands with the position. A replica that is opened
 * in that state applies the rest first, so nothing else ever starts from it. Older builds refuse it, and no snapshot is made
 * of it. Between two such writes, readers see the state after a whole command, at its revision.
 */
@Internal
public final class EntryApplier {
  /** Is told of each write. */
  public interface Listener {
    Listener NONE = new Listener() {};

    /** Called when the write is readable, before the region's locks change. */
    default void onVisible(ApplySession session) {}

    /** Called after the locks have changed. */
    default void onApplied(ApplySession session) {}
  }

  private final RegionStore region;
  private final long writeBytes;
  private final Listener listener;

  /** @param writeBytes see {@link RegionView#writeBudget} */
  public EntryApplier(RegionStore region, long writeBytes, Listener listener) {
    this.region = region;
    this.writeBytes = writeBytes;
    this.listener = listener;
  }

  /**
   * Applies and writes the entries.
   *
   * @param resultBytes heap for all results; further ones are {@link Result.Deferred}
   */
  public List<EntryResult> apply(List<LogEntry> entries, long resultBytes) {
    return apply(entries, 0, resultBytes);
  }

  /** @param skipped number of the first entry's commands that are already applied */
  private List<EntryResult> apply(List<LogEntry> entries, int skipped, long resultBytes) {
    List<EntryResult> results = new ArrayList<>(entries.size());
    SessionBudget budget = new SessionBudget(writeBytes, resultBytes);
    ApplySession session = null;
    for (LogEntry entry : entries) {
      HintedCommands hinted = LogCodec.decodeHinted(entry.data().unsafeArray());
      int from = results.isEmpty() ? skipped : 0;
      int wanted = hinted.entry().commands().size() - from;
      List<Outcome> outcomes = new ArrayList<>(wanted);
      do {
        session = session == null ? region.begin(budget) : session;
        outcomes.addAll(session.applyFrom(entry, hinted, from + outcomes.size()));
        if (outcomes.size() < wanted || budget.isSpent()) {
          commit(session);
          session = null;
          budget = new SessionBudget(writeBytes, budget.resultBytes());
        }
      } while (outcomes.size() < wanted);
      results.add(new EntryResult(entry.index(), outcomes));
    }
    if (session != null) {
      commit(session);
    }
    return results;
  }

  private void commit(ApplySession session) {
    session.commit(() -> listener.onVisible(session));
    listener.onApplied(session);
  }

  /**
   * Evaluates the entries for a write that other regions share. Returns empty if they exceed the
   * budget.
   */
  public Optional<Prepared<EntryResult>> prepare(List<LogEntry> entries, long resultBytes) {
    long logBytes = 0;
    for (LogEntry entry : entries) {
      logBytes += entry.data().length();
    }
    if (logBytes >= writeBytes) {
      return Optional.empty();
    }
    SessionBudget budget = new SessionBudget(writeBytes, resultBytes);
    ApplySession session = region.begin(budget);
    List<EntryResult> results = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      HintedCommands hinted = LogCodec.decodeHinted(entry.data().unsafeArray());
      List<Outcome> outcomes = session.applyFrom(entry, hinted, 0);
      if (outcomes.size() < hinted.entry().commands().size() || budget.isSpent()) {
        return Optional.empty();
      }
      results.add(new EntryResult(entry.index(), outcomes));
    }
    return Optional.of(new Prepared<>(session.prepareCommit(), () -> {
      session.finishCommit(() -> listener.onVisible(session));
      listener.onApplied(session);
      return results;
    }));
  }

  /** Completes the entry in which a replica that is being opened was interrupted. */
  static void recover(SharedStore store, RegionStore region) {
    RegionMeta.Position position = region.state().position();
    if (!position.isInsideEntry()) {
      return;
    }
    RegionId id = region.descriptor().id();
    byte[] record = store.database().readMeta(RegionMeta.PARTIAL_ENTRY, id);
    LogEntry entry = record == null ? null : RegionMeta.partialEntry(record);
    if (entry == null || entry.index() != position.startedIndex()) {
      throw new CorruptDataException(
          "region " + id + " lacks its partly applied log entry " + position.startedIndex());
    }
    new EntryApplier(region, store.applyBytes(), Listener.NONE)
        .apply(List.of(entry), position.commands(), 0);
  }
}
