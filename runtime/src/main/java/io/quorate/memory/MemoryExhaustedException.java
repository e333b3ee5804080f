package io.quorate.memory;

/**
 * Reports that a request was rejected because its memory pool has not enough free bytes. The
 * request had no effect.
 */
public final class MemoryExhaustedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates an exception without a stack trace: under load it is thrown often, and the message is
   * sufficient.
   *
   * @param message names the limit and what the caller can do
   */
  public MemoryExhaustedException(String message) {
    super(message, null, false, false);
  }
}
