package io.quorate.model;

import io.quorate.api.Internal;

/**
 * Tells a store's lack of memory for a watch from other reasons for which it is busy. Stateless.
 *
 * @hidden
 */
@Internal
public final class WatchErrors {
  /** Part of the protocol: stores of release 0.6 say it only by this text. */
  public static final String NO_MEMORY = "the memory for watches is in use";

  private static final int RETRY_MILLIS = 1000;

  private WatchErrors() {}

  public static RegionError noMemory(String detail) {
    return new RegionError.ServerBusy(RETRY_MILLIS, NO_MEMORY + ": " + detail);
  }

  /** Does not count as a lack of memory, so that the watch outlasts an older one that fails. */
  public static RegionError preempted() {
    return new RegionError.ServerBusy(RETRY_MILLIS, "an older watch needs the memory");
  }

  public static boolean isNoMemory(RegionError error) {
    return error instanceof RegionError.ServerBusy && error.message().contains(NO_MEMORY);
  }
}
