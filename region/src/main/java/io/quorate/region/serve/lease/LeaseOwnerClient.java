package io.quorate.region.serve.lease;

import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends requests to the owner regions of leases, on any store. Thread-safe; never blocks. */
@FunctionalInterface
public interface LeaseOwnerClient {
  /** Client without owner regions: every lease is unknown. */
  LeaseOwnerClient NONE = (lease, range) -> CompletableFuture.completedFuture(Optional.empty());

  /**
   * Confirmation of a registration by the owner region.
   *
   * @param grantRevision grant revision of the lease
   * @param ownerRevision revision of the registration in the owner region
   * @param range range in which a revocation will delete the keys of the lease
   */
  record Registered(long grantRevision, long ownerRevision, KeyRange range) {}

  /**
   * Requests that the owner region records the range, because keys may be put there under the
   * lease. Idempotent.
   *
   * @return empty if the lease does not exist or is being revoked; fails if the owner region does
   *     not respond in time
   */
  CompletableFuture<Optional<Registered>> register(long lease, KeyRange range);
}
