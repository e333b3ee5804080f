package io.quorate.failure;

/**
 * Stored or received bytes are corrupt, incomplete or of an unknown format. Reading them again does
 * not help.
 */
public final class CorruptDataException extends IllegalStateException {
  public CorruptDataException(String message) {
    super(message);
  }

  public CorruptDataException(String message, Throwable cause) {
    super(message, cause);
  }
}
