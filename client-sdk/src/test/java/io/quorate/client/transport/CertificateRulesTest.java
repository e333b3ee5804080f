package io.quorate.client.transport;

import static io.quorate.client.transport.TlsSamples.authority;
import static io.quorate.client.transport.TlsSamples.connects;
import static io.quorate.client.transport.TlsSamples.identity;
import static io.quorate.client.transport.TlsSamples.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSslSessionContext;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.proto.health.HealthCheckRequest;
import io.quorate.proto.health.HealthGrpc;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.SSLSessionContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which certificates connect, as with etcd, and what a refusal says. */
class CertificateRulesTest {
  private static TlsConfig.Identity withEcKey(String name) throws Exception {
    return new TlsConfig.Identity(sample(name + ".crt"), sample("ec.key"));
  }

  /** Returns the explanation of a call to a server without services. */
  private static String call(ListenerTls listener, TlsConfig client, String host) throws Exception {
    Server server = TlsSamples.listen(listener.credentials());
    ManagedChannel channel = Grpc.newChannelBuilderForAddress(
            "127.0.0.1", server.getPort(), client.credentials())
        .overrideAuthority(host)
        .build();
    try {
      Throwable failure = catchThrowable(
          () -> HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance()));
      return ConnectionHints.explain(Status.fromThrowable(failure), /* tls= */ true);
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "wildcard, m1.db.test, UNIMPLEMENTED",
    "wildcard, m1.other.test, m1.other.test",
    "partial-wildcard, m1.db.test, the server's certificate",
    "common-name, m1.db.test, the server's certificate",
    "expired, 127.0.0.1, has expired at 2020"
  })
  void aServerNeedsACurrentCertificateForItsName(String name, String host, String outcome)
      throws Exception {
    assertThat(call(
            new ListenerTls(withEcKey(name), Optional.empty(), /* demanding= */ false),
            new TlsConfig(authority(name), Optional.empty()),
            host))
        .contains(outcome);
  }

  @Test
  void certificatesThatMayOnlyEncipherConnectToEachOther() throws Exception {
    TlsConfig.Identity own = new TlsConfig.Identity(sample("encipher-only.crt"), sample("rsa.key"));
    assertThat(connects(
            new ListenerTls(own, authority("encipher-only"), /* demanding= */ true),
            new TlsConfig(authority("encipher-only"), Optional.of(own))))
        .isTrue();
  }

  /** A resumed session would present the certificate of the first connection again. */
  @Test
  void aClientKeepsNoSessions() throws Exception {
    SSLSessionContext sessions = SslContexts.forClient(
            new TlsConfig(authority("ec"), Optional.of(identity("ec"))), TlsPolicy.defaults())
        .sessionContext();
    assertThat(sessions instanceof OpenSslSessionContext cache && !cache.isSessionCacheEnabled())
        .isTrue();
  }

  @Test
  void theExpiryIsExported() throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    CertificateExpiry.bind(registry, sample("expired.crt"), Optional.empty());
    assertThat(Instant.ofEpochSecond((long)
                registry.get("quorate.tls.certificate.expiry.timestamp").gauge().value())
            .toString())
        .startsWith("2020-01-02");
  }
}
