package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Checks for which options clients must present a certificate. */
class ServerTlsOptionsTest {
  @Command
  private static final class Server {
    @Mixin
    private final ServerTlsOptions tls = new ServerTlsOptions();
  }

  private static ListenerTls clients(String... more) {
    Server server = new Server();
    var _ = new CommandLine(server).parseArgs(more);
    return server.tls.clients().orElseThrow();
  }

  @Test
  void authorityAloneRequiresCertificatesWithoutMappingUsers() {
    ListenerTls tls = clients("--cert-file=c", "--key-file=k", "--trusted-ca-file=a");
    assertThat(tls.demanding()).isTrue();
    assertThat(tls.namesUsers()).isFalse();
  }

  @Test
  void onlyItsOwnOptionTakesTheDemandBack() {
    String[] options = {
      "--cert-file=c", "--key-file=k", "--trusted-ca-file=a", "--client-cert-auth=false"
    };
    assertThat(clients(options).demanding()).isTrue();
    options[3] = "--allow-clients-without-cert";
    assertThat(clients(options).demanding()).isFalse();
    assertThat(clients("--cert-file=c", "--key-file=k").demanding()).isFalse();
  }

  @Test
  void certificatesIdentifyUsersWhenEnabled() {
    for (String demand : new String[] {"--client-cert-auth", "--client-cert-auth=true"}) {
      ListenerTls tls = clients(demand, "--cert-file=c", "--key-file=k");
      assertThat(tls.demanding() && tls.namesUsers()).as(demand).isTrue();
    }
    assertThatThrownBy(() -> clients("--client-cert-auth")).hasMessageContaining("--cert-file");
  }

  @Test
  void restrictionsApplyToTheirPorts() {
    Server server = new Server();
    var _ = new CommandLine(server)
        .parseArgs(
            "--cert-file=c",
            "--key-file=k",
            "--trusted-ca-file=a",
            "--tls-min-version=TLS1.3",
            "--client-crl-file=clients",
            "--peer-crl-file=peers",
            "--peer-cert-allowed-cn=a,b");
    List<Path> clients = List.of(Path.of("clients"));
    List<Path> peers = List.of(Path.of("peers"));
    TlsPolicy.Builder expected = TlsPolicy.builder().minVersion("TLS1.3");
    assertThat(server.tls.outboundPolicy())
        .isEqualTo(expected.revocationLists(peers).build());
    assertThat(server.tls.clients().orElseThrow().policy())
        .isEqualTo(expected.revokedSerials(clients).build());
    expected.revokedSerials(peers).allowedCommonNames(List.of("a", "b")).checksAddress(true);
    assertThat(server.tls.peers().orElseThrow().policy())
        .isEqualTo(expected.revocationLists(List.of()).build());
    assertThat(server.tls.clients().orElseThrow().peers().policy())
        .isEqualTo(expected.revocationLists(clients).build());
    assertThat(server.tls.peerNamesAtClientPort()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void restrictionsThatCannotBeCheckedAreRefused() {
    assertThatThrownBy(() -> clients("--cert-file=c", "--key-file=k", "--client-crl-file=r"))
        .hasMessageContaining("needs client certificates");
    Server server = new Server();
    var _ = new CommandLine(server).parseArgs("--peer-cert-allowed-cn=a");
    assertThatThrownBy(server.tls::outbound).hasMessageContaining("need TLS");
    assertThatThrownBy(server.tls::peerNamesAtClientPort)
        .hasMessageContaining("needs certificates");
  }

  @Test
  void sharedAuthorityIsFoundByItsCertificate(@TempDir Path directory) throws IOException {
    Path samples = Path.of("../client-sdk/src/test/resources/tls");
    Path copy = Files.copy(samples.resolve("ec.crt"), directory.resolve("copy"));
    for (String ofPeers : List.of("ec.crt", "rsa.crt")) {
      ListenerTls tls = clients(
          "--cert-file=c",
          "--key-file=k",
          "--trusted-ca-file=" + copy,
          "--peer-trusted-ca-file=" + samples.resolve(ofPeers));
      assertThat(tls.sharesAuthority()).isEqualTo(ofPeers.equals("ec.crt"));
    }
  }

  @Test
  void onlyThePeerPortIsLimitedToTheAuthoritiesOfPeers() {
    Server server = new Server();
    var _ = new CommandLine(server)
        .parseArgs(
            "--cert-file=c",
            "--key-file=k",
            "--trusted-ca-file=clients",
            "--peer-trusted-ca-file=peers");
    assertThat(server.tls.clients().orElseThrow().alsoTrusted()).contains(Path.of("peers"));
    assertThat(server.tls.outbound().orElseThrow().alsoTrusted()).contains(Path.of("clients"));
    assertThat(server.tls.peers().orElseThrow().alsoTrusted()).isEmpty();
  }

  @Test
  void refusedClientIsNoClusterProcessOfTheSameAuthority() {
    Server server = new Server();
    new CommandLine(server)
        .parseArgs(
            "--cert-file=c",
            "--key-file=k",
            "--trusted-ca-file=../client-sdk/src/test/resources/tls/ec.crt",
            "--client-cert-allowed-cn=app");
    TlsPolicy.Builder ofPeers = TlsPolicy.builder().checksAddress(true);
    TlsPolicy unrestricted = ofPeers.build();
    assertThat(server.tls.clients().orElseThrow().peers().policy())
        .isEqualTo(ofPeers.allowedCommonNames(List.of("app")).build());
    server.tls.setKeyed();
    assertThat(server.tls.clients().orElseThrow().peers().policy()).isEqualTo(unrestricted);
  }
}
