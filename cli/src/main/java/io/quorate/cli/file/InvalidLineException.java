package io.quorate.cli.file;

import org.jspecify.annotations.Nullable;

/** A line of a file cannot be imported. */
final class InvalidLineException extends RuntimeException {
  InvalidLineException(long line, @Nullable String reason) {
    super("line " + line + ": " + reason);
  }
}
