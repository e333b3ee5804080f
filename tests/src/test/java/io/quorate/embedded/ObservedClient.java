package io.quorate.embedded;

import io.quorate.client.ForwardingClient;
import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.OperationKind;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RequestOptions;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Counts operations, loses responses, and ends watches. Thread-safe. */
final class ObservedClient extends ForwardingClient {
  private final Queue<OperationKind> sent = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean losesResponse = new AtomicBoolean();
  private final List<Relay> relays = new ArrayList<>();
  private @Nullable Throwable refusal;

  ObservedClient(KvClient client) {
    super(client);
  }

  long count(OperationKind kind) {
    return sent.stream().filter(kind::equals).count();
  }

  /** The next write is executed, and ends with an unknown outcome. */
  void loseNextResponse() {
    losesResponse.set(true);
  }

  @Override
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    sent.add(operation.kind());
    CompletableFuture<R> result = super.execute(operation, options);
    return operation.writes() && losesResponse.getAndSet(false)
        ? result.thenCompose(
            done -> CompletableFuture.failedFuture(new OutcomeUnknownException("lost")))
        : result;
  }

  /** Ends all watches, also new ones until {@link #allowWatches}. */
  void refuseWatches(Throwable cause) {
    List<Relay> open;
    synchronized (this) {
      refusal = cause;
      open = List.copyOf(relays);
      relays.clear();
    }
    open.forEach(relay -> relay.onEnd(cause));
  }

  synchronized void allowWatches() {
    refusal = null;
  }

  synchronized int watches() {
    return relays.size();
  }

  @Override
  public synchronized WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    Relay relay = new Relay(listener);
    synchronized (relay) {
      WatchSubscription subscription = super.watch(range, options, relay, demand);
      relay.watch = subscription.watch();
      if (refusal == null) {
        relays.add(relay);
      } else {
        relay.onEnd(refusal);
      }
      return subscription;
    }
  }

  /** Passes no update after the end. */
  private static final class Relay implements WatchListener {
    private final WatchListener listener;
    private @Nullable Watch watch;

    Relay(WatchListener listener) {
      this.listener = listener;
    }

    @Override
    public synchronized void onUpdate(WatchUpdate update) {
      if (watch != null) {
        listener.onUpdate(update);
      }
    }

    @Override
    public synchronized void onEnd(Throwable cause) {
      if (watch != null) {
        watch.close();
        watch = null;
        listener.onEnd(cause);
      }
    }
  }
}
