package io.quorate.client.txn;

import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An etcd-style transaction that has been evaluated at a start revision, and has written nothing
 * yet. Owned by one attempt.
 *
 * @param direct results of plain reads by position of the operation
 * @param readSet ranges that must not change before the commit
 * @param firstSubs the first sub-revision of each large deletion, by its place
 */
record AttemptPlan(
    StartReads reads,
    TxnPath path,
    StartState state,
    Map<Integer, RangeResult> direct,
    List<KeyRange> readSet,
    List<KeyWrite> writes,
    LargeDeletions large,
    Map<Integer, Integer> firstSubs) {

  /**
   * Reads what the compares and then the chosen branches need. Fails if these cannot be executed.
   */
  static CompletableFuture<AttemptPlan> of(Txn txn, StartReads reads) {
    StartState state = new StartState();
    return choosePath(txn, reads, state).thenCompose(path -> of(path, reads, state));
  }

  static CompletableFuture<AttemptPlan> of(TxnPath path, StartReads reads, StartState state) {
    return of(path, LargeDeletions.NONE, reads, state);
  }

  static CompletableFuture<AttemptPlan> of(
      TxnPath path, LargeDeletions large, StartReads reads, StartState state) {
    TxnReads needed = TxnReads.ofPath(path, large);
    return ConflictException.accessing(reads.fetch(needed, state), needed::readSet)
        .thenApply(direct -> {
          Optional<RefusedException> refused = TxnRun.check(path, state);
          if (refused.isPresent()) {
            throw refused.get();
          }
          TxnRun.Ran ran = TxnRun.run(
              path,
              state,
              direct,
              reads.start(),
              large,
              TxnRun.Evaluated.NOTHING,
              reads.requests()::newId);
          List<KeyRange> readSet = needed.readSet(direct);
          ReadSet read = new ReadSet(readSet);
          List<KeyWrite> writes = ran.writes().stream()
              .map(write -> write.evaluated() != null && !read.contains(write.key())
                  ? write.asBlind()
                  : write)
              .toList();
          return new AttemptPlan(
              reads, path, state, direct, readSet, writes, large, ran.firstSubs());
        });
  }

  static CompletableFuture<TxnPath> choosePath(Txn txn, StartReads reads, StartState into) {
    TxnReads compared = TxnReads.ofCompares(txn);
    return ConflictException.accessing(
            reads.fetch(compared, into), () -> List.copyOf(compared.whole().keySet()))
        .thenApply(none -> TxnPath.of(txn, into::meets));
  }

  /**
   * Returns the writes, and marks as blind those of contended keys that the transaction has not
   * read. Other puts are not marked, since a blind primary costs its region a dedupe record.
   */
  List<KeyWrite> writes(Predicate<Bytes> contended) {
    if (writes.stream().map(KeyWrite::key).noneMatch(contended)) {
      return writes;
    }
    ReadSet read = new ReadSet(
        Stream.concat(readSet.stream(), TxnReads.ofPath(path, large).whole().keySet().stream())
            .toList());
    return writes.stream()
        .map(write ->
            contended.test(write.key()) && !read.contains(write.key()) ? write.asBlind() : write)
        .toList();
  }

  /** Returns the large deletions by their places. */
  Map<Integer, RangeDeletion.Ranges> deletions() {
    Map<Integer, RangeDeletion.Ranges> all = new TreeMap<>();
    firstSubs.forEach((place, sub) -> all.put(
        place,
        new RangeDeletion.Ranges(
            Objects.requireNonNull(large.byPlace().get(place)), sub, large.subsEach())));
    return all;
  }

  /**
   * Returns the response for the commit revision, or for the start revision if nothing is written.
   */
  TxnResult result(long revision, TxnRun.Evaluated evaluated) {
    return TxnRun.run(path, state, direct, revision, large, evaluated, () -> Bytes.EMPTY)
        .result();
  }
}
