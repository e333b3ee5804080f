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
  /**
   * Rule version of all entries from feature level {@link Protocol#LATE_MESSAGE_RULES} on. A commit
   * that leaves no version of its primary key leaves a dedupe record, and a repeated rollback keeps
   * the record of the first one.
   */
  public static final int LATE_MESSAGE_RULES = 5;

  /**
   * Rule version of entries with a limited read in descending key order, from feature level
   * {@link Protocol#REVERSE_READS}. Only the keys that it returns count against the size of the
   * response.
   */
  public static final int REVERSE_READ_RULES = 4;

  /** Rule version of entries with a command of feature level {@link Protocol#KEY_OPERATIONS}. */
  public static final int KEY_OPERATION_RULES = 3;

  /** Rule version of all other entries: writes have idempotency keys. */
  public static final int RULES = 2;

  /** Rule version of earlier builds, without idempotency keys. */
  public static final int NAMELESS_RULES = 1;

  public LogCommands {
    commands = List.copyOf(commands);
  }

  /** Creates the entry that a leader proposes in a cluster with the given feature level. */
  public static LogCommands of(RegionEpoch epoch, List<LoggedCommand> commands, long featureLevel) {
    if (featureLevel >= Protocol.LATE_MESSAGE_RULES) {
      return new LogCommands(LATE_MESSAGE_RULES, epoch, commands);
    }
    if (featureLevel >= Protocol.REVERSE_READS) {
      for (LoggedCommand logged : commands) {
        if (logged.command() instanceof Txn txn && txn.hasLimitedReverseRead()) {
          return new LogCommands(REVERSE_READ_RULES, epoch, commands);
        }
      }
    }
    return of(epoch, commands);
  }

  /** Creates an entry with the lowest rule version that its commands need. */
  public static LogCommands of(RegionEpoch epoch, List<LoggedCommand> commands) {
    for (LoggedCommand logged : commands) {
      if (logged.command().featureLevel() >= Protocol.KEY_OPERATIONS) {
        return new LogCommands(KEY_OPERATION_RULES, epoch, commands);
      }
    }
    return new LogCommands(RULES, epoch, commands);
  }

  @Override
  public Kind kind() {
    return Kind.COMMANDS;
  }
}
