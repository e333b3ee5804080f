package io.quorate.region.command;

import io.quorate.model.Protocol;
import io.quorate.model.RegionEpoch;
import java.util.List;

/**
 * Content of a log entry with commands, each with its own revision.
 *
 * @param ruleVersion version of the rules by which every replica applies the entry
 * @param epoch region epoch at the proposer
 * @param commands in the order of their revisions
 */
public record LogCommands(int ruleVersion, RegionEpoch epoch, List<LoggedCommand> commands)
    implements RegionEntry {
  /** Rule version of new entries. A prewrite validates as many keys as a command may delete. */
  public static final int LARGE_READ_RULES = 6;

  /**
   * Rule version below feature level 16. A commit that leaves no version of its primary key leaves
   * a dedupe record, and a repeated rollback keeps the record of the first one.
   */
  public static final int LATE_MESSAGE_RULES = 5;

  /**
   * Rule version of entries of release 0.7 with a limited read in descending key order. Only the
   * keys that it returns count against the size of the response.
   */
  public static final int REVERSE_READ_RULES = 4;

  /** Rule version of older entries with times to live, updates, appends or later commands. */
  public static final int KEY_OPERATION_RULES = 3;

  /** Rule version of all other older entries: writes have idempotency keys. */
  public static final int RULES = 2;

  /** Rule version of earlier builds, without idempotency keys. */
  public static final int NAMELESS_RULES = 1;

  public LogCommands {
    commands = List.copyOf(commands);
  }

  /** Creates the entry that a leader proposes at a feature level. */
  public static LogCommands of(long featureLevel, RegionEpoch epoch, List<LoggedCommand> commands) {
    return new LogCommands(
        featureLevel < Protocol.SHARED_UPDATES ? LATE_MESSAGE_RULES : LARGE_READ_RULES,
        epoch,
        commands);
  }

  /** Creates an entry that every feature level allows. */
  public static LogCommands of(RegionEpoch epoch, List<LoggedCommand> commands) {
    return of(Protocol.FEATURE_LEVEL_MIN, epoch, commands);
  }

  @Override
  public Kind kind() {
    return Kind.COMMANDS;
  }
}
