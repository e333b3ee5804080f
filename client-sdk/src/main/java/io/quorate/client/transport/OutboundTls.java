package io.quorate.client.transport;

import io.quorate.api.Internal;

/**
 * Holds the policy for all outgoing TLS connections of a server process, including those of the
 * clients inside it. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class OutboundTls {
  private static volatile TlsPolicy policy = TlsPolicy.defaults();

  private OutboundTls() {}

  /**
   * Sets the policy of all credentials that are created afterwards. Called before the server
   * starts.
   */
  public static void restrict(TlsPolicy restrictions) {
    policy = restrictions;
  }

  static TlsPolicy policy() {
    return policy;
  }
}
