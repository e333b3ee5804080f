package io.quorate.client.transport;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.quorate.api.Api;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS configuration of a client process.
 *
 * @param trusted PEM file with the authorities of server certificates; absent: those of the JVM
 * @param identity certificate chain and key of this process, for mutual TLS
 * @param alsoTrusted PEM file with further authorities, for a cluster whose clients and peers have
 *     different ones; ignored if {@code trusted} is absent
 */
@Api
public record TlsConfig(
    Optional<Path> trusted, Optional<Identity> identity, Optional<Path> alsoTrusted) {
  /** Trusts the authorities of one file. */
  public TlsConfig(Optional<Path> trusted, Optional<Identity> identity) {
    this(trusted, identity, Optional.empty());
  }
  /**
   * Certificate and key of a process.
   *
   * @param chain PEM file with the certificate chain
   * @param key PEM file with the private key in PKCS#8, PKCS#1 or SEC1, without a password; may be
   *     the same file
   */
  public record Identity(Path chain, Path key) {
    /**
     * Returns the key manager. It reads the files now, and again after each change.
     *
     * @throws IllegalArgumentException if a file cannot be read or used
     */
    public X509ExtendedKeyManager keyManager() {
      return RenewedIdentity.of(this);
    }
  }

  /**
   * Returns the trust manager for the authorities in a PEM file. It reads the file now, and again
   * after each change.
   *
   * @throws IllegalArgumentException if the file cannot be read or used
   */
  public static X509ExtendedTrustManager trustManager(Path authorities) {
    return new RenewedTrust(Optional.of(authorities), Optional.empty());
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file cannot be read or used
   */
  public ChannelCredentials credentials() {
    return credentials(OutboundTls.policy());
  }

  ChannelCredentials credentials(TlsPolicy policy) {
    try {
      return NettySslContextChannelCredentials.create(SslContexts.forClient(this, policy));
    } catch (SSLException e) {
      throw unusable(this, e);
    }
  }

  /** Same as {@link #credentials()}, or without TLS if it is not configured. */
  public static ChannelCredentials credentials(Optional<TlsConfig> tls) {
    return tls.map(TlsConfig::credentials).orElseGet(InsecureChannelCredentials::create);
  }

  boolean needsJdkProvider() {
    return SslContexts.needsJdk(identity.map(Identity::chain), trusted, alsoTrusted);
  }

  static IllegalArgumentException unreadable(IOException cause) {
    return new IllegalArgumentException("TLS file cannot be read: " + cause.getMessage(), cause);
  }

  static IllegalArgumentException unusable(Object files, Exception cause) {
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return new IllegalArgumentException(
        "TLS cannot be set up with " + files + ": " + root.getMessage(), cause);
  }

  @Override
  public String toString() {
    return trusted.map(path -> "authorities " + path).orElse("the JVM's authorities")
        + identity
            .map(own -> ", certificate " + own.chain() + ", key " + own.key())
            .orElse("");
  }
}
