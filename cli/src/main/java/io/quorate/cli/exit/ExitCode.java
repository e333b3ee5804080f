package io.quorate.cli.exit;

/** Exit codes of the command, for scripts. */
public final class ExitCode {
  public static final int OK = 0;

  /**
   * The command was executed with a negative result: the key does not exist, nothing was deleted, or the conditions of
   * the transaction did not hold.
   */
  public static final int NO = 1;

  /** The command line is invalid. */
  public static final int USAGE = 2;

  /** The cluster was not reachable or did not respond in time. Nothing was written. */
  public static final int UNAVAILABLE = 3;

  /** The cluster refused the request. Nothing was written. */
  public static final int REFUSED = 4;

  /** A write was sent, and its outcome is unknown. */
  static final int UNKNOWN = 5;

  /** A process could not start, because of its data directory, port or identity. */
  public static final int NOT_STARTED = 6;

  /** Standard output is closed or full. The command may have been executed. */
  public static final int OUTPUT_FAILED = 7;

  static final String[] HELP = {
    "0:done",
    "1:the result is negative (key not found, conditions of the transaction not met, cluster not running)",
    "2:invalid command line",
    "3:the cluster could not be reached or did not respond in time; nothing was written",
    "4:the cluster rejected the request; nothing was written",
    "5:a write was sent but its outcome is unknown",
    "6:a process could not start (data directory, port, identity)",
    "7:standard output is closed or full; the command may have been executed"
  };

  private ExitCode() {}
}
