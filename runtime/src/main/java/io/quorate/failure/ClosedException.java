package io.quorate.failure;

/** The component was closed or is stopping. Its data is intact. */
public final class ClosedException extends IllegalStateException {
  public ClosedException(String message) {
    super(message);
  }
}
