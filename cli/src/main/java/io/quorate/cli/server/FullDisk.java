package io.quorate.cli.server;

import org.jspecify.annotations.Nullable;

/** Detects failures that are caused by a full disk. Pure. */
final class FullDisk {
  /** Message of ENOSPC, which Java and RocksDB pass on. */
  private static final String NO_SPACE = "No space left on device";

  private static final int CAUSES_MAX = 20;

  private FullDisk() {}

  static boolean isCause(String reason) {
    return reason.contains(NO_SPACE);
  }

  static boolean isCause(Throwable failure) {
    @Nullable Throwable cause = failure;
    for (int i = 0; cause != null && i < CAUSES_MAX; i++) {
      if (isCause(String.valueOf(cause.getMessage()))) {
        return true;
      }
      cause = cause.getCause();
    }
    return false;
  }
}
