package io.quorate.client.transport;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.interfaces.EdECKey;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Configures Netty's TLS. It uses BoringSSL, or the JDK for Ed25519 keys, which BoringSSL does not negotiate. Stateless.
 * Blocks on disk I/O.
 */
final class SslContexts {
  /** System property that selects the JDK if only the other side has an Ed25519 key. */
  static final String JDK_PROPERTY = "quorate.tls.jdk";

  private SslContexts() {}

  /** Returns whether the property is set, or the own certificate or one of the authorities has an Ed25519 key. */
  static boolean needsJdk(
      Optional<Path> chain, Optional<Path> trusted, Optional<Path> alsoTrusted) {
    return Boolean.getBoolean(JDK_PROPERTY)
        || Stream.of(chain, trusted, alsoTrusted)
            .flatMap(Optional::stream)
            .anyMatch(SslContexts::hasEdwardsKey);
  }

  private static boolean hasEdwardsKey(Path file) {
    try {
      return PemFiles.certificates(file).stream()
          .anyMatch(each -> each.getPublicKey() instanceof EdECKey);
    } catch (IOException | GeneralSecurityException e) {
      // The key manager or trust manager reports it.
      return false;
    }
  }

  static SslContext forClient(TlsConfig tls, TlsPolicy policy) throws SSLException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    tls.identity().ifPresent(own -> builder.keyManager(own.keyManager()));
    trustManager(tls.trusted(), tls.alsoTrusted(), policy).ifPresent(builder::trustManager);
    SslContext context = configure(builder, tls.needsJdkProvider(), policy).build();
    if (!policy.revocationLists().isEmpty()) {
      preventResumption(context.sessionContext());
    }
    return context;
  }

  /** A client of gRPC does not check the certificate of a resumed session. The JDK cannot disable its cache. */
  private static void preventResumption(SSLSessionContext sessions) {
    if (sessions instanceof OpenSslSessionContext boringSsl) {
      boringSsl.setSessionCacheEnabled(false);
    } else {
      sessions.setSessionTimeout(1);
    }
  }

  static SslContextBuilder forServer(ListenerTls tls) {
    SslContextBuilder builder = SslContextBuilder.forServer(tls.identity().keyManager())
        .clientAuth(tls.demanding() ? ClientAuth.REQUIRE : ClientAuth.NONE);
    tls.trustManager().ifPresent(builder::trustManager);
    return configure(builder, tls.needsJdkProvider(), tls.policy());
  }

  private static SslContextBuilder configure(
      SslContextBuilder builder, boolean jdk, TlsPolicy policy) {
    SslContextBuilder configured = jdk
        ? GrpcSslContexts.configure(builder, SslProvider.JDK)
        : GrpcSslContexts.configure(builder);
    policy
        .cipherSuites()
        .ifPresent(suites -> configured.ciphers(suites, SupportedCipherSuiteFilter.INSTANCE));
    return configured.protocols(policy.protocols());
  }

  /** Returns the trust manager for the other side's certificates; empty if the JVM's default is sufficient. */
  static Optional<X509ExtendedTrustManager> trustManager(
      Optional<Path> trusted, Optional<Path> alsoTrusted, TlsPolicy policy) {
    Optional<X509ExtendedTrustManager> authorities =
        trusted.map(file -> TlsConfig.trustManager(file, alsoTrusted));
    return policy.restrictsCertificates()
        ? Optional.of(RestrictedTrust.of(
            authorities.orElseGet(SslContexts::trustOfJvm), policy, System::nanoTime))
        : authorities;
  }

  private static X509ExtendedTrustManager trustOfJvm() {
    try {
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init((KeyStore) null);
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw TlsConfig.unusable("the JVM's authorities", e);
    }
  }
}
