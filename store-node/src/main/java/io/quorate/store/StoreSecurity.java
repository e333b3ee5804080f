package io.quorate.store;

import io.quorate.api.Internal;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsConfig;
import java.util.Optional;

/**
 * TLS configuration of a store; absent means no TLS.
 *
 * @param clients configuration of the client port
 * @param peers configuration of the peer port
 * @param outbound configuration of the connections to other stores and placement drivers
 * @hidden
 */
@Internal
public record StoreSecurity(
    Optional<ListenerTls> clients, Optional<ListenerTls> peers, Optional<TlsConfig> outbound) {
  public static StoreSecurity plaintext() {
    return new StoreSecurity(Optional.empty(), Optional.empty(), Optional.empty());
  }
}
