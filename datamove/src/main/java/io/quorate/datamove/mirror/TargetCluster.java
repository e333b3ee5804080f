package io.quorate.datamove.mirror;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The requests that a mirror sends to its target, for Quorate and for etcd. Blocks. Not
 * thread-safe.
 */
interface TargetCluster {
  /** The changes of a range, in their order. */
  interface Changes extends AutoCloseable {
    /**
     * Passes the next changes on, if there are any in time. A deletion has the version 0.
     *
     * @return the revision up to which all changes were passed on; empty if nothing has arrived
     * @throws CompactedException if changes are missing
     */
    OptionalLong poll(Duration wait, Consumer<KeyValue> receiver) throws InterruptedException;

    /**
     * Asks for a revision without a change. Returns false if the cluster cannot report one
     * reliably.
     */
    boolean requestProgress();

    @Override
    void close();
  }

  /** The cluster no longer has a revision. */
  final class CompactedException extends RuntimeException {
    CompactedException(Throwable cause) {
      super(cause);
    }
  }

  /**
   * See {@link MirrorTarget#acquire}. Returns the condition that holds while this process has the
   * lock.
   */
  Compare lock(Bytes key) throws IOException, InterruptedException;

  /** Writes a key, and in the same transaction takes a lock from its holder and its waiters. */
  void putAndUnlock(Bytes key, Bytes value, Bytes lock);

  RequestLimits limits();

  /** Returns whether a key can have a time to live of its own. */
  boolean hasKeyTtl();

  /**
   * Reads keys. Throws {@link CompactedException} if their revision is gone.
   *
   * @param options only the limit, the revision and "keys only" count
   */
  RangeResult range(KeyRange range, RangeOptions options);

  /**
   * Sends a transaction once. Its result is its revision, or empty if a condition does not hold.
   */
  CompletableFuture<OptionalLong> commit(List<Compare> conditions, List<TargetWrite> writes);

  /** Sends one write in the smallest possible request, and returns its revision. */
  long writeAlone(TargetWrite write);

  boolean isTooLarge(Throwable failure);

  Changes watch(KeyRange range, long after);

  long grant(long seconds);

  boolean hasLease(long lease);

  /** Revokes a lease that exists. */
  void revoke(long lease);

  /** Returns the revision of the last acknowledged write. */
  default long revision() {
    return range(KeyRange.single(MirrorTarget.OWN_KEYS), RangeOptions.DEFAULT).revision();
  }

  default Optional<KeyValue> read(Bytes key) {
    return range(KeyRange.single(key), RangeOptions.DEFAULT).kvs().stream().findFirst();
  }

  /**
   * Returns the keys of a range without their values, in pages that are read when they are needed,
   * each at the newest revision.
   */
  default Stream<KeyValue> keys(KeyRange range) {
    RangeOptions page = RangeOptions.DEFAULT.withLimit(1_000).withKeysOnly();
    return Stream.iterate(
            Optional.of(range(range, page)),
            Optional::isPresent,
            last -> last.filter(RangeResult::more)
                .map(result ->
                    range(KeyRange.of(result.kvs().getLast().key().next(), range.end()), page)))
        .flatMap(result -> result.orElseThrow().kvs().stream());
  }
}
