package io.quorate.raft.transport;

import io.quorate.api.Api;

/**
 * Identity of this store, sent in the handshake of every stream.
 *
 * @param clusterId the same on all stores of a cluster
 * @param storeId greater than 0
 * @param incarnation random number chosen when the store's data directory was created; 0 if not
 *     used
 */
@Api
public record StoreIdentity(long clusterId, long storeId, long incarnation) {}
