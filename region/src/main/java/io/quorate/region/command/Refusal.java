package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.TxnKeyError;
import java.util.List;

/**
 * Reason why the state does not allow a request. The messages are etcd's, since its clients compare
 * them (etcd api/v3rpc/rpctypes/error.go).
 *
 * @param code code for programs
 * @param message text for users and etcd clients
 * @param compacted compacted revision, with {@code COMPACTED}
 * @param txnKeyError details of a transaction conflict
 */
public record Refusal(RefusalCode code, String message, long compacted, TxnKeyError txnKeyError) {
  public static final Refusal FUTURE_REVISION =
      of(RefusalCode.FUTURE_REVISION, "etcdserver: mvcc: required revision is a future revision");
  public static final Refusal LEASE_NOT_FOUND =
      of(RefusalCode.LEASE_NOT_FOUND, "etcdserver: requested lease not found");
  public static final Refusal LEASE_EXISTS =
      of(RefusalCode.LEASE_EXISTS, "etcdserver: lease already exists");
  public static final Refusal LEASE_TTL_TOO_LARGE =
      of(RefusalCode.LEASE_TTL_TOO_LARGE, "etcdserver: too large lease TTL");
  public static final Refusal KEY_NOT_FOUND =
      of(RefusalCode.KEY_NOT_FOUND, "etcdserver: key not found");
  public static final Refusal KEY_NOT_PROVIDED =
      of(RefusalCode.KEY_NOT_PROVIDED, "etcdserver: key is not provided");
  public static final Refusal VALUE_PROVIDED =
      of(RefusalCode.VALUE_PROVIDED, "etcdserver: value is provided");
  public static final Refusal LEASE_PROVIDED =
      of(RefusalCode.LEASE_PROVIDED, "etcdserver: lease is provided");
  public static final Refusal DUPLICATE_KEY =
      of(RefusalCode.DUPLICATE_KEY, "etcdserver: duplicate key given in txn request");
  public static final Refusal TOO_MANY_OPERATIONS =
      of(RefusalCode.TOO_MANY_OPERATIONS, "etcdserver: too many operations in txn request");
  public static final Refusal REQUEST_TOO_LARGE =
      of(RefusalCode.REQUEST_TOO_LARGE, "etcdserver: request is too large");
  public static final Refusal INVALID_SORT_OPTION =
      of(RefusalCode.INVALID_SORT_OPTION, "etcdserver: invalid sort option");

  public static final Refusal NO_SPACE =
      of(RefusalCode.NO_SPACE, "etcdserver: mvcc: database space exceeded");

  public static final Refusal TOO_MANY_LEASES = of(
      RefusalCode.NO_SPACE,
      "quorate: the memory for leases is in use; revoke leases, share one among keys, or raise --memory");

  public static final Refusal ROLLED_BACK =
      of(RefusalCode.ROLLED_BACK, "quorate: the transaction was rolled back");
  public static final Refusal TXN_UNKNOWN =
      of(RefusalCode.TXN_UNKNOWN, "quorate: the transaction record was already deleted");

  /** Creates a refusal that concerns no transaction. */
  public Refusal(RefusalCode code, String message, long compacted) {
    this(code, message, compacted, TxnKeyError.NONE);
  }

  private static Refusal of(RefusalCode code, String message) {
    return of(code, message, TxnKeyError.NONE);
  }

  private static Refusal of(RefusalCode code, String message, TxnKeyError txnKeyError) {
    return new Refusal(code, message, 0, txnKeyError);
  }

  public static Refusal compacted(long compacted) {
    return new Refusal(
        RefusalCode.COMPACTED, "etcdserver: mvcc: required revision has been compacted", compacted);
  }

  public static Refusal locked(List<Lock> locks) {
    return of(
        RefusalCode.LOCKED,
        "quorate: the key is locked by a distributed transaction",
        new TxnKeyError.Locks(locks));
  }

  public static Refusal conflict(Bytes key, long revision) {
    return of(
        RefusalCode.WRITE_CONFLICT,
        "quorate: key " + key + " was written at revision " + revision
            + ", after the transaction began",
        new TxnKeyError.Conflict(key, revision));
  }

  /** Another request comes first at the key. */
  public static Refusal behindOlderWaiter(Bytes key) {
    return of(
        RefusalCode.WRITE_CONFLICT,
        "quorate: an older transaction waits for the lock on key " + key,
        new TxnKeyError.Conflict(key, 0));
  }

  /**
   * A transaction has reserved this key of a write. The client waits for the key, and repeats the
   * write.
   */
  public static Refusal reserved(Bytes key) {
    return of(
        RefusalCode.LOCKED,
        "quorate: a transaction has reserved the key",
        new TxnKeyError.Conflict(key, 0));
  }

  /** The key of an append at this revision lies after the end of the region. */
  static Refusal sequenceMoved(Bytes regionEnd, long revision) {
    return of(
        RefusalCode.SEQUENCE_MOVED,
        "quorate: the key of revision " + revision + " is in a later region",
        new TxnKeyError.Conflict(regionEnd, revision));
  }

  public static Refusal commitTooLow(long minCommit) {
    return of(
        RefusalCode.COMMIT_TOO_LOW,
        "quorate: the commit revision must be at least " + minCommit,
        new TxnKeyError.TooLow(minCommit));
  }

  public static Refusal committed(long revision) {
    return of(
        RefusalCode.TXN_COMMITTED,
        "quorate: the transaction was committed at revision " + revision,
        new TxnKeyError.Committed(revision));
  }

  public static Refusal belowGcSafePoint(long start) {
    return of(
        RefusalCode.BELOW_FLOOR,
        "quorate: the transaction is too old to check for write conflicts, start revision " + start
            + "; retry with a new transaction");
  }

  /** The request is invalid, or exceeds a limit that etcd does not have. */
  public static Refusal invalid(String message) {
    return of(RefusalCode.INVALID_ARGUMENT, message);
  }

  /**
   * The request is valid, but exceeds a limit on its keys or its response. It may succeed in parts.
   */
  public static Refusal tooLarge(String message) {
    return of(RefusalCode.INVALID_ARGUMENT, message, new TxnKeyError.TooLarge());
  }

  /** Returns the refusal of a request whose response would need this much heap. */
  public static Refusal responseExceedsMemory(long bytes) {
    return tooLarge("quorate: the response needs at least " + bytes
        + " bytes, more than --request-memory allows; divide the range, or request fewer keys");
  }

  /** Returns the refusal of a deletion whose records would fill a disk. */
  public static Refusal deletionExceedsDisk(long fittingBytes) {
    return of(
        RefusalCode.NO_SPACE,
        "quorate: a deletion needs disk space until the next compaction; delete at most "
            + fittingBytes + " bytes of keys and of values up to 2 KiB, compact, and repeat");
  }
}
