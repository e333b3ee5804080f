package io.quorate.placement.registry;

import java.util.ArrayList;
import java.util.List;

/** A stream whose readiness the test controls. */
public final class SimSink<T> implements ReplySink<T> {
  final List<T> sent = new ArrayList<>();
  boolean ready = true;
  boolean completed;

  @Override
  public void send(T message) {
    sent.add(message);
  }

  @Override
  public void complete() {
    completed = true;
  }

  public T last() {
    return sent.get(sent.size() - 1);
  }
}
