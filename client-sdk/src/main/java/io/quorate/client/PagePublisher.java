package io.quorate.client;

import io.quorate.client.call.CallResults;
import io.quorate.concurrent.Futures;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the keys of a range as a reactive stream. The next page is fetched when the subscriber
 * has consumed the previous one, so a slow subscriber holds one page in memory. Each subscriber
 * starts its own read. Signals arrive one at a time on the client's callback threads.
 */
final class PagePublisher implements Flow.Publisher<KeyValue> {
  private final Supplier<PageReader> pages;
  private final Executor callbacks;

  PagePublisher(Supplier<PageReader> pages, Executor callbacks) {
    this.pages = pages;
    this.callbacks = callbacks;
  }

  @Override
  public void subscribe(Flow.Subscriber<? super KeyValue> subscriber) {
    Reading reading = new Reading(Objects.requireNonNull(subscriber), pages.get());
    subscriber.onSubscribe(reading);
    callbacks.execute(reading::signal);
  }

  /** Subscription of one subscriber. {@link #signal} never runs concurrently. */
  private final class Reading implements Flow.Subscription {
    private final Flow.Subscriber<? super KeyValue> subscriber;
    private final PageReader reader;
    private final AtomicLong demand = new AtomicLong();
    // Starts at 1, so that no signal runs before onSubscribe has returned.
    private final AtomicInteger wakes = new AtomicInteger(1);
    private volatile boolean cancelled;
    private volatile boolean fetching;
    private volatile boolean exhausted;
    private volatile @Nullable Throwable failure;
    // Needs no lock: it is filled before a wake-up and drained after it.
    private final ArrayDeque<KeyValue> page = new ArrayDeque<>();

    Reading(Flow.Subscriber<? super KeyValue> subscriber, PageReader reader) {
      this.subscriber = subscriber;
      this.reader = reader;
    }

    @Override
    public void request(long n) {
      if (n < 1) {
        failure = new IllegalArgumentException("non-positive subscription request: " + n);
      } else {
        demand.accumulateAndGet(n, (had, more) -> had + more < 0 ? Long.MAX_VALUE : had + more);
      }
      wake();
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    void wake() {
      if (wakes.getAndIncrement() == 0) {
        callbacks.execute(this::signal);
      }
    }

    private void signal() {
      int seen;
      do {
        seen = wakes.get();
        if (!fetching) {
          deliver();
        }
      } while (wakes.addAndGet(-seen) != 0);
    }

    private void deliver() {
      while (!cancelled && failure == null && demand.get() > 0 && !page.isEmpty()) {
        demand.decrementAndGet();
        try {
          subscriber.onNext(page.remove());
        } catch (RuntimeException | Error e) {
          failure = e;
        }
      }
      Throwable failed = failure;
      if (cancelled) {
        page.clear();
      } else if (failed != null) {
        cancelled = true;
        subscriber.onError(failed);
      } else if (page.isEmpty() && exhausted) {
        cancelled = true;
        subscriber.onComplete();
      } else if (page.isEmpty()) {
        fetch();
      }
    }

    private void fetch() {
      fetching = true;
      Futures.onComplete(reader.nextDirect(), (fetched, failed) -> {
        if (failed != null) {
          failure = CallResults.unwrap(failed);
        } else if (fetched.isEmpty()) {
          exhausted = true;
        } else {
          page.addAll(fetched.get().kvs());
        }
        fetching = false;
        wake();
      });
    }
  }
}
