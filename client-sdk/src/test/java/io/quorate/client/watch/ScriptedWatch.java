package io.quorate.client.watch;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** A watch with a given number of updates, which pass through the real {@link Delivery}. */
public final class ScriptedWatch implements Watch {
  private final Delivery delivery;
  private final AtomicLong left;
  private final AtomicLong revision = new AtomicLong();

  private ScriptedWatch(Executor callbacks, WatchListener listener, long demand, long updates) {
    this.left = new AtomicLong(updates);
    this.delivery = new Delivery(callbacks, listener, demand, this::addUpdate);
  }

  public static WatchClient.WatchSubscription open(
      Executor callbacks, WatchListener listener, long demand, long updates) {
    ScriptedWatch watch = new ScriptedWatch(callbacks, listener, demand, updates);
    watch.addUpdate();
    return new WatchClient.WatchSubscription(watch, watch.delivery::request);
  }

  private void addUpdate() {
    if (left.getAndDecrement() > 0) {
      delivery.add(new WatchUpdate(List.of(), revision.incrementAndGet()), 1);
    }
  }

  @Override
  public CompletableFuture<Long> started() {
    return CompletableFuture.completedFuture(1L);
  }

  @Override
  public long revision() {
    return delivery.delivered();
  }

  @Override
  public void requestProgress() {}

  @Override
  public CompletableFuture<Void> done() {
    return new CompletableFuture<>();
  }

  @Override
  public void close() {
    delivery.end(null);
  }
}
