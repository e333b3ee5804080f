package io.quorate.raft.storage;

import io.quorate.api.Api;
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
    super(
        finding
            + ". Acknowledged writes are lost on this disk: do not use this directory again. Start with an empty directory as a new member, which copies the data from the others");
    this.finding = finding;
  }

  /** Returns the directory and what it has lost, without the solution. */
  public String finding() {
    return finding;
  }
}
