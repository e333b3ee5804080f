package io.quorate.client.txn;

import io.quorate.api.Api;

/**
 * Result of a committed transaction.
 *
 * @param value result of its function
 * @param revision revision of its writes; if it wrote nothing, the revision that was read
 * @param attempts number of runs
 */
@Api
public record Committed<T>(T value, long revision, int attempts) {}
