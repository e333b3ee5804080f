package io.quorate.client.txn;

import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.model.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An attempt was not committed because of a conflict, and the transaction can run again. Caught inside this package.
 */
final class ConflictException extends RuntimeException {
  private final transient Conflict conflict;
  private final transient @Nullable List<KeyWrite> writes;

  /** Creates the exception for an attempt that was still reading. */
  ConflictException(Conflict conflict) {
    this(conflict, null);
  }

  /**
   * Creates the exception for an attempt.
   *
   * @param writes all its writes; null if they are not known yet
   */
  ConflictException(Conflict conflict, @Nullable List<KeyWrite> writes) {
    super(conflict.why(), null, false, false);
    this.conflict = conflict;
    this.writes = writes;
  }

  Conflict conflict() {
    return conflict;
  }

  /** Returns the keys that the transaction has read and writes; none if they are not known. */
  List<Bytes> readAndWritten() {
    return writes == null
        ? List.of()
        : writes.stream().filter(write -> !write.blind()).map(KeyWrite::key).toList();
  }

  /** Returns whether the transaction writes the key, or true if that is not known. */
  boolean mayWrite(Bytes key) {
    return writes == null || writes.stream().anyMatch(write -> write.key().equals(key));
  }
}
