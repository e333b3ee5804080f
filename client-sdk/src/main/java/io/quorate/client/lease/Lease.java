package io.quorate.client.lease;

import io.quorate.api.Api;

/**
 * A granted lease.
 *
 * @param id any number except 0; {@link io.quorate.client.PutOptions#withLease} attaches keys to it
 * @param ttlSeconds granted time to live, possibly longer than requested; the lease lives at least
 *     this long after the last acknowledged keep-alive
 * @param revision revision of the grant
 */
@Api
public record Lease(long id, long ttlSeconds, long revision) {}
