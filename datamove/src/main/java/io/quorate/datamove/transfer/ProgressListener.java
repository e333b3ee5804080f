package io.quorate.datamove.transfer;

import io.quorate.api.Api;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Receives the progress of a transfer. Several threads call it, so it must be thread-safe and must
 * not block.
 */
@Api
public interface ProgressListener {
  /** Returns a listener that passes on only the lines for operators. */
  static ProgressListener ofLines(Consumer<String> lines) {
    return new ProgressListener() {
      @Override
      public void onLine(String line) {
        lines.accept(line);
      }
    };
  }

  /** Receives a line for operators: progress, a retry or a warning. Its wording may change. */
  default void onLine(String line) {}

  /**
   * Called at least once before the first data are written. A transfer that fails before has left
   * its target unchanged.
   */
  default void onWriting() {}

  /**
   * Called every few seconds during a copy.
   *
   * @param keys number of keys that this run has copied
   * @param total number of all keys, of which more than a million may be estimated; empty while it
   *     is unknown
   */
  default void onCopied(long keys, OptionalLong total) {}

  /**
   * Called every few seconds after the copy, while changes are followed.
   *
   * @param revision the target has all changes up to this revision of the source
   * @param behind number of later revisions of the source
   */
  default void onFollowing(long revision, long behind) {}

  /**
   * Called instead of {@link #onFollowing} while the lag is unknown: during the copy, and while the
   * source or the destination fails or does not respond.
   */
  default void onLagUnknown(String reason) {}
}
