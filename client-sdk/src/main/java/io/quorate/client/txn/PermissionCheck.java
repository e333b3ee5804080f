package io.quorate.client.txn;

import io.quorate.auth.AuthLease;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out before the commit whether the user has lost a permission since its prewrites. If users
 * or roles have changed, it repeats the prewrites, which the stores check. Created for one attempt.
 */
final class PermissionCheck {
  private final CommitRequests requests;
  private final long authRevision;
  private final long startedNanos = System.nanoTime();

  PermissionCheck(CommitRequests requests) {
    this.requests = requests;
    this.authRevision = requests.authRevision();
  }

  /**
   * Returns whether the locked parts are still permitted. Never fails.
   *
   * @param revisionIsFresh whether PD has just responded with the commit revision
   */
  CompletableFuture<Boolean> permits(
      CommitRequests.Head head, List<Part> locked, boolean revisionIsFresh, long deadlineNanos) {
    // No change of users is acknowledged in less time.
    boolean queriesPd = !revisionIsFresh
        && authRevision > 0
        && System.nanoTime() - startedNanos > AuthLease.ACK_AFTER.toNanos();
    CompletableFuture<?> known =
        queriesPd ? requests.current(deadlineNanos) : CompletableFuture.allOf();
    return known
        .thenCompose(now -> {
          CompletableFuture<Boolean> held = CompletableFuture.completedFuture(true);
          for (Part part : requests.authRevision() == authRevision ? List.<Part>of() : locked) {
            held = held.thenCompose(all -> all
                ? requests
                    .prewrite(head, part, deadlineNanos)
                    .thenApply(CommitEvent.Prewritten.class::isInstance)
                : CompletableFuture.completedFuture(false));
          }
          return held;
        })
        .exceptionally(failure -> false);
  }
}
