package io.quorate.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.quorate.api.Internal;
import org.jspecify.annotations.Nullable;

/**
 * Notices when the caller of a stream loses a permission to read. The stream then ends, and the
 * client opens another one, whose requests are checked again. So a stream need not remember what it
 * was asked for. It must pass all rules by which it admits a request or sends data. Thread-safe.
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

  @GuardedBy("this")
  private @Nullable PermissionChecker newest;

  @GuardedBy("this")
  private boolean lost;

  public StreamRights(Principal caller) {
    this.caller = caller;
  }

  public Principal caller() {
    return caller;
  }

  /** Records rules, in any order. Returns false from the first loss on. */
  public synchronized boolean areKeptBy(PermissionChecker rules) {
    PermissionChecker known = newest;
    if (known == null || known.image().revision() < rules.image().revision()) {
      lost |= known != null && !rules.keepsReadsOf(known, caller);
      newest = rules;
    } else if (rules.image().revision() < known.image().revision()) {
      lost |= !known.keepsReadsOf(rules, caller);
    }
    return !lost;
  }
}
