package io.quorate.client.store;

import io.quorate.api.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Collects callbacks that must not run on the I/O thread, and passes them to the executor together.
 * So a batch of responses costs one thread switch. Owned by a connection and confined to its loop.
 *
 * @hidden
 */
@Internal
public final class Deliveries {
  private final Executor executor;
  private List<Runnable> collected = new ArrayList<>();

  public Deliveries(Executor executor) {
    this.executor = executor;
  }

  public void add(Runnable delivery) {
    collected.add(delivery);
  }

  /** Executes the callbacks that were added since the last call. */
  public void flush() {
    if (collected.isEmpty()) {
      return;
    }
    List<Runnable> batch = collected;
    collected = new ArrayList<>(batch.size());
    // Each is a task of its own, since one may wait for a later one.
    batch.forEach(executor::execute);
  }
}
