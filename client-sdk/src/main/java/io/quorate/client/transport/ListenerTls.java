package io.quorate.client.transport;

import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.api.Internal;
import java.nio.file.Path;
import java.util.Optional;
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
 *
 * @hidden
 */
@Internal
public record ListenerTls(
    TlsConfig.Identity identity,
    Optional<Path> trusted,
    boolean demanding,
    boolean namesUsers,
    Optional<Path> alsoTrusted) {
  /** Trusts the authorities of one file. */
  public ListenerTls(
      TlsConfig.Identity identity, Optional<Path> trusted, boolean demanding, boolean namesUsers) {
    this(identity, trusted, demanding, namesUsers, Optional.empty());
  }
  /** Uses certificates as users if clients must have one. */
  public ListenerTls(TlsConfig.Identity identity, Optional<Path> trusted, boolean demanding) {
    this(identity, trusted, demanding, /* namesUsers= */ demanding);
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public ServerCredentials credentials() {
    if (needsJdkProvider()) {
      return JdkTls.credentials(this);
    }
    TlsServerCredentials.Builder builder = TlsServerCredentials.newBuilder();
    builder.keyManager(identity.keyManager());
    trustManager().ifPresent(builder::trustManager);
    if (demanding) {
      builder.clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
    }
    ServerCredentials credentials = builder.build();
    try {
      // This validates the files before anything is started with them.
      var unused = NettyServerBuilder.forPort(0, credentials);
    } catch (RuntimeException e) {
      throw TlsConfig.unusable(this, e);
    }
    return credentials;
  }

  /**
   * Returns the trust manager for client certificates. It reads the file of authorities now, and again after each
   * change.
   *
   * @throws IllegalArgumentException if the file cannot be read or used
   */
  public Optional<X509ExtendedTrustManager> trustManager() {
    return trusted.map(file -> TlsConfig.trustManager(file, alsoTrusted));
  }

  /** Returns whether the port must use the JDK's TLS instead of BoringSSL, which does not negotiate Ed25519. Reads the files. */
  public boolean needsJdkProvider() {
    return JdkTls.isNeeded(Optional.of(identity.chain()), trusted, alsoTrusted);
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
