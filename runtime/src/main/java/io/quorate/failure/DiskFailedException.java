package io.quorate.failure;

/** The disk or the database on it failed to read, write or sync. */
public final class DiskFailedException extends IllegalStateException {
  public DiskFailedException(String message) {
    super(message);
  }

  public DiskFailedException(String message, Throwable cause) {
    super(message, cause);
  }
}
