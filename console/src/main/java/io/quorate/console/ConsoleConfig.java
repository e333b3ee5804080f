package io.quorate.console;

import io.quorate.client.ClientConfig;
import io.quorate.client.transport.TlsConfig;
import io.quorate.model.HostPort;
import java.util.Optional;

/**
 * What a console serves, and where.
 *
 * @param listen address of the page; another than loopback needs TLS, and then every user must log
 *     in
 * @param tls certificate and key of the page; absent: plain text
 * @param cluster how the cluster is reached, without credentials: users bring their own
 */
public record ConsoleConfig(
    HostPort listen, Optional<TlsConfig.Identity> tls, ClientConfig cluster) {
  public ConsoleConfig {
    if (cluster.credentials().isPresent()) {
      throw new IllegalArgumentException(
          "the console has no credentials of its own: users log in to the page");
    }
    if (tls.isEmpty() && !isLoopback(listen)) {
      throw new IllegalArgumentException("the console listens on " + listen
          + " only with TLS: set --cert-file and --key-file, or listen on 127.0.0.1");
    }
  }

  /** Without TLS, on loopback. */
  public static ConsoleConfig local(HostPort listen, ClientConfig cluster) {
    return new ConsoleConfig(listen, Optional.empty(), cluster);
  }

  /**
   * Whether only this machine reaches it. If not, all users must log in, also while the cluster has
   * no authentication.
   */
  boolean isLocal() {
    return isLoopback(listen);
  }

  private static boolean isLoopback(HostPort listen) {
    return !listen.isWildcard()
        && listen.toSocketAddress().getAddress() != null
        && listen.toSocketAddress().getAddress().isLoopbackAddress();
  }
}
