package io.quorate.client.transport;

import static io.quorate.client.transport.TlsSamples.authority;
import static io.quorate.client.transport.TlsSamples.connects;
import static io.quorate.client.transport.TlsSamples.identity;
import static io.quorate.client.transport.TlsSamples.sample;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.Server;
import io.grpc.Status;
import io.quorate.proto.PlacementServiceGrpc;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads self-signed certificates and their keys as OpenSSL writes them, and connects with them. */
class TlsFilesTest {
  @TempDir
  private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"rsa", "ec", "p384", "ed25519"})
  void keyServesBothSidesOfAConnection(String name) throws Exception {
    assertThat(connects(
            new ListenerTls(identity(name), authority(name), /* demanding= */ true),
            new TlsConfig(authority(name), Optional.of(identity(name)))))
        .isTrue();
  }

  @Test
  void clientPortAcceptsASeparateAuthorityOfPeers() throws Exception {
    TlsConfig peer = new TlsConfig(authority("ec"), Optional.of(identity("ec")), authority("rsa"));
    assertThat(connects(
            new ListenerTls(identity("rsa"), authority("rsa"), true, false, authority("ec")), peer))
        .isTrue();
    assertThat(connects(
            new ListenerTls(identity("rsa"), authority("rsa"), /* demanding= */ true), peer))
        .isFalse();
  }

  @Test
  void aProcessReachesAClientPortWhileBothFilesStillHaveTheOldAuthority() throws Exception {
    Path both = Files.writeString(
        directory.resolve("both"),
        Files.readString(sample("ec.crt")) + Files.readString(sample("rsa.crt")));
    assertThat(connects(
            new ListenerTls(identity("rsa"), Optional.empty(), /* demanding= */ false),
            new TlsConfig(authority("ec"), Optional.empty(), Optional.of(both))))
        .isTrue();
  }

  private static PrivateKey key(TlsConfig.Identity identity) {
    X509ExtendedKeyManager manager = identity.keyManager();
    return manager.getPrivateKey(manager.getServerAliases("EC", null)[0]);
  }

  @Test
  void oneFileMayContainBothInAnyLayout() throws Exception {
    String both =
        Files.readString(sample("ec.key")) + "subject=x\n" + Files.readString(sample("ec.crt"));
    for (byte[] content : List.of(
        both.getBytes(StandardCharsets.UTF_8),
        ("\ufeff" + both.replace("\n", " \r\n    ")).getBytes(StandardCharsets.UTF_8))) {
      Path file = Files.write(directory.resolve("both"), content);
      assertThat(key(new TlsConfig.Identity(file, file))).isEqualTo(key(identity("ec")));
    }
  }

  @Test
  void fileInUtf16IsRefusedWithItsCause() throws Exception {
    Path file = Files.writeString(
        directory.resolve("both"),
        Files.readString(sample("ec.key")) + Files.readString(sample("ec.crt")),
        StandardCharsets.UTF_16);
    assertThatThrownBy(() -> key(new TlsConfig.Identity(file, file)))
        .hasMessageContaining("in ASCII or UTF-8");
  }

  @Test
  void commentedCertificateIsNotRead() throws Exception {
    Path file = Files.writeString(
        directory.resolve("ca"),
        Files.readString(sample("rsa.crt")).replaceAll("(?m)^", "# ")
            + Files.readString(sample("ec.crt")));
    assertThat(PemFiles.certificates(file)).isEqualTo(PemFiles.certificates(sample("ec.crt")));
  }

  @ParameterizedTest
  @CsvSource({
    "encrypted-pkcs8.key, protected by a password",
    "encrypted-sec1.key, protected by a password",
    "rsa.key, does not match the certificate",
    "p384.key, does not match the certificate",
    "ec.crt, no private key in",
    "missing.key, no such file"
  })
  void unusableKeyIsRefusedWithTheCause(String name, String cause) throws Exception {
    Path certificate = sample("ec.crt");
    assertThatThrownBy(() ->
            new TlsConfig.Identity(certificate, certificate.resolveSibling(name)).keyManager())
        .hasMessageContaining(name)
        .hasMessageContaining(cause);
  }

  @Test
  void portOfAStoreIsNamedAsSuch() {
    Status status = Status.UNIMPLEMENTED.withDescription(
        "Method not found: " + PlacementServiceGrpc.getMembersMethod().getFullMethodName());
    assertThat(ConnectionHints.explain(status, /* tls= */ false))
        .contains("not of a placement driver");
  }

  @ParameterizedTest
  @CsvSource({
    "app_store_1, underscore, true",
    "app_store_2, underscore, false",
    "app_store_1, rsa, false"
  })
  void aNameWithAnUnderscoreIsVerified(String host, String trusted, boolean accepted)
      throws Exception {
    TlsConfig.Identity named = new TlsConfig.Identity(sample("underscore.crt"), sample("ec.key"));
    Server server = TlsSamples.listen(
        new ListenerTls(named, Optional.empty(), /* demanding= */ false).credentials());
    try {
      assertThat(connects(Grpc.newChannelBuilderForAddress(
                  "127.0.0.1",
                  server.getPort(),
                  new TlsConfig(authority(trusted), Optional.empty()).credentials())
              .overrideAuthority(host)
              .build()))
          .isEqualTo(accepted);
    } finally {
      server.shutdownNow();
    }
  }
}
