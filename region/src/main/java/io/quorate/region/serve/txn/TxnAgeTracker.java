package io.quorate.region.serve.txn;

import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks how long this leader has seen locks of each transaction, and until when the coordinator
 * counts as alive. Thread-safe.
 */
/*
 * A new leader starts without any data, so that no transaction expires too early. If a live coordinator is taken for
 * dead, this costs a retry: only the log decides whether a transaction commits.
 */
public final class TxnAgeTracker {
  /**
   * State of a transaction with locks in this region.
   *
   * @param since when its locks were first seen
   * @param aliveUntil end of the time that the last heartbeat covers; {@code since} without a
   *     heartbeat
   */
  private record Known(long since, long aliveUntil) {}

  private final RegionContext context;
  private final Map<TxnId, Known> known = new ConcurrentHashMap<>();

  public TxnAgeTracker(RegionContext context) {
    this.context = context;
  }

  boolean isEmpty() {
    return known.isEmpty();
  }

  void clear() {
    known.clear();
  }

  /** Starts the age of new transactions, and removes all that are not in the set. */
  void retain(Set<TxnId> present, long now) {
    present.forEach(txn -> known.putIfAbsent(txn, new Known(now, now)));
    known.keySet().retainAll(present);
  }

  /** Returns the milliseconds since this leader first saw locks of the transaction. */
  public long age(TxnId txn) {
    Known seen = known.get(txn);
    return seen == null ? 0 : Math.max(0, context.now() - seen.since()) / 1_000_000;
  }

  /** Returns the milliseconds until the transaction expires without a further heartbeat. */
  long ttlLeft(WriteLock primary, long now) {
    Known seen = known.computeIfAbsent(primary.txn(), txn -> new Known(now, now));
    long end = Math.max(
        seen.since() + primary.lockHolder().ttlMillis() * 1_000_000L - now,
        seen.aliveUntil() - now);
    return Math.max(0, end) / 1_000_000;
  }

  /**
   * Records a heartbeat of the coordinator. The transaction counts as alive at least until the
   * given time.
   */
  void heartbeat(TxnId txn, long now, long until) {
    known.merge(
        txn,
        new Known(now, until),
        (seen, reported) -> new Known(
            seen.since(),
            reported.aliveUntil() - seen.aliveUntil() > 0 ? until : seen.aliveUntil()));
  }
}
