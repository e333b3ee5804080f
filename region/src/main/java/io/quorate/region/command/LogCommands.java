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
  /** Rule version of entries with a command of feature level {@link Protocol#KEY_OPERATIONS}. */
  public static final int KEY_OPERATION_RULES = 3;

  /** Rule version of all other entries: writes have idempotency keys. */
  public static final int RULES = 2;

  /** Rule version of earlier builds, without idempotency keys. */
  public static final int NAMELESS_RULES = 1;

  public LogCommands {
    commands = List.copyOf(commands);
  }

  public static LogCommands of(RegionEpoch epoch, List<LoggedCommand> commands) {
    for (LoggedCommand logged : commands) {
      if (logged.command().featureLevel() >= Protocol.KEY_OPERATIONS) {
        return new LogCommands(KEY_OPERATION_RULES, epoch, commands);
      }
    }
    return new LogCommands(RULES, epoch, commands);
  }
}
