package io.quorate.client;

import io.quorate.api.Api;
import java.util.List;

/**
 * Result of a delete request.
 *
 * @param revision revision of the deletion; if no key existed, the revision that was read
 * @param deleted number of deleted keys
 * @param previous deleted keys and values in key order, if they were requested
 */
@Api
public record DeleteResult(long revision, long deleted, List<KeyValue> previous)
    implements OpResult {
  public DeleteResult {
    previous = List.copyOf(previous);
  }
}
