package io.quorate.client.transport;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextServerCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.interfaces.EdECKey;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** TLS by the JDK, for Ed25519 keys. gRPC's default, BoringSSL, is faster but does not negotiate them. Stateless. */
final class JdkTls {
  /** System property that selects the JDK if only the other side has an Ed25519 key. */
  static final String PROPERTY = "quorate.tls.jdk";

  private JdkTls() {}

  /** Returns whether the property is set, or the own certificate or one of the authorities has an Ed25519 key. */
  static boolean isNeeded(
      Optional<Path> chain, Optional<Path> trusted, Optional<Path> alsoTrusted) {
    return Boolean.getBoolean(PROPERTY)
        || Stream.of(chain, trusted, alsoTrusted)
            .flatMap(Optional::stream)
            .anyMatch(JdkTls::hasEdwardsKey);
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

  static ChannelCredentials credentials(TlsConfig tls) {
    SslContextBuilder builder =
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    tls.trusted()
        .ifPresent(file -> builder.trustManager(TlsConfig.trustManager(file, tls.alsoTrusted())));
    tls.identity().ifPresent(own -> builder.keyManager(own.keyManager()));
    try {
      return NettySslContextChannelCredentials.create(builder.build());
    } catch (SSLException e) {
      throw TlsConfig.unusable(tls, e);
    }
  }

  static ServerCredentials credentials(ListenerTls tls) {
    SslContextBuilder builder = GrpcSslContexts.configure(
            SslContextBuilder.forServer(tls.identity().keyManager()), SslProvider.JDK)
        .clientAuth(tls.demanding() ? ClientAuth.REQUIRE : ClientAuth.NONE);
    tls.trustManager().ifPresent(builder::trustManager);
    try {
      return NettySslContextServerCredentials.create(builder.build());
    } catch (SSLException e) {
      throw TlsConfig.unusable(tls, e);
    }
  }
}
