package io.quorate.client.txn;

import io.quorate.client.txn.LockRequests.Reserve;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Reserves the keys of a transaction at the leaders of their regions, before it takes its start
 * revision. Other writes of these keys then wait, so the attempt meets no new conflict. A
 * reservation is only a hint: the commit checks the reads as always, and an attempt also runs if
 * its reservation has failed. Thread-safe.
 */
/* Regions are reserved in key order, and a transaction never waits while it holds a later region. So there is no circular wait. */
record RangeReserver(CommitRequests requests, LockResolver resolver, long ttlMillis) {

  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Returns a future that completes when the next attempt may start. It takes over the reservation
   * of the failed one.
   */
  CompletableFuture<Void> reserve(Attempt failed, Attempt next, long deadlineNanos) {
    CompletableFuture<Boolean> kept = failed.reserved().equals(next.reserved())
        ? renew(failed, next, deadlineNanos)
            .thenCompose(all -> all
                ? CompletableFuture.completedFuture(true)
                : release(next).thenApply(done -> false))
        : release(failed).thenApply(done -> false);
    return kept.thenCompose(all -> all ? CompletableFuture.allOf() : acquire(next, deadlineNanos));
  }

  private CompletableFuture<Boolean> renew(Attempt failed, Attempt next, long deadlineNanos) {
    return inEachRegion(
        next,
        ranges -> new Reserve(
            ranges,
            next.reserved().writtenIn(ranges),
            next.id(),
            failed.id(),
            next.since(),
            ttlMillis,
            0),
        deadlineNanos);
  }

  private CompletableFuture<Void> acquire(Attempt attempt, long deadlineNanos) {
    return parts(attempt, deadlineNanos).thenCompose(parts -> {
      CompletableFuture<Void> done = CompletableFuture.allOf();
      for (Part part : parts) {
        Reserve request = new Reserve(
            part.reads(),
            attempt.reserved().writtenIn(part.reads()),
            attempt.id(),
            Bytes.EMPTY,
            attempt.since(),
            ttlMillis,
            LockResolver.TIMEOUT_MILLIS);
        done = done.thenCompose(before -> await(request, deadlineNanos));
      }
      return done;
    });
  }

  private CompletableFuture<Void> await(Reserve request, long deadlineNanos) {
    return resolver
        .reserve(request, deadlineNanos)
        // After a split, for example. The next attempt reserves by the new routes.
        .exceptionally(failure -> true)
        .thenCompose(over -> over || deadlineNanos - System.nanoTime() <= 0
            ? CompletableFuture.allOf()
            : await(request, deadlineNanos));
  }

  /**
   * Ends the reservation of an attempt. The future never fails: a reservation also ends by itself.
   */
  CompletableFuture<Boolean> release(Attempt attempt) {
    return attempt.reserved().isEmpty()
        ? CompletableFuture.completedFuture(true)
        : inEachRegion(
            attempt,
            ranges -> new Reserve(ranges, List.of(), attempt.id(), Bytes.EMPTY, 0, 0, 0),
            System.nanoTime() + RELEASE_NANOS);
  }

  /** Sends a request to all regions at once, and returns whether all have accepted it. */
  private CompletableFuture<Boolean> inEachRegion(
      Attempt attempt, Function<List<KeyRange>, Reserve> request, long deadlineNanos) {
    return parts(attempt, deadlineNanos)
        .thenCompose(parts -> {
          CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
          for (Part part : parts) {
            all = all.thenCombine(
                resolver.reserve(request.apply(part.reads()), deadlineNanos), Boolean::logicalAnd);
          }
          return all;
        })
        .exceptionally(failure -> false);
  }

  private CompletableFuture<List<Part>> parts(Attempt attempt, long deadlineNanos) {
    return new RegionPartitioner(
            requests, Integer.MAX_VALUE, List.of(), attempt.reserved().ranges(), deadlineNanos)
        .partition();
  }
}
