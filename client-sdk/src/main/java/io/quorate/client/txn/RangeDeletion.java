package io.quorate.client.txn;

import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to delete ranges of any size at one revision, together with the other writes and the
 * reads of their transaction. It locks the ranges in each region, counts the keys under the locks,
 * gives each lock the position of its first event, and commits. The regions then write the
 * tombstones step by step. The first possible key of the first range has a lock of its own, the
 * primary, so that one small entry decides. Used once.
 */
final class RangeDeletion {
  /** Number of regions that count their keys at the same time. */
  private static final int PARTS_AT_ONCE = 8;

  /**
   * What one operation deletes.
   *
   * @param ranges in key order. Neither a range nor its start may be empty
   * @param sub position of the first event
   * @param maxKeys number of the positions that belong to the operation
   */
  record Ranges(List<KeyRange> ranges, int sub, int maxKeys) {
    boolean contains(Part part) {
      return !part.writes().isEmpty()
          && ranges.stream().anyMatch(range -> range.contains(part.key()));
    }
  }

  /** @param deleted the number of keys, by the place of the operation */
  record Done(Committer.Done commit, Map<Integer, Long> deleted) {}

  private final CommitSession.Context context;
  private final CommitRequests requests;
  private final Map<Integer, Ranges> deletions;
  private final long deadlineNanos;

  /** Written by one step after the other, and read after the last. */
  private final Map<Integer, Long> deleted = new HashMap<>();

  private volatile @Nullable Throwable failure;

  /** @param deletions by the places of their operations; no two overlap */
  RangeDeletion(CommitSession.Context context, Map<Integer, Ranges> deletions, long deadlineNanos) {
    this.context = context;
    this.requests = context.requests();
    this.deletions = deletions;
    this.deadlineNanos = deadlineNanos;
  }

  /**
   * Runs the attempt. Fails with {@link ConflictException} if another one may succeed.
   *
   * @param writes of keys outside the ranges
   */
  CompletableFuture<Done> run(
      Attempt attempt, long start, List<KeyWrite> writes, List<KeyRange> reads) {
    Ranges first = deletions.values().iterator().next();
    TransactionId id =
        new TransactionId(attempt.id(), start, first.ranges().getFirst().start());
    List<KeyRange> accessed = Stream.of(
            ranges(), reads.stream(), writes.stream().map(KeyWrite::keys))
        .flatMap(Function.identity())
        .toList();
    Head head = new Head(id, context.limits().lockTtl().toMillis(), List.of(span(accessed)));
    CompletableFuture<Done> done = divide(
            new KeyWrite(id.primary(), null, 0, first.sub()).asBlind(), writes, reads)
        .thenCompose(parts -> new CommitSession(
                context.with(attempt.authorization()),
                head,
                deadlineNanos,
                locked -> number(head, locked))
            .run(parts))
        .thenCompose(verdict -> {
          Throwable cause = failure;
          return cause != null && verdict instanceof CommitStep.NotDone
              ? CompletableFuture.failedFuture(cause)
              : Verdicts.revision(requests, id, verdict, writes);
        })
        .thenApply(revision -> new Done(new Committer.Done(id, revision), deleted));
    return ConflictException.accessing(done, () -> accessed);
  }

  private Stream<KeyRange> ranges() {
    return deletions.values().stream().flatMap(deletion -> deletion.ranges().stream());
  }

  private static KeyRange span(List<KeyRange> ranges) {
    return new KeyRange(
        ranges.stream().map(KeyRange::start).min(Comparator.naturalOrder()).orElseThrow(),
        ranges.stream().map(KeyRange::end).max(KeyRange::compareEnds).orElseThrow());
  }

  private CompletableFuture<List<Part>> divide(
      KeyWrite primary, List<KeyWrite> writes, List<KeyRange> reads) {
    List<CompletableFuture<List<Part>>> all = new ArrayList<>();
    all.add(CompletableFuture.completedFuture(List.of(Part.of(List.of(primary), List.of()))));
    ranges()
        .map(range ->
            range.contains(primary.key()) ? new KeyRange(primary.key().next(), range.end()) : range)
        .filter(range -> !range.isEmpty())
        .forEach(range -> all.add(parts(requests, range, deadlineNanos)));
    all.add(
        new RegionPartitioner(requests, context.limits().partBytes(), writes, reads, deadlineNanos)
            .partition());
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(_ -> all.stream().flatMap(parts -> parts.join().stream()).toList());
  }

  /** Divides a deleted range by the current routes. */
  static CompletableFuture<List<Part>> parts(
      CommitRequests requests, KeyRange range, long deadlineNanos) {
    return requests
        .pieces(range, deadlineNanos)
        .thenApply(pieces -> pieces.stream()
            .map(piece -> Part.of(List.of(KeyWrite.deleteRange(piece.range())), List.of()))
            .toList());
  }

  /** Counts the keys of the locked parts, and numbers those of each deletion in key order. */
  private CompletableFuture<Void> number(Head head, List<Part> locked) {
    return requests
        .current(deadlineNanos)
        .thenCompose(revision -> {
          CompletableFuture<Void> done = CompletableFuture.allOf();
          for (Map.Entry<Integer, Ranges> deletion : deletions.entrySet()) {
            List<Part> parts = locked.stream()
                .filter(deletion.getValue()::contains)
                .sorted(Comparator.comparing(Part::key))
                .toList();
            for (int from = 0; from < parts.size(); from += PARTS_AT_ONCE) {
              List<Part> some = parts.subList(from, Math.min(parts.size(), from + PARTS_AT_ONCE));
              done = done.thenCompose(_ -> number(head, deletion, some, revision));
            }
          }
          return done;
        })
        .whenComplete((done, failed) -> failure = failed == null ? null : Futures.cause(failed));
  }

  private CompletableFuture<Void> number(
      Head head, Map.Entry<Integer, Ranges> deletion, List<Part> parts, long revision) {
    // These reads pass the transaction's own locks as any other read does.
    RangeOptions options = RangeOptions.DEFAULT.withCountOnly().at(revision).withBelowCompacted();
    List<CompletableFuture<RangeResult>> counts = parts.stream()
        .map(part -> requests.range(part.span(), options, /* yields= */ false, deadlineNanos))
        .toList();
    Ranges ranges = deletion.getValue();
    return CompletableFuture.allOf(counts.toArray(CompletableFuture[]::new))
        .thenCompose(counted -> {
          List<CompletableFuture<Void>> numbered = new ArrayList<>();
          for (int i = 0; i < parts.size(); i++) {
            long before = deleted.getOrDefault(deletion.getKey(), 0L);
            long count = counts.get(i).join().count();
            if (before + count > ranges.maxKeys()) {
              throw TxnRules.tooLarge("quorate: this deletion may have at most " + ranges.maxKeys()
                  + " keys; divide the range");
            }
            int sub = ranges.sub() + (int) before;
            if (count > 0 && sub > parts.get(i).writes().getFirst().sub()) {
              numbered.add(startAt(head, parts.get(i), sub));
            }
            deleted.put(deletion.getKey(), before + count);
          }
          return CompletableFuture.allOf(numbered.toArray(CompletableFuture[]::new));
        });
  }

  private CompletableFuture<Void> startAt(Head head, Part part, int sub) {
    return requests
        .prewrite(head, Part.of(List.of(part.writes().get(0).at(sub)), List.of()), deadlineNanos)
        .thenAccept(event -> {
          if (!(event instanceof CommitEvent.Prewritten)) {
            throw new ConflictException(
                new CommitStep.Conflict("the lock on the range was lost", List.of()));
          }
        });
  }
}
