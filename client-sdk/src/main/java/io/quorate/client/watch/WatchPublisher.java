package io.quorate.client.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a watch as a reactive stream. Each subscriber has its own watch and demand.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class WatchPublisher implements Flow.Publisher<WatchUpdate> {
  private final BiFunction<WatchListener, Long, WatchClient.WatchSubscription> opener;

  /** @param opener starts a watch with a listener and an initial demand */
  public WatchPublisher(BiFunction<WatchListener, Long, WatchClient.WatchSubscription> opener) {
    this.opener = opener;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super WatchUpdate> subscriber) {
    Link link = new Link(Objects.requireNonNull(subscriber));
    // Reactive streams require this call before any other signal, and a watch may end at once.
    subscriber.onSubscribe(link);
    link.open(opener.apply(link, 0L));
  }

  /** A subscription that accepts requests before its watch is open. */
  private static final class Link implements Flow.Subscription, WatchListener {
    private final Flow.Subscriber<? super WatchUpdate> subscriber;

    /**
     * Number of signals that run or wait. Only the first thread passes an error on, so that signals
     * never overlap.
     */
    private final AtomicInteger signals = new AtomicInteger();

    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    // Guarded by this.
    @GuardedBy("this")
    private WatchClient.@Nullable WatchSubscription watch;

    @GuardedBy("this")
    private long earlyDemand;

    @GuardedBy("this")
    private boolean cancelled;

    Link(Flow.Subscriber<? super WatchUpdate> subscriber) {
      this.subscriber = subscriber;
    }

    @Override
    public void onUpdate(WatchUpdate update) {
      if (signals.compareAndSet(0, 1)) {
        try {
          subscriber.onNext(update);
        } finally {
          if (signals.decrementAndGet() > 0) {
            subscriber.onError(failure.get());
          }
        }
      }
    }

    @Override
    public void onEnd(Throwable cause) {
      if (failure.compareAndSet(null, cause) && signals.getAndIncrement() == 0) {
        subscriber.onError(cause);
      }
    }

    synchronized void open(WatchClient.WatchSubscription opened) {
      watch = opened;
      if (cancelled) {
        opened.watch().close();
      } else if (earlyDemand > 0) {
        opened.request().accept(earlyDemand);
      }
    }

    @Override
    public void request(long updates) {
      if (updates < 1) {
        if (close()) {
          onEnd(new IllegalArgumentException("non-positive subscription request: " + updates));
        }
        return;
      }
      WatchClient.WatchSubscription open;
      synchronized (this) {
        open = watch;
        if (open == null) {
          earlyDemand = earlyDemand + updates < 0 ? Long.MAX_VALUE : earlyDemand + updates;
        }
      }
      if (open != null) {
        open.request().accept(updates);
      }
    }

    @Override
    public void cancel() {
      close();
    }

    /** Returns false if the subscription was cancelled before. */
    private boolean close() {
      WatchClient.WatchSubscription open;
      synchronized (this) {
        if (cancelled) {
          return false;
        }
        cancelled = true;
        open = watch;
      }
      if (open != null) {
        open.watch().close();
      }
      return true;
    }
  }
}
