package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.util.List;

/**
 * Output of a {@link Coordinator}: an action to execute.
 *
 * @hidden
 */
@Internal
public sealed interface CommitStep {
  /** Lock all keys of a part in its region. Idempotent. */
  record Prewrite(Part part) implements CommitStep {}

  /** Resolve these locks if their owners are no longer live. Do not wait for live ones. */
  record Resolve(int part, List<ForeignLock> locks) implements CommitStep {}

  /**
   * Wait for conflicting locks of younger transactions, which will release them.
   *
   * @param locks at least one
   * @param before number of earlier waits for this part
   */
  record Pause(int part, List<ForeignLock> locks, int before) implements CommitStep {
    public Pause {
      locks = List.copyOf(locks);
    }
  }

  /** Request a commit revision from PD. */
  record RequestRevision() implements CommitStep {}

  /**
   * Commit the part with the primary key. This decides the transaction. Idempotent with the same
   * revision. Revision 0 commits a last agent, and must not be repeated.
   */
  record CommitPrimary(Part part, long revision) implements CommitStep {}

  /** Commit another part after the primary. Idempotent. */
  record Commit(Part part, long revision) implements CommitStep {}

  /** Remove the locks of a part, and prevent late requests from creating them. Idempotent. */
  record RollBack(Part part) implements CommitStep {}

  /** Send a heartbeat to the primary's region. */
  record SendHeartbeat() implements CommitStep {}

  /** Delete the transaction record at the primary, since all parts are resolved. */
  record Forget() implements CommitStep {}

  /** Return the outcome to the caller. Occurs exactly once. */
  record Decide(Verdict verdict) implements CommitStep {}

  /** Outcome of an attempt. */
  sealed interface Verdict {}

  /** The transaction is committed at the revision. */
  record Done(long revision) implements Verdict {}

  /**
   * The attempt was certainly not committed because of a conflict. The transaction may run again.
   *
   * @param inTheWay locks of live transactions to wait for first
   * @param contended key that others have just written or will write; empty if unknown
   * @param overwritten whether that key was written after the start revision
   */
  record Conflict(String why, List<ForeignLock> inTheWay, Bytes contended, boolean overwritten)
      implements Verdict {
    public Conflict {
      inTheWay = List.copyOf(inTheWay);
    }

    public Conflict(String why, List<ForeignLock> inTheWay, Bytes contended) {
      this(why, inTheWay, contended, false);
    }

    /** A conflict at an unknown key. */
    Conflict(String reason, List<ForeignLock> conflicting) {
      this(reason, conflicting, Bytes.EMPTY, false);
    }

    /** The refusal of a prewrite. */
    Conflict(CommitEvent.Conflicted refused) {
      this(refused.why(), List.of(), refused.key(), refused.revision() > 0);
    }
  }

  /** The transaction was certainly not committed, and a retry would fail again. */
  record Refusal(RefusalCode code, String message) implements Verdict {}

  /** The transaction was certainly not committed before its deadline. */
  record NotDone(String why) implements Verdict {}

  /** The commit was sent to the primary's region, and its outcome is unknown. */
  record Unknown(String why) implements Verdict {}
}
