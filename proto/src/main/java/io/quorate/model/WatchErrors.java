package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.RegionError;

/**
 * Tells a store's lack of memory for a watch from other reasons for which it is busy. Stateless.
 *
 * @hidden
 */
@Internal
public final class WatchErrors {
  public static final String NO_MEMORY = "the memory for watches is in use";

  private static final int RETRY_MILLIS = 1000;

  private WatchErrors() {}

  /** Returns the error that ends a watch for which the store has no memory. */
  public static RegionError noMemory(String detail) {
    return busy(NO_MEMORY + ": " + detail, /* noMemory= */ true);
  }

  /** Does not count as a lack of memory, so that the watch outlasts an older one that fails. */
  public static RegionError preempted() {
    return busy("an older watch needs the memory", /* noMemory= */ false);
  }

  private static RegionError busy(String message, boolean noMemory) {
    return RegionError.newBuilder()
        .setMessage(message)
        .setServerBusy(RegionError.ServerBusy.newBuilder()
            .setRetryAfterMs(RETRY_MILLIS)
            .setNoWatchMemory(noMemory))
        .build();
  }

  public static boolean isNoMemory(RegionError error) {
    return error.getServerBusy().getNoWatchMemory();
  }
}
