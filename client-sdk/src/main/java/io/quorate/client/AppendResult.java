package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.SequentialKeys;

/**
 * Result of an append.
 *
 * @param revision revision of the write
 * @param key the prefix followed by this revision, see {@link SequentialKeys}
 */
@Api
public record AppendResult(long revision, Bytes key) implements OpResult {}
