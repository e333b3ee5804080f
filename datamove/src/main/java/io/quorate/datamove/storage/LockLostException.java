package io.quorate.datamove.storage;

/** Another process has taken over the archive. */
public final class LockLostException extends StorageException {
  public LockLostException(String message) {
    super(message);
  }
}
