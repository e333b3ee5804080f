package io.quorate.client.transport;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.quorate.api.Internal;
import io.quorate.auth.ConnectionAccess;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS configuration of a listening port.
 *
 * @param identity certificate and key of the server
 * @param trusted PEM file with the authorities of client certificates; absent: those of the JVM
 * @param demanding whether clients must have a certificate
 * @param namesUsers whether the common name of a client certificate is the user of calls without a
 *     token
 * @param alsoTrusted PEM file with the authorities of cluster processes, if they use this port
 *     beside clients. A certificate that is valid only by these is no client's: see
 *     {@link ConnectionAccess}
 * @param policy further restrictions of connections
 * @param peers rules for the certificates of {@code alsoTrusted}
 * @hidden
 */
@Internal
public record ListenerTls(
    TlsConfig.Identity identity,
    Optional<Path> trusted,
    boolean demanding,
    boolean namesUsers,
    Optional<Path> alsoTrusted,
    TlsPolicy policy,
    Peers peers) {
  /**
   * Rules for cluster processes at a port for clients.
   *
   * @param policy restrictions of their certificates
   * @param identified whether the port asks for their certificates even if clients need none
   */
  public record Peers(TlsPolicy policy, boolean identified) {}

  /** Restricts cluster processes like clients. */
  public ListenerTls(
      TlsConfig.Identity identity,
      Optional<Path> trusted,
      boolean demanding,
      boolean namesUsers,
      Optional<Path> alsoTrusted,
      TlsPolicy policy) {
    this(
        identity,
        trusted,
        demanding,
        namesUsers,
        alsoTrusted,
        policy,
        new Peers(policy, /* identified= */ false));
  }

  /** Uses the default policy. */
  public ListenerTls(
      TlsConfig.Identity identity,
      Optional<Path> trusted,
      boolean demanding,
      boolean namesUsers,
      Optional<Path> alsoTrusted) {
    this(identity, trusted, demanding, namesUsers, alsoTrusted, TlsPolicy.defaults());
  }

  /** Trusts the authorities of one file. */
  public ListenerTls(
      TlsConfig.Identity identity, Optional<Path> trusted, boolean demanding, boolean namesUsers) {
    this(identity, trusted, demanding, namesUsers, Optional.empty());
  }
  /** Uses certificates as users if clients must have one. */
  public ListenerTls(TlsConfig.Identity identity, Optional<Path> trusted, boolean demanding) {
    this(identity, trusted, demanding, /* namesUsers= */ demanding);
  }

  public ListenerTls withPolicy(TlsPolicy restrictions) {
    return new ListenerTls(
        identity, trusted, demanding, namesUsers, alsoTrusted, restrictions, peers);
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public ServerCredentials credentials() {
    return GrpcPortTls.credentials(new PortTls(this, UnaryOperator.identity()));
  }

  /**
   * Returns the trust manager for client certificates. It reads the file of authorities now, and
   * again after each change.
   *
   * @throws IllegalArgumentException if the file cannot be read or used
   */
  public Optional<X509ExtendedTrustManager> trustManager() {
    return trusted.isPresent() || demanding
        ? Optional.of(new RenewedTrust(trusted, Optional.empty(), policy))
        : Optional.empty();
  }

  /**
   * Returns whether an authority of cluster processes can issue certificates that clients have,
   * too. Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public boolean sharesAuthority() {
    if (trusted.isEmpty() || alsoTrusted.isEmpty()) {
      return false;
    }
    List<X509Certificate> ofPeers = new RenewedTrust(alsoTrusted, Optional.empty()).authorities();
    return new RenewedTrust(trusted, Optional.empty())
        .authorities().stream()
            .anyMatch(client -> ofPeers.stream().anyMatch(peer -> isRelated(client, peer)));
  }

  /** A renewed authority keeps its key, and a client may send an intermediate one in its chain. */
  private static boolean isRelated(X509Certificate client, X509Certificate peer) {
    if (client.getPublicKey().equals(peer.getPublicKey())) {
      return true;
    }
    try {
      client.verify(peer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherIssuer) {
      return false;
    }
  }

  /**
   * Returns why the port refuses a caller with the port's own certificate; empty if it does not.
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public Optional<String> refusalOfOwnCertificate() {
    return new CallerTrust(this).refusalAsClient(RenewedIdentity.of(identity).chain());
  }

  /**
   * Returns whether the port must use the JDK's TLS instead of BoringSSL, which negotiates neither
   * Ed25519 nor P-521. Reads the files.
   */
  public boolean needsJdkProvider() {
    return SslContexts.needsJdk(Optional.of(identity.chain()), trusted, alsoTrusted);
  }

  /** Same as {@link #credentials()}, or without TLS if it is not configured. */
  public static ServerCredentials credentials(Optional<ListenerTls> tls) {
    return tls.map(ListenerTls::credentials).orElseGet(InsecureServerCredentials::create);
  }

  @Override
  public String toString() {
    return "certificate " + identity.chain() + ", key " + identity.key()
        + trusted.map(path -> ", authorities " + path).orElse("");
  }
}
