package io.quorate.gateway.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Holds the events of a call back until its service is known. Thread-safe. */
final class DeferredListener<Q> extends ServerCall.Listener<Q> {
  /** Bounded, since the transport delivers no message before the service requests it. */
  @GuardedBy("this")
  private final List<Consumer<ServerCall.Listener<Q>>> events = new ArrayList<>();

  private volatile ServerCall.@Nullable Listener<Q> service;

  synchronized void deliverTo(ServerCall.Listener<Q> listener) {
    // An event may cause another one on this thread.
    while (!events.isEmpty()) {
      events.remove(0).accept(listener);
    }
    service = listener;
  }

  private void deliver(Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> listener = service;
    if (listener == null) {
      synchronized (this) {
        listener = service;
        if (listener == null) {
          events.add(event);
          return;
        }
      }
    }
    event.accept(listener);
  }

  @Override
  public void onMessage(Q message) {
    deliver(listener -> listener.onMessage(message));
  }

  @Override
  public void onHalfClose() {
    deliver(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onCancel() {
    deliver(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    deliver(ServerCall.Listener::onComplete);
  }

  @Override
  public void onReady() {
    deliver(ServerCall.Listener::onReady);
  }
}
