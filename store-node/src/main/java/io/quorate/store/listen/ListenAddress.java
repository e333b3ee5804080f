package io.quorate.store.listen;

import io.quorate.client.transport.ListenerTls;
import io.quorate.gateway.http.Protocols;
import io.quorate.model.HostPort;
import java.util.Optional;

/**
 * One of the addresses of a server's port.
 *
 * @param tls absent: plain text
 */
public record ListenAddress(HostPort address, Optional<ListenerTls> tls, Protocols protocols) {
  /** Serves all protocols. */
  public ListenAddress(HostPort address, Optional<ListenerTls> tls) {
    this(address, tls, Protocols.ALL);
  }
}
