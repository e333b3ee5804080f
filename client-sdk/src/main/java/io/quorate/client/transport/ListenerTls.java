package io.quorate.client.transport;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.quorate.api.Internal;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS configuration of a listening port.
 *
 * @param identity certificate and key of the server
 * @param trusted PEM file with the authorities of client certificates; absent: those of the JVM
 * @param demanding whether clients must have a certificate
 * @param namesUsers whether the common name of a client certificate is the user of calls without a token
 * @param alsoTrusted PEM file with further authorities, for a cluster whose clients and peers have different ones; ignored
 *     if {@code trusted} is absent or contains one of them
 * @param policy further restrictions of connections
 *
 * @hidden
 */
@Internal
public record ListenerTls(
    TlsConfig.Identity identity,
    Optional<Path> trusted,
    boolean demanding,
    boolean namesUsers,
    Optional<Path> alsoTrusted,
    TlsPolicy policy) {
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
    return new ListenerTls(identity, trusted, demanding, namesUsers, alsoTrusted, restrictions);
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public ServerCredentials credentials() {
    SslContext context = context(UnaryOperator.identity());
    return policy.revocationLists().isEmpty()
        ? NettySslContextServerCredentials.create(context)
        : ResumptionCheckingTls.credentials(context);
  }

  /**
   * Reads the files, and returns the context of a port that sets up TLS itself.
   *
   * @param changes of the settings for gRPC
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public SslContext context(UnaryOperator<SslContextBuilder> changes) {
    try {
      return changes.apply(SslContexts.forServer(this)).build();
    } catch (SSLException e) {
      throw TlsConfig.unusable(this, e);
    }
  }

  /**
   * Returns the trust manager for client certificates. It reads the file of authorities now, and again after each
   * change.
   *
   * @throws IllegalArgumentException if the file cannot be read or used
   */
  public Optional<X509ExtendedTrustManager> trustManager() {
    return SslContexts.trustManager(trusted, alsoTrusted, policy);
  }

  /** Returns whether the port must use the JDK's TLS instead of BoringSSL, which does not negotiate Ed25519. Reads the files. */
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
