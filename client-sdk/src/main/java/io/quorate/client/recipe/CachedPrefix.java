package io.quorate.client.recipe;

import io.quorate.client.BaseClient;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.UnavailableException;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A local copy of a range, updated by a watch. It always equals the range at one revision, which
 * only increases. It lags by the events in transit, and while the cluster is unreachable;
 * {@link #sync} waits for them. Thread-safe. The listener is called on the client's callback
 * threads, one call at a time.
 *
 * <p>The copy recovers from compactions and temporary errors. After three failures in a row, reads
 * throw {@link UnavailableException} until it has recovered. It ends when it is closed, exceeds its
 * limit or loses its permission. Reads then throw {@link IllegalStateException} with the cause.
 */
public final class CachedPrefix implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CachedPrefix.class);
  private static final int KEY_OVERHEAD = 160;

  /**
   * Limits of the copy.
   *
   * @param bytes maximum size of keys and values, with some overhead per key; a larger range ends
   *     the copy
   */
  public record Limits(long bytes) {
    public static final Limits DEFAULT = new Limits(256L << 20);
  }

  /** Receives changes of the copy. */
  @FunctionalInterface
  public interface Listener {
    /**
     * The copy has changed. One call can cover several changes. An exception of the first call
     * fails {@code open}. A later one is logged, and the copy continues.
     */
    void onChange(View view);

    /** The copy ended with an error and its reads fail. The error is also logged. */
    default void onEnd(Throwable cause) {}
  }

  /**
   * The range at one revision.
   *
   * @param revision revision of the state: all writes up to it are included, and no later ones
   * @param keys immutable
   */
  public record View(long revision, NavigableMap<Bytes, KeyValue> keys) {}

  private final KvClient client;
  private final KeyRange range;
  private final Limits limits;
  private final Listener listener;
  private final CompletableFuture<CachedPrefix> ready = new CompletableFuture<>();
  private final Predicate<KeyValue> filter;
  private final RangeFollower follower;
  private final RepeatedFailureLog listenerFailures;
  private volatile View current = new View(0, Collections.emptyNavigableMap());

  private CachedPrefix(
      KvClient client,
      KeyRange range,
      Predicate<KeyValue> filter,
      Limits limits,
      Listener listener) {
    this.client = client;
    this.range = range;
    this.filter = filter;
    this.limits = limits;
    this.listener = listener;
    this.follower = new RangeFollower(client, range, new Copy());
    this.listenerFailures = new RepeatedFailureLog(
        "range=" + range + " listener of a cache failed; the cache continues", LOG::warn);
  }

  /** Same as {@link #open(KvClient, KeyRange, Limits, Listener)}. */
  public static CompletableFuture<CachedPrefix> open(
      QuorateClient client, KeyRange range, Limits limits, Listener listener) {
    return open((KvClient) client, range, limits, listener);
  }

  /** Loads a range. The future completes when the copy is complete. */
  public static CompletableFuture<CachedPrefix> open(
      KvClient client, KeyRange range, Limits limits, Listener listener) {
    return open(client, range, kv -> true, limits, listener);
  }

  /** Same, for the keys that pass a filter. */
  static CompletableFuture<CachedPrefix> open(
      KvClient client,
      KeyRange range,
      Predicate<KeyValue> filter,
      Limits limits,
      Listener listener) {
    CachedPrefix cache = new CachedPrefix(client, range, filter, limits, listener);
    // A dependent may wait for the copy, which the thread that completes the load must update.
    CompletableFuture<CachedPrefix> published =
        Futures.publish(cache.ready, BaseClient.callbacks(client), Futures::cause);
    Futures.onComplete(published, (opened, failure) -> {
      if (!cache.equals(opened)) {
        // After a cancellation or a timeout, no caller can close the cache.
        cache.close();
      }
    });
    cache.follower.load();
    return published;
  }

  /** Returns the version of a key at {@link #revision}. Fails like {@link #view}. */
  public Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(view().keys().get(key));
  }

  /**
   * Returns the whole range without copying it. Later changes do not affect the result.
   *
   * @throws IllegalStateException if the copy has ended
   * @throws UnavailableException while its attempts to recover keep failing
   */
  public View view() {
    Optional<Throwable> ended = follower.cause();
    if (ended.isPresent()) {
      throw new IllegalStateException(
          "the cache of " + range + " has ended; open a new one: " + ended.get().getMessage(),
          ended.get());
    }
    Optional<Throwable> failure = follower.lastingFailure();
    if (failure.isPresent()) {
      throw new UnavailableException("the cache of " + range + " receives no changes; retry: "
          + failure.get().getMessage());
    }
    return current;
  }

  /** Returns the revision of the copy, also after its end. */
  public long revision() {
    return current.revision();
  }

  /**
   * Waits until the copy contains every write that was acknowledged before this call. Returns the
   * copy's revision.
   */
  public CompletableFuture<Long> sync() {
    return follower.sync(() -> true);
  }

  /** Waits until the copy contains every write up to a revision. Fails when the copy ends. */
  public CompletableFuture<Long> await(long wanted) {
    return follower.await(wanted);
  }

  /** Ends the copy without a call to the listener. */
  @Override
  public void close() {
    follower.close(new ClientClosedException("the cache was closed"));
  }

  /** Builds the views. They share all nodes of their tree that a change has not touched. */
  private final class Copy implements RangeFollower.State {
    private TreePMap<Bytes, KeyValue> keys = TreePMap.empty();
    private long bytes;
    private boolean changed = true;

    @Override
    public CompletableFuture<Long> load() {
      bytes = 0;
      return load(client.pages(range, RangeOptions.DEFAULT.withoutCount()), new TreeMap<>());
    }

    private CompletableFuture<Long> load(PageReader pages, NavigableMap<Bytes, KeyValue> loaded) {
      return pages.next().thenCompose(page -> {
        if (page.isEmpty()) {
          changed |= !loaded.equals(current.keys());
          keys = TreePMap.fromSortedMap(loaded);
          current = new View(Math.max(current.revision(), pages.revision()), keys);
          return CompletableFuture.completedFuture(pages.revision());
        }
        page.get().kvs().stream().filter(filter).forEach(kv -> {
          loaded.put(kv.key(), kv);
          bytes += weight(kv);
        });
        requireFits(bytes);
        return load(pages, loaded);
      });
    }

    @Override
    public void apply(WatchUpdate update) {
      for (WatchEvent event : update.events()) {
        KeyValue old = keys.get(event.key());
        boolean kept = event.type() == WatchEvent.Type.PUT && filter.test(event.kv());
        keys = kept ? keys.plus(event.key(), event.kv()) : keys.minus(event.key());
        bytes += (kept ? weight(event.kv()) : 0) - (old == null ? 0 : weight(old));
        changed |= kept || old != null;
      }
      boolean inFragment = update.isFragment();
      // The rest of a revision may delete all keys of the last view.
      requireFits(inFragment ? bytes - limits.bytes() : bytes);
      if (!inFragment) {
        current = new View(Math.max(current.revision(), update.revision()), keys);
      }
    }

    private static long weight(KeyValue kv) {
      return KEY_OVERHEAD + 2L * kv.key().length() + kv.value().length();
    }

    private void requireFits(long size) {
      if (size > limits.bytes()) {
        throw new IllegalStateException(
            range + " has more than the " + limits.bytes() + " bytes allowed for the cache");
      }
    }

    @Override
    public void onAdvanced() {
      if (!changed) {
        return;
      }
      changed = false;
      try {
        listener.onChange(current);
      } catch (Throwable e) {
        if (!ready.completeExceptionally(e)) {
          listenerFailures.failed(e);
        }
      }
      ready.complete(CachedPrefix.this);
    }

    @Override
    public void onEnd(Throwable cause) {
      if (!ready.completeExceptionally(cause)) {
        listener.onEnd(cause);
      }
    }
  }
}
