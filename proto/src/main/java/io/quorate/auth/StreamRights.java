package io.quorate.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.quorate.api.Internal;

/**
 * Notices when the caller of a stream loses a permission to read. The stream then ends, and the
 * client opens another one, whose requests are checked again. So a stream need not remember what it
 * was asked for. It must pass all rules by which it admits a request or sends data. These must form
 * one chain of {@link PermissionChecker#followedBy}: an idle stream keeps only revisions, so that
 * it holds no old version of the rules. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class StreamRights {
  /**
   * Clients open a stream again after this code. After others they give up, also the watches that
   * are still permitted.
   */
  public static final Status LOST = Status.UNAVAILABLE.withDescription(
      "quorate: the user has lost a permission or its login; open the stream again");

  private final Principal caller;

  /** The oldest rules that accepted the caller, and the oldest that gave it all permissions. */
  @GuardedBy("this")
  private long acceptedAt = Long.MAX_VALUE;

  @GuardedBy("this")
  private long rootAt = Long.MAX_VALUE;

  /** The latest loss of a permission, and the latest rules that did not give the caller all. */
  @GuardedBy("this")
  private long lossAt;

  @GuardedBy("this")
  private long restrictedAt;

  public StreamRights(Principal caller) {
    this.caller = caller;
  }

  public Principal caller() {
    return caller;
  }

  /** Records rules, in any order. Returns false from the first loss on. */
  public synchronized boolean areKeptBy(PermissionChecker rules) {
    long revision = rules.image().revision();
    boolean accepted = rules.refusal(caller).isEmpty();
    if (accepted) {
      acceptedAt = Math.min(acceptedAt, revision);
    }
    if (accepted && rules.isRoot(caller)) {
      rootAt = Math.min(rootAt, revision);
    } else {
      restrictedAt = Math.max(restrictedAt, revision);
    }
    lossAt = Math.max(lossAt, rules.lastLoss(caller));

    return lossAt <= acceptedAt && restrictedAt <= rootAt;
  }
}
