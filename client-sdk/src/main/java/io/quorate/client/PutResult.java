package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.proto.PutResponse;
import java.util.Optional;

/**
 * Result of a put request.
 *
 * @param revision revision of the write
 * @param previous replaced version, if it was requested and existed
 */
@Api
public record PutResult(long revision, Optional<KeyValue> previous) implements OpResult {
  static PutResult of(long revision, PutResponse message) {
    return new PutResult(
        revision,
        message.hasPrevious() ? Optional.of(KeyValue.of(message.getPrevious())) : Optional.empty());
  }
}
