package io.quorate.datamove.model;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A request in the form of a transaction. A single put, deletion or read has no condition and one
 * step.
 *
 * @param condition selects {@code success} or {@code failure}
 */
record Request(Optional<Condition> condition, List<Step> success, List<Step> failure) {
  /** Holds if the key exists or is missing as expected. */
  record Condition(Bytes key, boolean exists) {}

  /** One operation. The steps of a branch write different keys. */
  sealed interface Step {}

  record Put(Bytes key, Bytes value, long lease, long ttlMillis) implements Step {}

  /** A put that keeps the lease or deadline of a live key, and gives a new one a time to live. */
  record Update(Bytes key, Bytes value, long ttlMillis) implements Step {}

  record Add(Bytes key, long delta) implements Step {}

  record Append(Bytes prefix, Bytes value) implements Step {}

  record Delete(KeyRange range) implements Step {}

  /** @param limit 0 for all keys */
  record Read(KeyRange range, int limit, SortOrder order) implements Step {
    Read(KeyRange range, int limit) {
      this(range, limit, SortOrder.ASCENDING);
    }

    RangeOptions options() {
      return RangeOptions.DEFAULT.withLimit(limit).sortedBy(SortTarget.KEY, order);
    }
  }

  /** The result of a {@link Read}. */
  record Found(List<KeyValue> kvs, long count) {}

  /**
   * The response to a request.
   *
   * @param results for each step: the previous version, the new number, the new key, the number of
   *     deleted keys, or {@link Found}
   */
  record Response(long revision, boolean succeeded, List<Object> results) {}

  static Request of(Step step) {
    return new Request(Optional.empty(), List.of(step), List.of());
  }

  static boolean writes(Step step, Bytes key) {
    return (step instanceof Put put && put.key().equals(key))
        || (step instanceof Update update && update.key().equals(key))
        || (step instanceof Delete delete && delete.range().contains(key));
  }

  /** Returns the step of a request that needs no transaction. */
  Optional<Step> single() {
    return condition.isEmpty() && success.size() == 1
        ? Optional.of(success.get(0))
        : Optional.empty();
  }

  Stream<Step> steps() {
    return Stream.concat(success.stream(), failure.stream());
  }

  LongStream leases() {
    return steps()
        .mapToLong(step -> step instanceof Put put ? put.lease() : 0)
        .filter(lease -> lease != 0);
  }
}
