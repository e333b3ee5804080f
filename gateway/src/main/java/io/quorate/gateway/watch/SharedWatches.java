package io.quorate.gateway.watch;

import io.quorate.client.RefusedException;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.ShrinkingMap;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the subscriptions of one namespace to watches of the SDK. The current subscriptions of a
 * range share one. A subscription that is behind gets another one, and returns when it has caught
 * up.
 *
 * <p>Thread-safe. Callers may hold the lock of their stream. So listeners are called without this
 * object's lock, and a method that takes a subscription calls no listener of another one.
 */
final class SharedWatches {
  /**
   * Number of watches of a range from which on subscriptions that are behind share them. Otherwise
   * a fleet that reconnects would need a watch for each client in each region.
   */
  static final int WATCHES_PER_RANGE = 16;

  private static final long TICK_MILLIS = 250;

  private static final Comparator<SharedWatch> BY_REVISION =
      Comparator.comparingLong(SharedWatch::revision);

  private final WatchBackend backend;
  private final MemoryPool eventMemory;
  private final Optional<PreemptiveAccount> routeMemory;
  private final long progressTicks;
  private final SharedEncodings encodings;

  /** Immutable lists, the oldest watch first. Each one's filter includes those before it. */
  private final Map<KeyRange, List<SharedWatch>> ranges = new ShrinkingMap<>();

  /** The newest revision that a store has reported to any watch. */
  private long newestReported;

  private long ticks;
  private boolean ticking;

  /** @param progress interval of progress notifications on idle watches; zero: none */
  SharedWatches(WatchBackend backend, RequestMemory memory, Duration progress) {
    MemoryPool events = memory.pool(RequestMemory.Part.WATCHES);
    this.backend = backend;
    this.encodings = new SharedEncodings(memory.pool(RequestMemory.Part.RANGES));
    this.eventMemory = events.child(events.name(), events.limit() / 2);
    this.routeMemory = Optional.of(new PreemptiveAccount(memory.watchRoutes()));
    this.progressTicks = progress.isZero() ? Long.MAX_VALUE : progress.toMillis() / TICK_MILLIS + 1;
  }

  SharedEncodings encodings() {
    return encodings;
  }

  /** Runs a change under the lock, and then the calls of listeners that it has added. */
  private void change(Consumer<List<Runnable>> change) {
    List<Runnable> calls = new ArrayList<>();
    synchronized (this) {
      change.accept(calls);
    }
    calls.forEach(Runnable::run);
  }

  // ------------------------------------------------------------------ Used by the streams

  /** Requests the next update, which may be delivered inside this call. */
  void request(Subscription subscription) {
    change(calls -> {
      subscription.setWaiting(true);
      serve(subscription, calls);
    });
  }

  /**
   * Requests an update that reaches a revision. Calls no listener.
   *
   * @return true if the update is available, and the pending request must be repeated to get it
   */
  synchronized boolean requestProgress(Subscription subscription, long revision) {
    subscription.wantProgress(revision);
    if (subscription.isWaiting() && subscription.isProgressDue()) {
      subscription.setWaiting(false);
      return true;
    }
    if (subscription.source != null) {
      subscription.source.requestProgress(revision);
    }
    return false;
  }

  synchronized void cancel(Subscription subscription) {
    leave(subscription);
    subscription.setWaiting(false);
  }

  // ------------------------------------------------------------------ Assignment

  private void serve(Subscription subscription, List<Runnable> calls) {
    SharedWatch source = subscription.source;
    Throwable failure = source == null ? refusal(subscription) : failure(source, subscription);
    if (failure != null) {
      leave(subscription);
      subscription.end(failure, calls);
    } else if (source != null && subscription.isInsideRevision()) {
      source.continueRevision();
    } else {
      SharedWatch best = best(subscription);
      SharedWatch next = best == null ? provide(subscription) : best;
      move(subscription, next);
      next.serve(subscription, calls);
    }
  }

  /** Checks the start of a subscription that may join a watch, and so is not seen by any store. */
  private @Nullable Throwable refusal(Subscription subscription) {
    long compacted = backend.compactedRevision();
    return subscription.revision() + 1 < compacted && ranges.containsKey(subscription.range)
        ? new RefusedException(RefusalCode.COMPACTED, "the start is compacted", compacted)
        : null;
  }

  /** A member that is ahead of its watch may not need the history that the watch has lost. */
  private static @Nullable Throwable failure(SharedWatch watch, Subscription member) {
    boolean unaffected = watch.failure() instanceof RefusedException refused
        && refused.code() == RefusalCode.COMPACTED
        && member.revision() > watch.revision()
        && member.revision() + 1 >= refused.compacted();
    return unaffected ? null : watch.failure();
  }

  private List<SharedWatch> watchesOf(KeyRange range) {
    return ranges.getOrDefault(range, List.of());
  }

  /**
   * Returns the watch that serves a subscription without delay, if there is one. All subscriptions
   * prefer the widest filter and then the oldest watch, so they gather at one.
   */
  private @Nullable SharedWatch best(Subscription subscription) {
    SharedWatch best = null;
    for (SharedWatch watch : watchesOf(subscription.range)) {
      if (watch.covers(subscription)
          && (watch.isCurrent() || watch.revision() >= subscription.revision())
          && (best == null || !best.filter.includes(watch.filter))) {
        best = watch;
      }
    }
    return best;
  }

  /**
   * Opens a watch for a subscription. At the limit it replaces a stalled one. Without one, a
   * subscription that is behind waits for the nearest watch behind it, or replaces the last one.
   */
  private SharedWatch provide(Subscription subscription) {
    List<SharedWatch> watches = watchesOf(subscription.range);
    if (watches.size() < WATCHES_PER_RANGE) {
      return open(subscription, subscription.revision());
    }
    List<SharedWatch> replaceable =
        watches.stream().filter(watch -> !watch.isInsideRevision()).toList();
    Optional<SharedWatch> replaced =
        replaceable.stream().filter(SharedWatch::isStalled).findFirst();
    long after = subscription.revision();
    if (replaced.isEmpty() && after < newestRevision()) {
      Optional<SharedWatch> nearest =
          watches.stream().filter(watch -> watch.covers(subscription)).max(BY_REVISION);
      if (nearest.isPresent()) {
        return nearest.get();
      }
      replaced = replaceable.stream().filter(watch -> !watch.isCurrent()).min(BY_REVISION);
      after = Math.min(after, replaced.map(SharedWatch::revision).orElse(after));
    }
    SharedWatch opened = open(subscription, after);
    for (Subscription member : replaced.map(SharedWatch::members).orElse(List.of())) {
      move(member, opened);
      opened.requestProgress(member.wantedProgress());
    }
    return opened;
  }

  private SharedWatch open(Subscription subscription, long after) {
    List<SharedWatch> others = watchesOf(subscription.range);
    EventFilter filter =
        others.stream().map(watch -> watch.filter).reduce(subscription.filter, EventFilter::or);
    long newest = newestRevision();
    // A watch of the future could serve no current subscription.
    SharedWatch opened =
        new SharedWatch(this, subscription.range, filter, Math.min(after, newest), newest);
    ranges.put(
        opened.range,
        List.copyOf(Stream.concat(others.stream(), Stream.of(opened)).toList()));
    converge(watchesOf(opened.range));
    if (!ticking) {
      ticking = true;
      backend.schedule(TICK_MILLIS, this::tick);
    }
    return opened;
  }

  /** Without events, only requested progress shows that a watch has caught up with the others. */
  private static void converge(List<SharedWatch> watches) {
    if (watches.size() > 1) {
      long first = watches.stream().mapToLong(SharedWatch::revision).max().orElseThrow();
      watches.forEach(watch -> watch.catchUp(first));
    }
  }

  private void move(Subscription subscription, SharedWatch to) {
    if (subscription.source != to) {
      leave(subscription);
      to.add(subscription);
    }
  }

  private void leave(Subscription subscription) {
    SharedWatch source = subscription.source;
    if (source != null) {
      source.remove(subscription);
      if (!source.hasMembers()) {
        close(source, null);
      }
    }
  }

  private void close(SharedWatch watch, @Nullable Throwable cause) {
    watch.close(cause);
    List<SharedWatch> others =
        watchesOf(watch.range).stream().filter(other -> other != watch).toList();
    if (others.isEmpty()) {
      ranges.remove(watch.range);
    } else {
      ranges.put(watch.range, others);
    }
  }

  /**
   * Moves the waiting members of a watch to better ones. The others move with their next request.
   */
  private void regroup(SharedWatch watch, List<Runnable> calls) {
    for (Subscription member : watch.members()) {
      SharedWatch best = member.isWaiting() && !member.isInsideRevision() ? best(member) : null;
      if (best != null && best != watch) {
        move(member, best);
        best.serve(member, calls);
      }
    }
  }

  // ------------------------------------------------------------------ Periodic work

  private void tick() {
    List<Subscription> idle = new ArrayList<>();
    change(calls -> {
      ticks++;
      ticking = !ranges.isEmpty();
      if (ticking) {
        backend.schedule(TICK_MILLIS, this::tick);
      }
      for (List<SharedWatch> watches : List.copyOf(ranges.values())) {
        watches.forEach(watch -> watch.tick(ticks, progressTicks, idle));
        if (watches.size() > 1) {
          converge(watches);
          watches.forEach(watch -> regroup(watch, calls));
        }
      }
    });
    if (!idle.isEmpty()) {
      // After a failure, the next interval tries again.
      Futures.onComplete(backend.currentRevision(), (revision, failure) -> {
        if (failure == null) {
          idle.forEach(subscription -> reportProgress(subscription, revision));
        }
      });
    }
  }

  private void reportProgress(Subscription subscription, long revision) {
    change(calls -> {
      if (requestProgress(subscription, revision)) {
        subscription.setWaiting(true);
        serve(subscription, calls);
      }
    });
  }

  // ------------------------------------------------------------------ Used by the watches

  void onUpdate(SharedWatch watch, WatchUpdate update) {
    change(calls -> {
      newestReported = Math.max(newestReported, update.revision());
      if (watch.hasMembers()) {
        watch.publish(update, watchesOf(watch.range).size() == 1, ticks, calls);
      }
    });
    synchronized (this) {
      watch.onPublished();
    }
  }

  /** Ends the waiting members. The others end with their next request. */
  void onEnd(SharedWatch watch, Throwable cause) {
    change(calls -> {
      if (cause instanceof RefusedException refused) {
        newestReported = Math.max(newestReported, refused.compacted() - 1);
      }
      close(watch, cause);
      watch.members().stream()
          .filter(Subscription::isWaiting)
          .forEach(member -> serve(member, calls));
    });
  }

  /** Returns the oldest watch whose members will all move to a new one with a wider filter. */
  synchronized Optional<SharedWatch> replacedBy(SharedWatch opening) {
    List<SharedWatch> others = watchesOf(opening.range);
    return others.stream().anyMatch(other -> other.filter.includes(opening.filter))
        ? Optional.empty()
        : others.stream().findFirst();
  }

  /** The backend's revision alone can be old, since a gateway that only watches does not ask PD. */
  long newestRevision() {
    return Math.max(newestReported, backend.newestKnownRevision());
  }

  WatchBackend backend() {
    return backend;
  }

  MemoryPool eventMemory() {
    return eventMemory;
  }

  Optional<PreemptiveAccount> routeMemory() {
    return routeMemory;
  }
}
