package io.quorate.region.oracle;

import java.util.Optional;

/** Holds the newest oracle state that a store has seen. Rejects older responses. Thread-safe. */
public final class OracleMemory {
  private volatile OracleState newest;
  private volatile long lastingRetriesFrom = Long.MAX_VALUE;

  /**
   * Creates the initial state of a store.
   *
   * @param highestRevision highest revision in the store's own data; 0 for an empty store
   */
  public OracleMemory(long highestRevision) {
    this.newest = new OracleState(highestRevision, 0, 0, 0);
  }

  public OracleState newest() {
    return newest;
  }

  /** See {@link Oracle#lastingRetriesFrom}. */
  public long lastingRetriesFrom() {
    return lastingRetriesFrom;
  }

  /**
   * Accepts or rejects the response to a {@code current()} request.
   *
   * @param seenAtRequest {@code newest().revision()} when the request was sent; the response must
   *     not be below it
   * @return reason why the response is outdated and must be dropped; empty if it was accepted
   */
  public synchronized Optional<String> acceptCurrent(OracleState response, long seenAtRequest) {
    return accept(response, response.revision() < seenAtRequest, seenAtRequest);
  }

  /**
   * Accepts or rejects the response to a {@code next(n)} request.
   *
   * @param seenAtRequest {@code newest().revision()} when the request was sent; all assigned
   *     revisions must be above it
   * @return reason why the response is outdated and must be dropped; empty if it was accepted
   */
  public synchronized Optional<String> acceptNext(RevisionBatch response, long seenAtRequest) {
    return accept(response.state(), response.first() <= seenAtRequest, seenAtRequest);
  }

  private Optional<String> accept(OracleState response, boolean belowSeen, long seenAtRequest) {
    if (response.term() < newest.term()) {
      return Optional.of(
          "oracle response of term " + response.term() + " is older than term " + newest.term());
    }
    if (belowSeen) {
      return Optional.of(
          "oracle response " + response.revision() + " is not above " + seenAtRequest
              + ", a revision seen before the request; check that this is the right placement driver and that it has its data");
    }
    // Responses of one term may arrive out of order, so each field keeps its maximum.
    newest = new OracleState(
        Math.max(response.revision(), newest.revision()),
        Math.max(response.compacted(), newest.compacted()),
        Math.max(response.authRevision(), newest.authRevision()),
        response.term());
    lastingRetriesFrom = Math.min(lastingRetriesFrom, response.revision());
    return Optional.empty();
  }
}
