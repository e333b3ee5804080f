package io.quorate.datamove.archive;

import io.quorate.api.Internal;
import java.time.Instant;
import java.util.Optional;

/**
 * The point in the history of an archive that a restore asks for.
 *
 * @param revision 0: the one at the time, or the last one
 * @param timeline 0: the newest
 * @param resumed whether an earlier run has printed the revision
 * @hidden
 */
@Internal
public record ArchivePoint(long revision, Optional<Instant> time, int timeline, boolean resumed) {
  public static final ArchivePoint END = new ArchivePoint(0, Optional.empty(), 0, false);

  public ArchivePoint {
    if (revision < 0 || (revision > 0 && time.isPresent())) {
      throw new IllegalArgumentException(
          "set --to-revision to a positive revision, or --to-time, but not both");
    }
  }

  /** Returns whether it is the end of its timeline. */
  public boolean isEnd() {
    return revision == 0 && time.isEmpty();
  }

  /** Throws if a point was chosen for a source that is no archive. */
  public void requireNone(Object source) {
    if (timeline != 0) {
      throw new IllegalArgumentException("--timeline needs an archive; " + source + " is none");
    }
    if (!isEnd()) {
      throw new IllegalArgumentException(
          "--to-revision and --to-time need an archive; " + source + " is none");
    }
  }
}
