package io.quorate.datamove.mirror;

import io.quorate.client.BlockingWatch;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.LostException;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import io.quorate.proto.RefusalCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests of a mirror to a Quorate cluster. */
final class QuorateRequests implements TargetCluster {
  private static final long SESSION_SECONDS = 20;
  private static final Duration PROGRESS_EVERY = Duration.ofSeconds(5);

  private final QuorateClient client;
  private @Nullable Session session;

  QuorateRequests(QuorateClient client) {
    this.client = client;
  }

  @Override
  public Compare lock(Bytes key) throws IOException, InterruptedException {
    unlock();
    Session next = client.leases().session(SESSION_SECONDS).join();
    session = next;
    try {
      return new FairLock(client, key).acquire(next).get().fencingCondition();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof LostException) {
        throw new IOException("the session ended while the mirror waited for its lock", e);
      }
      throw new CompletionException(e.getCause());
    }
  }

  @Override
  public void putAndUnlock(Bytes key, Bytes value, Bytes lock) {
    client
        .txn()
        .then(
            TxnOp.put(key, value),
            TxnOp.delete(KeyRange.prefix(lock.concat(Bytes.utf8("/"))), DeleteOptions.DEFAULT))
        .commit()
        .join();
  }

  void unlock() {
    Session last = session;
    session = null;
    if (last != null) {
      // If the target is unavailable, the lease expires with the lock.
      last.end().exceptionally(failure -> null).join();
    }
  }

  @Override
  public RequestLimits limits() {
    return client.placement().knownLimits();
  }

  @Override
  public boolean hasKeyTtl() {
    return true;
  }

  @Override
  public RangeResult range(KeyRange range, RangeOptions options) {
    return unlessCompacted(() -> client.range(range, options.withoutCount()).join());
  }

  private static <T> T unlessCompacted(Supplier<T> read) {
    try {
      return read.get();
    } catch (RuntimeException e) {
      throw Futures.cause(e) instanceof RefusedException refused
              && refused.code() == RefusalCode.COMPACTED
          ? new CompactedException(e)
          : e;
    }
  }

  @Override
  public CompletableFuture<OptionalLong> commit(
      List<Compare> conditions, List<TargetWrite> writes) {
    return client
        .txn()
        .when(conditions.toArray(Compare[]::new))
        .then(writes.stream()
            .map(one -> one.value()
                .map(value -> TxnOp.put(one.key(), value, one.options()))
                .orElseGet(() -> TxnOp.delete(one.key())))
            .toArray(TxnOp[]::new))
        .commit()
        .thenApply(result ->
            result.succeeded() ? OptionalLong.of(result.revision()) : OptionalLong.empty());
  }

  @Override
  public long writeAlone(TargetWrite write) {
    try {
      return write
          .value()
          .map(value -> client.put(write.key(), value, write.options()).join().revision())
          .orElseGet(() -> client.delete(write.key()).join().revision());
    } catch (CompletionException e) {
      throw KeyBatches.explained(e, write.key());
    }
  }

  @Override
  public boolean isTooLarge(Throwable failure) {
    return Futures.cause(failure) instanceof RefusedException refused
        && refused.code() == RefusalCode.REQUEST_TOO_LARGE;
  }

  @Override
  public Changes watch(KeyRange range, long after) {
    return new Watched(range, after);
  }

  @Override
  public long grant(long seconds) {
    return client.leases().grant(seconds).join().id();
  }

  @Override
  public boolean hasLease(long lease) {
    return client.leases().timeToLive(lease, false).join().exists();
  }

  @Override
  public void revoke(long lease) {
    client.leases().revoke(lease).join();
  }

  /** Opens with the first poll, which also reports a compaction. */
  private final class Watched implements Changes {
    private final KeyRange range;
    private final long after;
    private @Nullable BlockingWatch watch;

    Watched(KeyRange range, long after) {
      this.range = range;
      this.after = after;
    }

    private BlockingWatch open() {
      if (watch == null) {
        watch = unlessCompacted(() -> client
            .blocking()
            .watch(
                range,
                WatchOptions.DEFAULT
                    .from(after + 1)
                    .withFragments()
                    .withProgressEvery(PROGRESS_EVERY)));
      }
      return watch;
    }

    @Override
    public OptionalLong poll(Duration wait, Consumer<KeyValue> receiver) {
      Optional<WatchUpdate> next = unlessCompacted(() -> open().poll(wait));
      next.ifPresent(update -> update.events().forEach(event -> receiver.accept(event.kv())));
      return next.stream().mapToLong(WatchUpdate::revision).findFirst();
    }

    @Override
    public boolean requestProgress() {
      open().requestProgress();
      return true;
    }

    @Override
    public void close() {
      Optional.ofNullable(watch).ifPresent(BlockingWatch::close);
    }
  }
}
