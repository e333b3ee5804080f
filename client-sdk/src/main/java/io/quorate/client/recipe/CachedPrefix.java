package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.changes.Outage;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A local copy of a range, updated by a watch. It always equals the range at one revision, which
 * only increases. It lags by the events in transit; {@link #sync} waits for them. The copy is
 * updated until it is closed or the listener receives an error. Thread-safe. The listener is called
 * on the client's callback threads, one call at a time.
 */
public final class CachedPrefix implements AutoCloseable {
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
    /** The copy has changed. One call can cover several changes. */
    void onChange(View view);

    /** The copy ended with an error and is no longer updated. */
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

  // Guarded by this.
  @GuardedBy("this")
  private NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long revision;
  /** Immutable copy of the current keys; null after a change. */
  @GuardedBy("this")
  private @Nullable NavigableMap<Bytes, KeyValue> shown;

  @GuardedBy("this")
  private final TreeMap<Long, CompletableFuture<Long>> awaited = new TreeMap<>();

  @GuardedBy("this")
  private @Nullable Throwable cause;

  @GuardedBy("this")
  private @Nullable Watch watch;

  private CachedPrefix(KvClient client, KeyRange range, Limits limits, Listener listener) {
    this.client = client;
    this.range = range;
    this.limits = limits;
    this.listener = listener;
  }

  /** Same as {@link #open(KvClient, KeyRange, Limits, Listener)}. */
  public static CompletableFuture<CachedPrefix> open(
      QuorateClient client, KeyRange range, Limits limits, Listener listener) {
    return open((KvClient) client, range, limits, listener);
  }

  /** Loads a range. The future completes when the copy is complete. */
  public static CompletableFuture<CachedPrefix> open(
      KvClient client, KeyRange range, Limits limits, Listener listener) {
    CachedPrefix cache = new CachedPrefix(client, range, limits, listener);
    cache.load();
    return cache.ready;
  }

  // ------------------------------------------------------------------ Reads

  /** Returns the version of a key at {@link #revision}. */
  public synchronized Optional<KeyValue> get(Bytes key) {
    return Optional.ofNullable(keys.get(key));
  }

  /** Returns the whole range. It is copied at most once after each change. */
  public synchronized View view() {
    NavigableMap<Bytes, KeyValue> known = shown;
    if (known == null) {
      known = Collections.unmodifiableNavigableMap(new TreeMap<>(keys));
      shown = known;
    }
    return new View(revision, known);
  }

  public synchronized long revision() {
    return revision;
  }

  /**
   * Waits until the copy contains every write that was acknowledged before this call. Returns the
   * copy's revision.
   */
  public CompletableFuture<Long> sync() {
    return IdempotentRetry.retryWhileTemporary(client, client::snapshot, () -> !hasEnded())
        .thenCompose(now -> await(now.revision()));
  }

  /** Waits until the copy contains every write up to a revision. Fails when the copy ends. */
  public CompletableFuture<Long> await(long wanted) {
    CompletableFuture<Long> reached;
    synchronized (this) {
      Throwable ended = cause;
      if (ended != null) {
        return CompletableFuture.failedFuture(ended);
      }
      if (revision >= wanted) {
        return CompletableFuture.completedFuture(revision);
      }
      reached = awaited.computeIfAbsent(wanted, at -> new CompletableFuture<>());
    }
    requestProgress();
    return reached.copy();
  }

  private synchronized void requestProgress() {
    Watch open = watch;
    if (!awaited.isEmpty() && open != null) {
      open.requestProgress();
    }
  }

  private synchronized boolean hasEnded() {
    return cause != null;
  }

  /** Ends the updates without a call to the listener. */
  @Override
  public void close() {
    end(new ClientClosedException("the cache was closed"), /* notifies= */ false);
  }

  // ------------------------------------------------------------------ Load

  private void load() {
    if (hasEnded()) {
      return;
    }
    PageReader pages = client.pages(range, RangeOptions.DEFAULT.withoutCount());
    TreeMap<Bytes, KeyValue> loaded = new TreeMap<>();
    Futures.onComplete(pages(pages, loaded, 0), (size, failure) -> {
      if (failure == null) {
        loaded(loaded, size, pages.revision());
      } else {
        ended(Futures.cause(failure));
      }
    });
  }

  private CompletableFuture<Long> pages(
      PageReader pages, NavigableMap<Bytes, KeyValue> loaded, long size) {
    return IdempotentRetry.retryWhileTemporary(client, pages::next, () -> !hasEnded())
        .thenCompose(page -> {
          long sum = size;
          if (page.isEmpty()) {
            return CompletableFuture.completedFuture(sum);
          }
          for (KeyValue kv : page.get().kvs()) {
            loaded.put(kv.key(), kv);
            sum += weight(kv);
          }
          return sum > limits.bytes()
              ? CompletableFuture.failedFuture(tooLarge())
              : pages(pages, loaded, sum);
        });
  }

  private static long weight(KeyValue kv) {
    return KEY_OVERHEAD + 2L * kv.key().length() + kv.value().length();
  }

  private IllegalStateException tooLarge() {
    return new IllegalStateException(
        range + " has more than the " + limits.bytes() + " bytes allowed for the cache");
  }

  private void loaded(NavigableMap<Bytes, KeyValue> loaded, long size, long at) {
    boolean changed;
    synchronized (this) {
      if (cause != null) {
        return;
      }
      changed = !loaded.equals(keys) || !ready.isDone();
      keys = loaded;
      bytes = size;
      revision = Math.max(revision, at);
      shown = null;
    }
    reached(at);
    try {
      if (changed) {
        notifyListeners();
      }
    } catch (RuntimeException | Error e) {
      end(e, /* notifies= */ true);
    }
    ready.complete(this);
    follow(at + 1);
  }

  // ------------------------------------------------------------------ Watch

  private void follow(long from) {
    Watch opened = client.watch(range, WatchOptions.DEFAULT.from(from), new WatchListener() {
      /** Events of fragments. The copy never shows a part of a revision. */
      private final List<WatchEvent> events = new ArrayList<>();

      @Override
      public void onUpdate(WatchUpdate update) {
        events.addAll(update.events());
        if (!update.isFragment()) {
          take(new WatchUpdate(events, update.revision()));
          events.clear();
        }
      }

      @Override
      public void onEnd(Throwable reason) {
        ended(reason);
      }
    });
    boolean over;
    synchronized (this) {
      watch = opened;
      over = cause != null;
    }
    requestProgress();
    if (over) {
      opened.close();
    }
  }

  private void take(WatchUpdate update) {
    synchronized (this) {
      if (cause != null) {
        return;
      }
      for (WatchEvent event : update.events()) {
        KeyValue old = event.type() == WatchEvent.Type.PUT
            ? keys.put(event.key(), event.kv())
            : keys.remove(event.key());
        bytes += event.type() == WatchEvent.Type.PUT ? weight(event.kv()) : 0;
        bytes -= old == null ? 0 : weight(old);
        shown = null;
      }
      revision = Math.max(revision, update.revision());
    }
    if (bytesNow() > limits.bytes()) {
      end(tooLarge(), /* notifies= */ true);
      return;
    }
    reached(update.revision());
    if (!update.isProgress()) {
      notifyListeners();
    }
  }

  private synchronized long bytesNow() {
    return bytes;
  }

  private void reached(long at) {
    List<CompletableFuture<Long>> done = new ArrayList<>();
    synchronized (this) {
      Map<Long, CompletableFuture<Long>> due = awaited.headMap(at, true);
      done.addAll(due.values());
      due.clear();
      if (!awaited.isEmpty()) {
        IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS).execute(this::requestProgress);
      }
    }
    done.forEach(each -> each.complete(at));
  }

  private void notifyListeners() {
    listener.onChange(view());
  }

  /**
   * Handles the end of the load or the watch. After a compaction or a temporary error the range is
   * loaded again.
   */
  private void ended(Throwable reason) {
    boolean reload = reason instanceof RefusedException refused
        ? refused.code() == RefusalCode.COMPACTED
        : Outage.isTemporary(reason);
    if (reload) {
      IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS).execute(this::load);
    } else {
      end(reason, /* notifies= */ true);
    }
  }

  private void end(Throwable reason, boolean notifies) {
    List<CompletableFuture<Long>> failed;
    Watch open;
    synchronized (this) {
      if (cause != null) {
        return;
      }
      cause = reason;
      failed = List.copyOf(awaited.values());
      awaited.clear();
      open = watch;
    }
    if (open != null) {
      open.close();
    }
    failed.forEach(each -> each.completeExceptionally(reason));
    boolean opened = !ready.completeExceptionally(reason);
    if (notifies && opened) {
      listener.onEnd(reason);
    }
  }
}
