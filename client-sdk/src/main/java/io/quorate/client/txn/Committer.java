package io.quorate.client.txn;

import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.client.txn.CommitStep.Done;
import io.quorate.client.txn.CommitStep.Refusal;
import io.quorate.client.txn.CommitStep.Verdict;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commits the reads and writes of one attempt: by one log entry if they are in one region,
 * otherwise in two phases. Thread-safe.
 */
final class Committer {
  /** Upper bound for the size of a commit request without its keys and its append. */
  private static final int COMMIT_BYTES = 256;

  private final CommitSession.Context context;
  private final CommitRequests requests;
  private final TransactionLimits limits;
  private final RetryBackoff retryBackoff;

  Committer(CommitSession.Context context, RetryBackoff retryBackoff) {
    this.context = context;
    this.requests = context.requests();
    this.limits = context.limits();
    this.retryBackoff = retryBackoff;
  }

  /** Returns the refusal if the writes exceed a limit. */
  Optional<RefusedException> check(List<KeyWrite> writes) {
    long bytes = 0;
    int appends = 0;
    for (KeyWrite write : writes) {
      bytes += write.weight();
      appends += write.isAppend() ? 1 : 0;
      if (appends > 1) {
        return TxnRules.refusal(
            RefusalCode.INVALID_ARGUMENT, "quorate: a transaction may append only one key");
      }
    }
    return writes.size() > limits.maxKeys() || bytes > limits.maxBytes()
        ? Optional.of(TxnRules.tooLarge("quorate: a distributed transaction may write at most "
            + limits.maxKeys() + " keys and " + limits.maxBytes() + " bytes"))
        : Optional.empty();
  }

  /**
   * Commits known writes.
   *
   * @param condition must succeed before the commit; the keys are locked meanwhile
   * @return the commit revision; fails with {@link ConflictException} if the transaction can run
   *     again
   */
  CompletableFuture<Long> commit(
      Attempt attempt,
      long start,
      List<KeyWrite> writes,
      List<KeyRange> readSet,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    return ConflictException.accessing(
            send(attempt, start, writes, readSet, condition, deadlineNanos),
            () -> Stream.concat(readSet.stream(), writes.stream().map(Committer::mayLock))
                .toList())
        .thenApply(revision -> {
          retryBackoff.onCommitted(attempt);
          return revision;
        });
  }

  /** The placeholder of an append is another key in each attempt. */
  private static KeyRange mayLock(KeyWrite write) {
    return write.evaluated() instanceof TxnOp.Append append
        ? SequentialKeys.after(append.prefix(), 0)
        : write.keys();
  }

  private CompletableFuture<Long> send(
      Attempt attempt,
      long start,
      List<KeyWrite> writes,
      List<KeyRange> readSet,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    List<KeyRange> reads = unwritten(readSet, writes);
    retryBackoff.giveBack(attempt, attempt.unusedKeys(writes, reads));
    int level =
        writes.stream().mapToInt(KeyWrite::featureLevel).max().orElse(Protocol.FEATURE_LEVEL);
    KeyWrite primary = primary(writes);
    return requests
        .requireLevel(level, deadlineNanos)
        .thenCompose(supported -> requireCommitFits(primary, deadlineNanos))
        .thenCompose(fits -> new RegionPartitioner(
                requests, limits.partBytes(), writes, reads, deadlineNanos)
            .partition())
        .thenCompose(parts -> {
          TransactionId id = new TransactionId(attempt.id(), start, primary.key());
          Head head = new Head(id, limits.lockTtl().toMillis(), Part.spans(parts));
          return parts.size() == 1 && !primary.isAppend()
              ? condition.thenCompose(met -> atOnce(attempt, head, parts.get(0), deadlineNanos))
              : inTwoPhases(head, parts, writes, condition, deadlineNanos);
        });
  }

  private CompletableFuture<Long> inTwoPhases(
      Head head,
      List<Part> parts,
      List<KeyWrite> writes,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    CommitSession session = new CommitSession(context, head, deadlineNanos, locked -> condition);
    CompletableFuture<CommitStep.Verdict> outcome = session.run(parts);
    session.abortOnFailure(condition);
    return outcome.thenCompose(verdict -> {
      if (condition.isCompletedExceptionally()) {
        condition.join();
      }
      return Verdicts.revision(requests, head.id(), verdict, writes);
    });
  }

  /**
   * Refuses an append whose prewrite would fit into a request, but not its commit. That names the
   * placeholder three more times.
   */
  private CompletableFuture<Void> requireCommitFits(KeyWrite primary, long deadlineNanos) {
    RequestLimits needed = RequestLimits.forBytes(
        primary.isAppend() ? primary.weight() + 3 * primary.key().length() + COMMIT_BYTES : 0);
    return requests.limits(needed, deadlineNanos).thenAccept(allowed -> {
      if (!allowed.covers(needed)) {
        throw TxnRules.refusal(RefusalCode.REQUEST_TOO_LARGE, "etcdserver: request is too large")
            .orElseThrow();
      }
    });
  }

  /**
   * Returns the write of the primary key. An append must be it. A blind write costs its region a
   * dedupe record.
   */
  static KeyWrite primary(List<KeyWrite> writes) {
    return writes.stream()
        .filter(KeyWrite::isAppend)
        .findFirst()
        .or(() -> writes.stream().filter(write -> !write.blind()).findFirst())
        .orElse(writes.get(0));
  }

  private CompletableFuture<Long> atOnce(
      Attempt attempt, Head head, Part part, long deadlineNanos) {
    return requests.atOnce(head, part, deadlineNanos).thenCompose(event -> {
      if (event instanceof CommitEvent.Moved) {
        return send(
            attempt,
            head.id().start(),
            part.writes(),
            part.reads(),
            CompletableFuture.allOf(),
            deadlineNanos);
      }
      Verdict verdict;
      if (event instanceof CommitEvent.Committed committed) {
        verdict = new Done(committed.revision());
      } else if (event instanceof CommitEvent.Locked locked) {
        verdict = new Conflict("another transaction holds a lock", locked.locks());
      } else if (event instanceof CommitEvent.Conflicted conflicted) {
        verdict = new Conflict(conflicted);
      } else if (event instanceof CommitEvent.Refused refused) {
        verdict = new Refusal(refused.code(), refused.message());
      } else {
        throw new IllegalStateException("a one-phase transaction returned " + event);
      }
      return Verdicts.revision(requests, head.id(), verdict, part.writes());
    });
  }

  /** Removes the reads of written keys, which have a write lock anyway. */
  private static List<KeyRange> unwritten(List<KeyRange> readSet, List<KeyWrite> writes) {
    List<KeyRange> kept = new ArrayList<>(readSet);
    if (kept.stream().anyMatch(KeyRange::isSingle)) {
      Set<Bytes> written = writes.stream().map(KeyWrite::key).collect(Collectors.toSet());
      kept.removeIf(range -> range.isSingle() && written.contains(range.start()));
    }
    return kept;
  }
}
