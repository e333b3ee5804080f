package io.quorate.client;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of a delete request. Start from {@link #DEFAULT} and change what is needed.
 *
 * @param previous whether to return the deleted keys and values
 * @param timeout of the whole request; absent: the client's request timeout
 */
@Api
public record DeleteOptions(boolean previous, Optional<Duration> timeout) {
  public static final DeleteOptions DEFAULT = new DeleteOptions(false, Optional.empty());

  public DeleteOptions withPrevious() {
    return new DeleteOptions(true, timeout);
  }

  public DeleteOptions withTimeout(Duration whole) {
    return new DeleteOptions(previous, Optional.of(whole));
  }
}
