package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.lease.Lease;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.lease.Session;
import java.util.List;

/** {@link LeaseClient} with blocking methods. Thread-safe. */
@Api
public final class BlockingLeases {
  private final LeaseClient leases;

  BlockingLeases(LeaseClient leases) {
    this.leases = leases;
  }

  public Lease grant(long ttlSeconds) {
    return CallResults.await(leases.grant(ttlSeconds), true);
  }

  /** Ends a lease, and returns when its keys are deleted. */
  public void revoke(long id) {
    CallResults.await(leases.revoke(id).thenApply(done -> true), true);
  }

  /** Starts the time of a lease again, and returns it in seconds. */
  public long keepAliveOnce(long id) {
    return CallResults.await(leases.keepAliveOnce(id), false);
  }

  public LeaseStatus timeToLive(long id, boolean keys) {
    return CallResults.await(leases.timeToLive(id, keys), false);
  }

  public List<Long> list() {
    return CallResults.await(leases.list(), false);
  }

  /** Grants a lease, and keeps it alive until the session is closed. */
  public Session session(long ttlSeconds) {
    return CallResults.await(leases.session(ttlSeconds), true);
  }
}
