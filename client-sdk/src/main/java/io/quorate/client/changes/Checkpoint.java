package io.quorate.client.changes;

import io.quorate.model.Bytes;
import java.util.Base64;
import java.util.Optional;

/**
 * Position in a {@link ChangeFeed}. A feed that starts at a checkpoint continues right after it.
 * Immutable.
 *
 * @param revision revision of the copy, and afterwards the revision up to which all changes were
 *     delivered
 * @param copyFrom first key that is still missing in the copy; empty once the copy is complete
 * @param nextSub position in the next revision before which all changes were delivered; 0 unless
 *     that revision was divided
 */
public record Checkpoint(long revision, Optional<Bytes> copyFrom, int nextSub) {
  private static final char SEPARATOR = '/';
  private static final char SUB_SEPARATOR = '+';

  public Checkpoint {
    if (revision < 1) {
      throw new IllegalArgumentException("a checkpoint needs a revision from 1, not " + revision);
    }
    if (nextSub < 0 || (nextSub > 0 && copyFrom.isPresent())) {
      throw new IllegalArgumentException("a checkpoint cannot have the position " + nextSub);
    }
  }

  /** Creates a checkpoint that is not inside a revision. */
  public Checkpoint(long revision, Optional<Bytes> copyFrom) {
    this(revision, copyFrom, 0);
  }

  /** Returns the position after all changes up to a revision, without a copy. */
  public static Checkpoint after(long revision) {
    return new Checkpoint(revision, Optional.empty());
  }

  /** Returns the position before the copy of a range at a revision. */
  static Checkpoint copy(long revision, Bytes from) {
    return new Checkpoint(revision, Optional.of(from));
  }

  /** Returns whether the copy is complete. */
  public boolean isCopied() {
    return copyFrom.isEmpty();
  }

  /** Returns whether only a part of the changes of the next revision was delivered. */
  public boolean isInsideRevision() {
    return nextSub > 0;
  }

  /** Returns a text that {@link #parse} reads. */
  @Override
  public String toString() {
    if (isInsideRevision()) {
      return String.valueOf(revision) + SUB_SEPARATOR + nextSub;
    }
    return revision
        + copyFrom
            .map(key -> SEPARATOR
                + Base64.getUrlEncoder().withoutPadding().encodeToString(key.toByteArray()))
            .orElse("");
  }

  /**
   * Parses the text of a checkpoint.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static Checkpoint parse(String text) {
    int end = text.indexOf(SEPARATOR);
    int sub = text.indexOf(SUB_SEPARATOR);
    try {
      if (sub > 0) {
        return new Checkpoint(
            Long.parseLong(text.substring(0, sub)),
            Optional.empty(),
            Integer.parseInt(text.substring(sub + 1)));
      }
      return end < 0
          ? after(Long.parseLong(text))
          : copy(
              Long.parseLong(text.substring(0, end)),
              Bytes.wrap(Base64.getUrlDecoder().decode(text.substring(end + 1))));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + text
              + "' is not a checkpoint: expected REVISION or REVISION/KEY, or REVISION+POSITION",
          e);
    }
  }
}
