package io.quorate.store;

import io.quorate.api.Api;
import java.util.OptionalLong;

/**
 * A store could not start. The message says why and what to do, in one line. The exception has no
 * stack trace, since it reports a state and no defect.
 */
@Api
public final class StoreStartException extends RuntimeException {
  private final long retiredStore;

  public StoreStartException(String message) {
    this(message, 0);
  }

  StoreStartException(String message, long retiredStore) {
    super(message, null, false, false);
    this.retiredStore = retiredStore;
  }

  /**
   * Returns the id of the store if it did not start because it was drained and is retired. The
   * cluster needs none of its data.
   */
  public OptionalLong retiredStore() {
    return retiredStore == 0 ? OptionalLong.empty() : OptionalLong.of(retiredStore);
  }
}
