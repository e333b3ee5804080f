package io.quorate.store;

import io.quorate.api.Api;
import io.quorate.model.NotAdmitted;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A store could not start. The message says why and what to do, in one line. The exception has no
 * stack trace, since it reports a state and no defect.
 */
@Api
public final class StoreStartException extends RuntimeException {
  private final long retiredStore;
  private final transient @Nullable NotAdmitted notAdmitted;

  public StoreStartException(String message) {
    this(message, 0, Optional.empty());
  }

  StoreStartException(String message, long retiredStore, Optional<NotAdmitted> notAdmitted) {
    super(message, null, false, false);
    this.retiredStore = retiredStore;
    this.notAdmitted = notAdmitted.orElse(null);
  }

  /**
   * Reports the refusal of the store's server.
   *
   * @hidden
   */
  public static StoreStartException of(NotAdmitted cause) {
    return new StoreStartException(cause.message(), 0, Optional.of(cause));
  }

  /**
   * Returns the refusal of the store's server, if that is the cause.
   *
   * @hidden
   */
  public Optional<NotAdmitted> notAdmitted() {
    return Optional.ofNullable(notAdmitted);
  }

  /**
   * Returns the id of the store if it did not start because it was drained and is retired. The
   * cluster needs none of its data.
   */
  public OptionalLong retiredStore() {
    return retiredStore == 0 ? OptionalLong.empty() : OptionalLong.of(retiredStore);
  }
}
