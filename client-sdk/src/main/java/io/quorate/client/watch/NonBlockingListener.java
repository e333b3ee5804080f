package io.quorate.client.watch;

import io.quorate.api.Internal;
import io.quorate.memory.PreemptiveAccount;
import java.util.Optional;

/**
 * A listener that never blocks, and is therefore called on the client's I/O loop.
 *
 * @hidden
 */
@Internal
public interface NonBlockingListener extends WatchListener {
  /** Returns the account for the watch's second and further regions, if they are charged. */
  default Optional<PreemptiveAccount> routeMemory() {
    return Optional.empty();
  }

  /** Returns a watch that this one will replace. It counts as equally old when memory is short. */
  default Optional<Watch> predecessor() {
    return Optional.empty();
  }
}
