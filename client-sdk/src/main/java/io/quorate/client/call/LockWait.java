package io.quorate.client.call;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.Protocol;
import io.quorate.proto.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** State of one request with lock conflicts. Owned by its call. Not thread-safe. */
final class LockWait {
  /** Kind of the waiting request. */
  enum Kind {
    /** Reads the newest version of a key. */
    GET,
    /** Reads a range at a revision. */
    RANGE,
    /** Writes. */
    WRITE
  }

  private final Kind kind;
  private final Set<Bytes> passed = new LinkedHashSet<>();
  private int tries;

  LockWait(Kind kind) {
    this.kind = kind;
  }

  /**
   * Returns a future that completes when the request may be sent again.
   *
   * @param revision revision at which a range was read
   */
  CompletableFuture<Void> unblock(
      LockConflicts resolver, Refusal refusal, long revision, long deadlineNanos) {

    int before = tries++;
    // A range read can pass a lock only with a known read revision.
    return kind == Kind.WRITE || (kind == Kind.RANGE && revision == 0)
        ? resolver.unblockWrite(refusal, before, deadlineNanos)
        : resolver
            .unblockRead(refusal, kind == Kind.GET ? 0 : revision, before, deadlineNanos)
            .thenAccept(passed::addAll);
  }

  /** Returns whether this is a get that may pass a transaction, and so has met a further one. */
  boolean isOvertakenGet() {
    return kind == Kind.GET && !passed.isEmpty();
  }

  /**
   * Returns the transactions whose locks the request may ignore; the latest if there are too many.
   */
  List<ByteString> passed() {
    return passed.stream()
        .skip(Math.max(0, passed.size() - Protocol.MAX_PASSED_TRANSACTIONS))
        .map(Bytes::toByteString)
        .toList();
  }
}
