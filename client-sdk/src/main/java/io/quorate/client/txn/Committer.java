package io.quorate.client.txn;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RefusedException;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.client.txn.CommitStep.Refusal;
import io.quorate.client.txn.CommitStep.Verdict;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Commits the reads and writes of one attempt: by one log entry if they are in one region,
 * otherwise in two phases. Thread-safe.
 */
final class Committer {
  /** Upper bound for the size of a commit request without its keys and its append. */
  private static final int COMMIT_BYTES = 256;

  /**
   * Heartbeats need a lock on the primary key. So only the first attempts of a small transaction
   * use a last agent.
   */
  private static final int LAST_AGENT_ATTEMPTS = 3;

  private static final int LAST_AGENT_WRITES = 16;

  /** A committed attempt with its commit revision. */
  record Done(TransactionId id, long revision) {}

  private final CommitSession.Context context;
  private final CommitRequests requests;
  private final TransactionLimits limits;
  private final RetryBackoff retryBackoff;
  private final HotKeys hotKeys = new HotKeys();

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
   * @return fails with {@link ConflictException} if the transaction can run again
   */
  CompletableFuture<Done> commit(
      Attempt attempt,
      long start,
      List<KeyWrite> writes,
      List<KeyRange> readSet,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    return ConflictException.accessing(
            send(attempt, start, writes, readSet, condition, deadlineNanos),
            () -> Stream.concat(readSet.stream(), writes.stream().map(ConflictException::mayLock))
                .toList())
        .thenApply(done -> {
          retryBackoff.onCommitted(attempt);
          return done;
        });
  }

  private CompletableFuture<Done> send(
      Attempt attempt,
      long start,
      List<KeyWrite> writes,
      List<KeyRange> readSet,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    List<KeyRange> reads = unwritten(readSet, writes);
    retryBackoff.giveBack(attempt, attempt.unusedKeys(writes, reads));
    writes.stream()
        .filter(write -> write.blind() && attempt.contended().containsKey(write.key()))
        .forEach(write -> hotKeys.onConflict(write.key()));
    KeyWrite primary = primary(writes);
    return requireCommitFits(primary, deadlineNanos)
        .thenCompose(fits -> new RegionPartitioner(
                requests, limits.partBytes(), writes, reads, deadlineNanos)
            .partition())
        .thenCompose(parts -> parts.size() == 1 && !primary.isAppend()
            ? condition.thenCompose(met ->
                atOnce(attempt, head(attempt, start, primary, parts), parts.get(0), deadlineNanos))
            : lastAgent(attempt, writes, parts)
                .map(last -> condition.thenCompose(met -> withLastAgent(
                    attempt, start, last, sharing(attempt, parts, last), deadlineNanos)))
                .orElseGet(() -> inTwoPhases(
                    attempt,
                    head(attempt, start, primary, parts),
                    sharing(attempt, parts, Part.of(List.of(primary), List.of())),
                    condition,
                    deadlineNanos)));
  }

  private Head head(Attempt attempt, long start, KeyWrite primary, List<Part> parts) {
    return new Head(
        new TransactionId(attempt.id(), start, primary.key()),
        limits.lockTtl().toMillis(),
        Part.spans(parts));
  }

  /** Returns whether a blind write of the key can be a last agent, because it had conflicts. */
  boolean isHot(Attempt attempt, Bytes key) {
    return attempt.contended().containsKey(key) || hotKeys.conflicts(key) > 0;
  }

  /**
   * Returns the writes that the attempt need not lock: the hot blind puts and updates of one
   * region. That is the region of the append, which must assign the revision; without an append, it
   * is that of the key with the most conflicts.
   */
  private Optional<Part> lastAgent(Attempt attempt, List<KeyWrite> writes, List<Part> parts) {
    if (attempt.number() > LAST_AGENT_ATTEMPTS || writes.size() > LAST_AGENT_WRITES) {
      return Optional.empty();
    }
    List<KeyWrite> hot = writes.stream()
        .filter(write -> write.blind() && !write.isDeletion() && !write.isAppend())
        .filter(write -> isHot(attempt, write.key()))
        .toList();
    Predicate<KeyWrite> joins = hot::contains;
    return writes.stream()
        .filter(KeyWrite::isAppend)
        .findFirst()
        .or(() ->
            hot.stream().max(Comparator.comparingLong(write -> hotKeys.conflicts(write.key()))))
        .flatMap(deciding -> parts.stream()
            .filter(part -> part.writes(deciding.key()))
            .findFirst()
            .map(part -> part.keeping(joins.or(deciding::equals)).writes()))
        .filter(unlocked -> unlocked.stream().anyMatch(hot::contains))
        .map(unlocked -> Part.of(unlocked, List.of()));
  }

  /** Lets the hot updates outside the deciding part share their locks with those of others. */
  private List<Part> sharing(Attempt attempt, List<Part> parts, Part deciding) {
    Predicate<KeyWrite> shares = write ->
        write.isBlindUpdate() && !deciding.writes(write.key()) && isHot(attempt, write.key());
    return parts.stream()
        .map(part -> part.writes().stream().noneMatch(shares)
            ? part
            : Part.of(
                part.writes().stream()
                    .map(write -> write.withSharing(shares.test(write)))
                    .toList(),
                part.reads()))
        .toList();
  }

  /** Locks all other keys, and then commits by the writes of the hot keys. */
  private CompletableFuture<Done> withLastAgent(
      Attempt attempt, long start, Part last, List<Part> whole, long deadlineNanos) {
    List<Part> parts = whole.stream()
        .map(part -> part.keeping(write -> !last.writes(write.key())))
        .filter(part -> !part.writes().isEmpty() || !part.reads().isEmpty())
        .collect(Collectors.toCollection(ArrayList::new));
    KeyWrite primary = last.keeping(write -> !write.isAppend()).writes().get(0);
    Head head = head(attempt, start, primary, parts);
    parts.add(last);
    return new CommitSession(
            context.with(attempt.authorization()),
            head,
            deadlineNanos,
            locked -> CompletableFuture.allOf())
        .run(parts, /* lastAgent= */ true)
        .thenCompose(verdict -> verdict instanceof CommitStep.Unknown unknown
            // Without its id: the primary shows no status while this commit may still arrive.
            ? CompletableFuture.failedFuture(new OutcomeUnknownException(
                "the outcome of the transaction is unknown: " + unknown.why()))
            : result(head.id(), verdict, whole));
  }

  private CompletableFuture<Done> inTwoPhases(
      Attempt attempt,
      Head head,
      List<Part> parts,
      CompletableFuture<Void> condition,
      long deadlineNanos) {
    CommitSession session = new CommitSession(
        context.with(attempt.authorization()), head, deadlineNanos, locked -> condition);
    CompletableFuture<CommitStep.Verdict> outcome = session.run(parts);
    session.abortOnFailure(condition);
    return outcome.thenCompose(verdict -> {
      if (condition.isCompletedExceptionally()) {
        condition.join();
      }
      return result(head.id(), verdict, parts);
    });
  }

  private CompletableFuture<Done> result(TransactionId id, Verdict verdict, List<Part> parts) {
    List<KeyWrite> writes = verdict instanceof Conflict
        ? parts.stream().flatMap(part -> part.writes().stream()).toList()
        : List.of();
    return Verdicts.revision(requests, id, verdict, writes)
        .thenApply(revision -> new Done(id, revision));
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
   * dedupe record, and an update could not share its lock.
   */
  private static KeyWrite primary(List<KeyWrite> writes) {
    return writes.stream()
        .filter(KeyWrite::isAppend)
        .findFirst()
        .or(() -> writes.stream().filter(write -> !write.blind()).findFirst())
        .or(() -> writes.stream().filter(write -> !write.isBlindUpdate()).findFirst())
        .orElse(writes.get(0));
  }

  private CompletableFuture<Done> atOnce(
      Attempt attempt, Head head, Part part, long deadlineNanos) {
    return requests
        .with(attempt.authorization())
        .atOnce(head, part, deadlineNanos)
        .thenCompose(event -> {
          if (event instanceof CommitEvent.Moved) {
            return send(
                attempt,
                head.id().start(),
                part.writes(),
                part.reads(),
                CompletableFuture.allOf(),
                deadlineNanos);
          }
          Verdict verdict = switch (event) {
            case CommitEvent.Committed committed -> new CommitStep.Done(committed.revision());
            case CommitEvent.Locked locked ->
              new Conflict("another transaction holds a lock", locked.locks());
            case CommitEvent.Conflicted conflicted -> new Conflict(conflicted);
            case CommitEvent.Refused refused -> new Refusal(refused.code(), refused.message());
            default -> throw new IllegalStateException("a one-phase transaction returned " + event);
          };
          return result(head.id(), verdict, List.of(part));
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
