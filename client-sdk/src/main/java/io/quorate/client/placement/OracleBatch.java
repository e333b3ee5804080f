package io.quorate.client.placement;

import io.quorate.model.Protocol;
import java.util.ArrayList;
import java.util.List;

/** Content of one request to the revision oracle. Confined to the placement client's loop. */
final class OracleBatch {
  /** Highest revision known when the request was sent. Responses must not be below it. */
  final long known;

  final long sentNanos;
  final List<OracleWaiter> currents = new ArrayList<>();
  final List<OracleWaiter> nexts = new ArrayList<>();
  long currentId;
  long nextId;
  int nextCount;

  OracleBatch(long known, long sentNanos) {
    this.known = known;
    this.sentNanos = sentNanos;
  }

  /**
   * Returns whether PD accepts the request with the waiter's revisions added. The first waiter
   * always fits.
   */
  boolean hasCapacityFor(OracleWaiter waiter) {
    return nexts.isEmpty() || waiter.count <= Protocol.MAX_REVISIONS_PER_REQUEST - nextCount;
  }

  boolean isDone() {
    return currents.isEmpty() && nexts.isEmpty();
  }
}
