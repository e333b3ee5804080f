package io.quorate.client.typed;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchUpdate;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Decodes the events of a watch for a view. It leaves the end of the watch to the log. */
record DecodingListener<K, V>(
    Layout<K, V> layout,
    Consumer<Change<K, V>> listener,
    BiConsumer<WatchEvent, RuntimeException> undecodable)
    implements WatchListener {
  /** Returns a listener that also passes on the end of the watch. */
  static <K, V> WatchListener of(Layout<K, V> layout, ChangeListener<K, V> listener) {
    WatchListener events =
        new DecodingListener<>(layout, listener::onChange, listener::onUndecodable);
    return new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {
        events.onUpdate(update);
      }

      @Override
      public void onEnd(Throwable cause) {
        listener.onEnd(cause);
      }
    };
  }

  @Override
  public void onUpdate(WatchUpdate update) {
    update.events().forEach(this::deliver);
  }

  private void deliver(WatchEvent event) {
    Change<K, V> change;
    try {
      change = layout.change(event);
    } catch (RuntimeException e) {
      undecodable.accept(event, e);
      return;
    }
    listener.accept(change);
  }
}
