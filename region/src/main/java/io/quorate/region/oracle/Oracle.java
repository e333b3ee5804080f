package io.quorate.region.oracle;

import io.quorate.model.Protocol;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's revision oracle as a store sees it. The store implements it over gRPC; tests
 * simulate it.
 *
 * <p>Every response contains a revision that was determined after the request was sent, by a PD
 * leader whose leadership was confirmed after that. {@link OracleMemory} drops responses of an
 * older term, or with a smaller revision than already seen. Every future completes: a request
 * without a response in time fails with {@link OracleException}, and its revisions are lost.
 *
 * <p>Thread-safe; never blocks. Continuations run on the implementation's threads and must be
 * short.
 */
public interface Oracle {
  /**
   * Requests {@code count} new revisions, 1 or more. They are greater than every revision assigned
   * before the call, anywhere.
   */
  CompletableFuture<RevisionBatch> next(int count);

  /**
   * Same as {@link #next(int)}, for traced requests.
   *
   * @param traces W3C traceparent of each
   */
  default CompletableFuture<RevisionBatch> next(int count, List<String> traces) {
    return next(count);
  }

  /**
   * Requests the current state. Its revision is at least every revision assigned before the call,
   * anywhere.
   */
  CompletableFuture<OracleState> current();

  /**
   * Same as {@link #current()}, for traced requests.
   *
   * @param traces W3C traceparent of each
   */
  default CompletableFuture<OracleState> current(List<String> traces) {
    return current();
  }

  /**
   * Reads the revision of a PD member in this process that believes that it leads; empty if there
   * is none. Only its revision and its term are set. The revision may be used if a later
   * {@link #current} returns the same term.
   */
  default Optional<OracleState> unconfirmed() {
    return Optional.empty();
  }

  /** Requests the ages of revisions. The default knows none. */
  default CompletableFuture<RevisionAges> ages() {
    return current().thenApply(state -> new RevisionAges(List.of(), state.revision(), Set.of()));
  }

  /**
   * Returns the newest state that this store has seen in any response, without a request. It
   * includes every completed response.
   */
  OracleState newestKnown();

  /** Returns a feature level that the cluster has reached. */
  default long featureLevel() {
    return Protocol.FEATURE_LEVEL_MIN;
  }

  /**
   * Returns the first current revision that this process has seen; {@code Long.MAX_VALUE} before
   * that. Release 0.3 and older, which forget retries early, have applied no later revision.
   */
  default long lastingRetriesFrom() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns whether the run of a restore or migration fills the namespace, as of every completed
   * response.
   */
  default boolean isFilledBy(long run) {
    return false;
  }

  /** Returns the oracle whose states carry the compacted revision of a namespace. */
  default Oracle in(int namespace) {
    return this;
  }
}
