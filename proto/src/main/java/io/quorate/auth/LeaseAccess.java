package io.quorate.auth;

import io.quorate.api.Internal;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks the permissions of one caller for the keys of leases, for every API. It searches only the
 * ranges that the caller must not use, up to their first key, so the cost of a request does not
 * depend on the number of keys. Internal. Immutable.
 *
 * @hidden
 */
@Internal
public final class LeaseAccess {
  /** Number of leases whose keys are searched at the same time. */
  private static final int PARALLEL_LEASES = 32;

  /** Finds the keys of leases. */
  @FunctionalInterface
  public interface KeyFinder {
    /** Returns whether a lease has a key within the ranges; false if the lease does not exist. */
    CompletableFuture<Boolean> hasKeyWithin(long lease, List<KeyRange> ranges);
  }

  private final List<KeyRange> forbidden;
  private final KeyFinder finder;

  private LeaseAccess(List<KeyRange> forbidden, KeyFinder finder) {
    this.forbidden = forbidden;
    this.finder = finder;
  }

  /** For requests that list leases or their keys. The caller must be authenticated. */
  public static LeaseAccess toRead(
      PermissionChecker permissions, Principal caller, KeyFinder finder) {
    return new LeaseAccess(permissions.forbidden(caller, /* writes= */ false), finder);
  }

  /**
   * For requests that renew or revoke a lease, or attach a key to it. The caller must be
   * authenticated.
   */
  public static LeaseAccess toWrite(
      PermissionChecker permissions, Principal caller, KeyFinder finder) {
    return new LeaseAccess(permissions.forbidden(caller, /* writes= */ true), finder);
  }

  /** Returns the reason to reject a request for these leases, or empty if it is allowed. */
  public CompletableFuture<Optional<AuthError>> refusal(List<Long> leases) {
    return denied(leases)
        .thenApply(denied ->
            denied.isEmpty() ? Optional.empty() : Optional.of(AuthError.PERMISSION_DENIED));
  }

  /** Returns the leases that have a key without the permission. */
  public CompletableFuture<Set<Long>> denied(List<Long> leases) {
    Set<Long> denied = ConcurrentHashMap.newKeySet();
    List<Long> distinct =
        forbidden.isEmpty() ? List.of() : leases.stream().distinct().toList();
    CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);
    for (int from = 0; from < distinct.size(); from += PARALLEL_LEASES) {
      List<Long> some = distinct.subList(from, Math.min(distinct.size(), from + PARALLEL_LEASES));
      checked = checked.thenCompose(before -> CompletableFuture.allOf(some.stream()
          .map(lease ->
              finder.hasKeyWithin(lease, forbidden).thenApply(found -> found && denied.add(lease)))
          .toArray(CompletableFuture<?>[]::new)));
    }
    return checked.thenApply(done -> denied);
  }
}
