package io.quorate.client.backup;

import io.quorate.api.Api;

/** A backup or restore failed. The message says why and what to do, in one line. */
@Api
public final class BackupException extends RuntimeException {
  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
