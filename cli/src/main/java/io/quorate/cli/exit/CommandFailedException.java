package io.quorate.cli.exit;

/** Ends a command with the message and exit code of a {@link Failure}. */
public final class CommandFailedException extends RuntimeException {
  private final transient Failure failure;

  public CommandFailedException(Failure failure) {
    super(failure.message(), null, false, false);
    this.failure = failure;
  }

  Failure failure() {
    return failure;
  }
}
