package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.codec.LogCodec;
import java.util.List;
import java.util.function.Consumer;

/**
 * Applies commands as a region's state machine does: from their form in the log, by an
 * {@link EntryApplier}. Only tests of the steps of an {@link ApplySession} begin one themselves.
 */
public final class Entries {
  private Entries() {}

  /** Returns the region's next log entry. */
  static LogEntry next(RegionStore region, List<LoggedCommand> commands) {
    return at(region, region.appliedIndex() + 1, 1, commands);
  }

  public static LogEntry at(
      RegionStore region, long index, long term, List<LoggedCommand> commands) {
    return new LogEntry(
        index,
        term,
        Bytes.wrap(LogCodec.encode(LogCommands.of(region.descriptor().epoch(), commands))));
  }

  /** Applies the commands as the region's next entry. */
  public static List<Outcome> apply(RegionStore region, List<LoggedCommand> commands) {
    return apply(region, next(region, commands));
  }

  /** Applies the commands as the entry with this index. */
  public static List<Outcome> applyAt(
      RegionStore region, long index, List<LoggedCommand> commands) {
    return apply(region, at(region, index, 1, commands));
  }

  public static List<Outcome> apply(RegionStore region, LogEntry entry) {
    return apply(region, entry, session -> {});
  }

  /** Applies an entry, and shows each of its writes to the observer. */
  static List<Outcome> apply(RegionStore region, LogEntry entry, Consumer<ApplySession> observer) {
    EntryApplier.Listener listener = new EntryApplier.Listener() {
      @Override
      public void onApplied(ApplySession session) {
        observer.accept(session);
      }
    };
    return new EntryApplier(region, region.applyBytes(), listener)
        .apply(List.of(entry), Long.MAX_VALUE)
        .get(0)
        .outcomes();
  }

  /** Applies the entries with all their results, and returns the outcomes of each. */
  static List<List<Outcome>> apply(RegionStore region, long writeBytes, List<LogEntry> entries) {
    return new EntryApplier(region, writeBytes, EntryApplier.Listener.NONE)
        .apply(entries, Long.MAX_VALUE).stream().map(EntryResult::outcomes).toList();
  }
}
