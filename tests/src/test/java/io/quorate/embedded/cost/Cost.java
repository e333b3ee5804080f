package io.quorate.embedded.cost;

import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The cost of one call.
 *
 * @param requests that the store has received
 * @param records that it has read from its database
 * @param bytes that client, store and PD have allocated
 */
record Cost(long requests, long records, long bytes) {
  /** Leaves room for a wait or a retry, and is far below each {@link Growth}. */
  private static final int FACTOR = 3;

  private static final Cost SLACK = new Cost(2, 30, 8 << 10);

  boolean exceeds(Cost baseline) {
    return requests > FACTOR * baseline.requests + SLACK.requests
        || records > FACTOR * baseline.records + SLACK.records
        || bytes > FACTOR * baseline.bytes + SLACK.bytes;
  }

  static Cost median(List<Cost> costs) {
    return new Cost(
        median(costs, Cost::requests), median(costs, Cost::records), median(costs, Cost::bytes));
  }

  private static long median(List<Cost> costs, ToLongFunction<Cost> part) {
    return costs.stream().mapToLong(part).sorted().toArray()[costs.size() / 2];
  }

  Cost min(Cost other) {
    return new Cost(
        Math.min(requests, other.requests),
        Math.min(records, other.records),
        Math.min(bytes, other.bytes));
  }
}
