package io.quorate.client.txn;

import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An attempt was not committed because of a conflict, and the transaction can run again. Caught
 * inside this package.
 */
final class ConflictException extends RuntimeException {
  private final transient Conflict conflict;
  private final transient @Nullable List<KeyWrite> writes;

  private final transient List<KeyRange> accessed;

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
    this(conflict, writes, List.of());
  }

  private ConflictException(
      Conflict conflict, @Nullable List<KeyWrite> writes, List<KeyRange> accessed) {
    super(conflict.why(), null, false, false);
    this.accessed = accessed;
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

  /** Returns the part of {@link #accessed} that the transaction may write. */
  List<KeyRange> written() {
    return writes == null || writes.isEmpty()
        ? accessed
        : writes.stream().map(ConflictException::mayLock).toList();
  }

  /** The placeholder of an append is another key in each attempt. */
  static KeyRange mayLock(KeyWrite write) {
    return write.evaluated() instanceof TxnOp.Append append
        ? SequentialKeys.after(append.prefix(), 0)
        : write.keys();
  }

  /** Returns the lock that the transaction needs on the key; a write lock if that is not known. */
  LockMode lockMode(Bytes key) {
    return writes == null
        ? LockMode.WRITE
        : writes.stream()
            .filter(write -> write.key().equals(key))
            .findFirst()
            .map(write -> write.shared() ? LockMode.SHARED_UPDATE : LockMode.WRITE)
            .orElse(LockMode.READ);
  }

  /**
   * Returns the same result. If it is a conflict, that names the keys which the attempt reads and
   * writes.
   */
  static <T> CompletableFuture<T> accessing(
      CompletableFuture<T> result, Supplier<List<KeyRange>> keys) {
    return result.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
        Futures.cause(failure) instanceof ConflictException met
            ? new ConflictException(met.conflict, met.writes, keys.get())
            : failure));
  }

  /**
   * Returns the keys that the attempt reads and writes; none if it may only read, or has met a
   * latch.
   */
  List<KeyRange> accessed() {
    return accessed;
  }
}
