package io.quorate.cli.exit;

/** Exit codes of the command, for scripts. */
public final class ExitCode {
  public static final int OK = 0;

  /**
   * The command was executed with a negative result: the key does not exist, nothing was deleted,
   * or the conditions of the transaction did not hold.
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

  /**
   * The command failed after it had begun to write. Its message says what remains and how to
   * continue.
   */
  public static final int PARTIAL = 8;

  /**
   * A local file could not be used, or an unexpected error occurred. The command may have been
   * executed.
   */
  public static final int FAILED = 9;

  private ExitCode() {}
}
