package io.quorate.client.transport;

import static io.quorate.client.transport.TlsSamples.authority;
import static io.quorate.client.transport.TlsSamples.connects;
import static io.quorate.client.transport.TlsSamples.identity;
import static io.quorate.client.transport.TlsSamples.listen;
import static io.quorate.client.transport.TlsSamples.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects under restrictions. Ed25519 keys select the JDK's TLS, others BoringSSL. */
class TlsPolicyTest {
  private static final TlsPolicy ANY = TlsPolicy.defaults();
  private static final String AES = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
  private static final String CHACHA = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305";

  @TempDir
  private Path directory;

  private static ListenerTls server(String key, TlsPolicy policy) throws Exception {
    return new ListenerTls(identity(key), authority(key), /* demanding= */ true).withPolicy(policy);
  }

  private static ChannelCredentials client(String key, TlsPolicy policy) throws Exception {
    return new TlsConfig(authority(key), Optional.of(identity(key))).credentials(policy);
  }

  private static boolean agree(String key, TlsPolicy server, TlsPolicy client) throws Exception {
    return connects(server(key, server), client(key, client));
  }

  private static TlsPolicy tls12(String... suites) {
    return TlsPolicy.builder()
        .maxVersion("TLS1.2")
        .cipherSuites(List.of(suites))
        .build();
  }

  private static TlsPolicy revoking(Path file) {
    return TlsPolicy.builder().revocationLists(List.of(file)).build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec", "ed25519"})
  void bothSidesLimitTheVersion(String key) throws Exception {
    TlsPolicy tls13 = TlsPolicy.builder().minVersion("TLS1.3").build();
    assertThat(agree(key, tls13, ANY)).isTrue();
    assertThat(agree(key, ANY, tls12())).isTrue();
    assertThat(agree(key, tls13, tls12())).isFalse();
    assertThat(agree(key, tls12(), tls13)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec", "ed25519"})
  void suitesLimitOnlyTls12(String key) throws Exception {
    TlsPolicy aes = TlsPolicy.builder()
        .cipherSuites(List.of(AES, "TLS_RSA_WITH_RC4_128_SHA"))
        .build();
    assertThat(agree(key, aes, tls12(CHACHA, AES))).isTrue();
    assertThat(agree(key, ANY, tls12(CHACHA))).isTrue();
    assertThat(agree(key, aes, tls12(CHACHA))).isFalse();
    assertThat(agree(key, aes, TlsPolicy.builder().minVersion("TLS1.3").build()))
        .isTrue();
  }

  @Test
  void listWithoutASuiteOfTls12DisablesThatVersion() throws Exception {
    TlsPolicy policy =
        TlsPolicy.builder().cipherSuites(List.of("TLS_AES_128_GCM_SHA256")).build();
    assertThat(agree("ec", policy, ANY)).isTrue();
    assertThat(agree("ec", policy, tls12())).isFalse();
  }

  @Test
  void invalidSettingsAreRefused() {
    assertThatThrownBy(() -> TlsPolicy.builder().minVersion("TLS1.1"))
        .hasMessageContaining("TLS1.2 or TLS1.3");
    assertThatThrownBy(TlsPolicy.builder().minVersion("TLS1.3").maxVersion("TLS1.2")::build)
        .hasMessageContaining("is greater than");
    assertThatThrownBy(TlsPolicy.builder().minVersion("TLS1.3").cipherSuites(List.of(AES))::build)
        .hasMessageContaining("only TLS1.3 is enabled");
    assertThatThrownBy(() -> tls12("AES128")).hasMessageContaining("unexpected TLS cipher suite");
    assertThatThrownBy(() -> tls12("TLS_RSA_WITH_RC4_128_SHA"))
        .hasMessageContaining("no supported suite");
    assertThatThrownBy(() -> server("ec", revoking(sample("ec.crt"))).credentials())
        .hasMessageContaining("no revocation list in");
    assertThatThrownBy(() -> client("ec", revoking(directory.resolve("missing"))))
        .hasMessageContaining("no such file");
  }

  @Test
  void revokedCertificateIsRefusedByEitherSide() throws Exception {
    TlsPolicy rsaRevoked = revoking(sample("rsa-revoked.der"));
    assertThat(agree("ec", rsaRevoked, rsaRevoked)).isTrue();
    assertThat(agree("rsa", rsaRevoked, ANY)).isFalse();
    assertThat(agree("rsa", ANY, rsaRevoked)).isFalse();
  }

  /** The clients reconnect continuously, so they always have a session to resume. */
  @Test
  void laterRevocationAlsoEndsResumedSessions() throws Exception {
    Path list = Files.copy(sample("ec-none.crl"), directory.resolve("list"));
    List<Server> servers = new ArrayList<>();
    Map<String, Callable<Boolean>> accepted = new HashMap<>();
    try {
      // An authority with an Ed25519 key selects the JDK.
      for (Optional<Path> jdk : List.of(Optional.<Path>empty(), authority("ed25519"))) {
        ListenerTls port = new ListenerTls(identity("ec"), authority("ec"), true, false, jdk);
        TlsConfig client = new TlsConfig(authority("ec"), Optional.of(identity("ec")), jdk);
        Server checking = listen(port.withPolicy(revoking(list)).credentials());
        Server unchecking = listen(port.credentials());
        servers.addAll(List.of(checking, unchecking));
        for (String version : List.of("TLS1.2", "TLS1.3")) {
          TlsPolicy.Builder policy = TlsPolicy.builder().maxVersion(version);
          String name = version + " jdk=" + jdk.isPresent();
          accepted.put(name + " server", attempt(checking, client.credentials(policy.build())));
          accepted.put(
              name + " client",
              attempt(
                  unchecking,
                  client.credentials(policy.revocationLists(List.of(list)).build())));
        }
      }
      assertThat(stillAccepted(accepted)).hasSize(8);
      Files.copy(sample("ec-revoked.crl"), list, StandardCopyOption.REPLACE_EXISTING);
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertThat(stillAccepted(accepted)).isEmpty());
    } finally {
      servers.forEach(Server::shutdownNow);
    }
  }

  private static Callable<Boolean> attempt(Server server, ChannelCredentials credentials) {
    return () -> connects(
        Grpc.newChannelBuilder("127.0.0.1:" + server.getPort(), credentials).build());
  }

  private static List<String> stillAccepted(Map<String, Callable<Boolean>> attempts)
      throws Exception {
    List<String> names = new ArrayList<>();
    for (Map.Entry<String, Callable<Boolean>> attempt : attempts.entrySet()) {
      if (attempt.getValue().call()) {
        names.add(attempt.getKey());
      }
    }
    return names;
  }

  @Test
  void commonNameMustBeOneOfTheAllowed() throws Exception {
    TlsPolicy policy =
        TlsPolicy.builder().allowedCommonNames(List.of("test", "test-ec")).build();
    assertThat(agree("ec", policy, ANY)).isTrue();
    assertThat(agree("rsa", policy, ANY)).isFalse();
  }
}
