package io.quorate.region.storage;

import io.quorate.model.Bytes;
import io.quorate.raft.LogEntry;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.codec.LogCodec;
import java.util.List;

/** Applies commands as a region's state machine does. */
final class Entries {
  private Entries() {}

  /** Returns the region's next log entry. */
  static LogEntry next(RegionStore region, List<LoggedCommand> commands) {
    return new LogEntry(
        region.appliedIndex() + 1,
        1,
        Bytes.wrap(LogCodec.encode(LogCommands.of(region.descriptor().epoch(), commands))));
  }

  /** Applies the entries with all their results, and returns the outcomes of each. */
  static List<List<Outcome>> apply(RegionStore region, long writeBytes, List<LogEntry> entries) {
    return new EntryApplier(region, writeBytes, EntryApplier.Listener.NONE)
        .apply(entries, Long.MAX_VALUE).stream().map(EntryResult::outcomes).toList();
  }
}
