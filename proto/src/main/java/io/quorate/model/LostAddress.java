package io.quorate.model;

import io.quorate.api.Internal;

/**
 * Creates a placeholder address for a store whose own address was taken over by a new store. The
 * domain {@code .invalid} never resolves (RFC 6761), so no process connects to the new store
 * instead of the old one. Stateless.
 *
 * @hidden
 */
@Internal
public final class LostAddress {
  private static final String DOMAIN = ".lost.invalid";

  private LostAddress() {}

  /** Returns a host:port that is unique to the store. */
  public static String of(StoreId store) {
    return "store-" + store + DOMAIN + ":1";
  }

  public static boolean isLost(String hostPort) {
    int colon = hostPort.lastIndexOf(':');
    return colon > 0 && hostPort.substring(0, colon).endsWith(DOMAIN);
  }
}
