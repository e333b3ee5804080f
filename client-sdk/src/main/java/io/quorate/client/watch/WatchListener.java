package io.quorate.client.watch;

import io.quorate.api.Api;
import io.quorate.client.ClientClosedException;
import org.slf4j.LoggerFactory;

/**
 * Receives the updates of a watch. Called on the client's callback threads, one call at a time. A
 * slow listener is safe, since later updates are buffered within {@link WatchLimits}.
 */
@Api
@FunctionalInterface
public interface WatchListener {
  void onUpdate(WatchUpdate update);

  /**
   * The watch ended with an error. No further call follows. {@link Watch#close} does not call this
   * method. By default it logs a warning, unless the client was closed.
   *
   * @param cause {@link io.quorate.client.RefusedException} with code COMPACTED and the compacted
   *     revision if the next events are no longer available; a busy
   *     {@link io.quorate.client.UnavailableException} if a store has no memory for the watch,
   *     which can resume after {@link Watch#revision}; otherwise another permanent error
   */
  default void onEnd(Throwable cause) {
    if (!(cause instanceof ClientClosedException)) {
      LoggerFactory.getLogger(WatchListener.class)
          .warn(
              "a watch has ended and delivers no more changes; handle this in onEnd or Watch.done()",
              cause);
    }
  }
}
