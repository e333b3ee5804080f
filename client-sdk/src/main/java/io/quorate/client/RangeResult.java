package io.quorate.client;

import io.quorate.api.Api;
import java.util.List;

/**
 * Keys of a range at one revision.
 *
 * @param revision revision of the state: all writes up to it are included, and no later ones
 * @param kvs in the requested order
 * @param more whether the limit or the page size truncated the result
 * @param count number of keys in the whole range, independent of limit and filters; 0 if it was not
 *     requested
 */
@Api
public record RangeResult(long revision, List<KeyValue> kvs, boolean more, long count)
    implements OpResult {
  public RangeResult {
    kvs = List.copyOf(kvs);
  }
}
