package io.quorate.client.lease;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import java.util.List;

/**
 * Remaining time to live and keys of a lease.
 *
 * @param id id of the lease
 * @param ttlSeconds minimum remaining time; 0 if the lease has ended and its keys are being
 *     deleted; -1 if it does not exist
 * @param grantedTtlSeconds granted time to live; 0 if the lease does not exist
 * @param grantRevision identifies the lease together with its id, which can be granted again; 0 if
 *     the lease does not exist
 * @param keys keys under the lease in key order, if they were requested
 */
@Api
public record LeaseStatus(
    long id, long ttlSeconds, long grantedTtlSeconds, long grantRevision, List<Bytes> keys) {
  public LeaseStatus {
    keys = List.copyOf(keys);
  }

  public boolean exists() {
    return ttlSeconds >= 0;
  }
}
