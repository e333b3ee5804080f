package io.quorate.datamove.storage;

/**
 * A directory or bucket could not be used. The message says what failed and what to do, in one
 * line.
 */
public class StorageException extends RuntimeException {
  public StorageException(String message) {
    super(message);
  }

  public StorageException(String message, Throwable cause) {
    super(message, cause);
  }

  /** A file does not exist. */
  public static final class Missing extends StorageException {
    public Missing(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
