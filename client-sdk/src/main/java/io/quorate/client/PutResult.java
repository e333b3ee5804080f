package io.quorate.client;

import io.quorate.api.Api;
import java.util.Optional;

/**
 * Result of a put request.
 *
 * @param revision revision of the write
 * @param previous replaced version, if it was requested and existed
 */
@Api
public record PutResult(long revision, Optional<KeyValue> previous) implements OpResult {}
