package io.quorate.raft.storage;

import io.quorate.api.Api;
import io.quorate.failure.Advice;
import java.nio.file.Path;

/**
 * A data directory has lost state that its process has acknowledged. The process must not vote
 * under its old identity. The message names the loss and the solution in one line.
 */
@Api
public final class DataLossException extends IllegalStateException {
  private final String finding;

  DataLossException(Path directory, String what) {
    this("data directory " + directory + ": " + what);
  }

  private DataLossException(String finding) {
    super(finding
        + ". Acknowledged writes may be missing here: put back what was moved or not copied. "
        + Advice.NEW_DIRECTORY);
    this.finding = finding;
  }

  /** Returns the directory and what it has lost, without the solution. */
  public String finding() {
    return finding;
  }
}
