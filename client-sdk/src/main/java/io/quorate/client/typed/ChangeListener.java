package io.quorate.client.typed;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;

/**
 * Receives the changes of a typed view in revision order, on the client's callback threads, one
 * call at a time.
 */
public interface ChangeListener<K, V> {
  void onChange(Change<K, V> change);

  /** A codec cannot decode the key or the value of this event. The watch continues. */
  void onUndecodable(WatchEvent event, RuntimeException cause);

  /** The watch ended with an error. By default it is logged, see {@link WatchListener#onEnd}. */
  default void onEnd(Throwable cause) {
    WatchListener logging = update -> {};
    logging.onEnd(cause);
  }
}
