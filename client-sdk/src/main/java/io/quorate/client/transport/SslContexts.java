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
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/**
 * Configures Netty's TLS. It uses BoringSSL, or the JDK for Ed25519 and P-521 keys, which BoringSSL
 * does not negotiate. Stateless. Blocks on disk I/O.
 */
final class SslContexts {
  /**
   * System property that selects the JDK if only the other side has such a key, or the own
   * certificate may not sign.
   */
  static final String JDK_PROPERTY = "quorate.tls.jdk";

  private static final int P521_BITS = 521;

  private SslContexts() {}

  /**
   * Returns whether the property is set, or the own certificate or one of the authorities has such
   * a key.
   */
  static boolean needsJdk(
      Optional<Path> chain, Optional<Path> trusted, Optional<Path> alsoTrusted) {
    return Boolean.getBoolean(JDK_PROPERTY)
        || chain.filter(SslContexts::cannotSign).isPresent()
        || Stream.of(chain, trusted, alsoTrusted)
            .flatMap(Optional::stream)
            .anyMatch(SslContexts::hasKeyOfJdk);
  }

  /**
   * BoringSSL refuses a certificate whose key usage lacks signatures. etcd and the JDK's handshake
   * ignore it.
   */
  private static boolean cannotSign(Path file) {
    try {
      boolean[] usage = PemFiles.certificates(file).get(0).getKeyUsage();
      return usage != null && !usage[0];
    } catch (IOException | GeneralSecurityException e) {
      // The key manager reports it.
      return false;
    }
  }

  private static boolean hasKeyOfJdk(Path file) {
    try {
      return PemFiles.certificates(file).stream()
          .map(X509Certificate::getPublicKey)
          .anyMatch(key -> key instanceof EdECKey
              || (key instanceof ECKey curve
                  && curve.getParams().getCurve().getField().getFieldSize() == P521_BITS));
    } catch (IOException | GeneralSecurityException e) {
      // The key manager or trust manager reports it.
      return false;
    }
  }

  static SslContext forClient(TlsConfig tls, TlsPolicy policy) throws SSLException {
    SslContextBuilder builder = SslContextBuilder.forClient();
    tls.identity().ifPresent(own -> builder.keyManager(own.keyManager()));
    builder.trustManager(new RenewedTrust(tls.trusted(), tls.alsoTrusted(), policy));
    SslContext context = configure(builder, tls.needsJdkProvider(), policy).build();
    preventResumption(context.sessionContext());
    return context;
  }

  /**
   * A resumed session keeps both certificates, although they may have been replaced or revoked. The
   * JDK cannot disable its cache.
   */
  private static void preventResumption(SSLSessionContext sessions) {
    if (sessions instanceof OpenSslSessionContext boringSsl) {
      boringSsl.setSessionCacheEnabled(false);
    } else {
      sessions.setSessionTimeout(1);
    }
  }

  static SslContextBuilder forServer(ListenerTls tls, RenewedIdentity identity, CallerTrust trust) {
    ClientAuth optional = tls.peers().identified() ? ClientAuth.OPTIONAL : ClientAuth.NONE;
    SslContextBuilder builder = SslContextBuilder.forServer(identity)
        .clientAuth(tls.demanding() ? ClientAuth.REQUIRE : optional)
        .trustManager(trust);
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
}
