package io.quorate.cli.server;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.quorate.bench.setup.ClientTlsOptions;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TlsPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** TLS options of a server process, with etcd's names and meaning. Filled in by picocli. */
final class ServerTlsOptions {
  @Option(
      names = "--cert-file",
      paramLabel = "FILE",
      description =
          "Certificate chain (PEM) of the --listen port. If set, clients must use TLS. Default: none, plain text.")
  private @Nullable Path certFile;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The certificate's private key (PEM, no password).")
  private @Nullable Path keyFile;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "FILE",
      description =
          "Certificate authorities (PEM) for client certificates. If set, clients must present one. Default: those of the JVM.")
  private @Nullable Path trustedCaFile;

  @Option(
      names = "--client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "true|false",
      description = {
        "Clients of the --listen port must present a certificate. Without a token, its common name is the user.",
        "Default: a certificate is required if --trusted-ca-file is set, but does not identify a user. false: no certificate is required."
      })
  private @Nullable Boolean clientCertAuth;

  @Option(
      names = "--peer-cert-file",
      paramLabel = "FILE",
      description =
          "Certificate chain (PEM) for connections between cluster processes, which must all present one. Default: --cert-file.")
  private @Nullable Path peerCertFile;

  @Option(
      names = "--peer-key-file",
      paramLabel = "FILE",
      description = "The peer certificate's private key. Default: --key-file.")
  private @Nullable Path peerKeyFile;

  @Option(
      names = "--peer-trusted-ca-file",
      paramLabel = "FILE",
      description =
          "Certificate authorities (PEM) for the certificates of cluster processes. Default: --trusted-ca-file.")
  private @Nullable Path peerTrustedCaFile;

  @Option(
      names = "--client-crl-file",
      paramLabel = "FILE",
      description = "Revocation lists (PEM or DER) for client certificates. Default: none.")
  private @Nullable Path clientCrlFile;

  @Option(
      names = "--peer-crl-file",
      paramLabel = "FILE",
      description =
          "Revocation lists for the certificates of cluster processes. Default: --client-crl-file.")
  private @Nullable Path peerCrlFile;

  @Option(
      names = "--peer-cert-allowed-cn",
      split = ",",
      paramLabel = "NAME",
      description =
          "Common names of which the certificate of a connecting cluster process must have one. Default: any.")
  private List<String> peerAllowedNames = new ArrayList<>();

  @Mixin
  private TlsProtocolOptions protocols = new TlsProtocolOptions();

  /** Returns the restrictions of all outgoing connections. The command must pass them to {@code OutboundTls}. */
  TlsPolicy outboundPolicy() {
    return peerPolicy().build();
  }

  /** Returns the TLS configuration of the client port. Other processes connect to it with their peer certificates. */
  Optional<ListenerTls> clients() {
    Optional<TlsConfig.Identity> own =
        ClientTlsOptions.identity("--cert-file", certFile, "--key-file", keyFile);
    boolean naming = Boolean.TRUE.equals(clientCertAuth);
    boolean demanding = clientCertAuth == null ? trustedCaFile != null : clientCertAuth;
    if (own.isEmpty() && (naming || trustedCaFile != null)) {
      throw new IllegalArgumentException(
          "--client-cert-auth and --trusted-ca-file need TLS: set --cert-file and --key-file");
    }
    if (clientCrlFile != null && !demanding) {
      throw new IllegalArgumentException(
          "--client-crl-file needs client certificates: set --trusted-ca-file or --client-cert-auth");
    }
    TlsPolicy policy = protocols
        .policy()
        .revocationLists(
            Stream.concat(Stream.ofNullable(clientCrlFile), Stream.ofNullable(peerCrlFile))
                .toList())
        .build();
    return own.map(identity -> new ListenerTls(
        identity,
        Optional.ofNullable(trustedCaFile),
        demanding,
        naming,
        Optional.ofNullable(peerTrustedCaFile),
        policy));
  }

  /** Returns the TLS configuration of the peer port, which always requires a client certificate. */
  Optional<ListenerTls> peers() {
    TlsPolicy policy = peerPolicy().allowedCommonNames(peerNames()).build();
    return peer()
        .map(identity ->
            new ListenerTls(identity, peerTrusted(), /* demanding= */ true).withPolicy(policy));
  }

  /** Returns the allowed names of cluster processes for a port that they share with clients; empty: any. */
  Set<String> peerNamesAtClientPort() {
    if (!peerNames().isEmpty() && !clients().map(ListenerTls::demanding).orElse(false)) {
      throw new IllegalArgumentException(
          "--peer-cert-allowed-cn needs certificates at the --listen port: set --trusted-ca-file or --client-cert-auth");
    }
    return peerNames();
  }

  /** Returns whether the options show that the peer port accepts the certificates of clients. */
  boolean admitsClientsAsPeers() {
    return trustedCaFile != null
        && peerTrusted().equals(Optional.of(trustedCaFile))
        && peerNames().isEmpty();
  }

  private Set<String> peerNames() {
    return peerAllowedNames.stream()
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(toUnmodifiableSet());
  }

  private TlsPolicy.Builder peerPolicy() {
    Path revoked = peerCrlFile == null ? clientCrlFile : peerCrlFile;
    return protocols.policy().revocationLists(revoked == null ? List.of() : List.of(revoked));
  }

  /** Returns the TLS configuration of the connections to the peer ports and client ports of other processes. */
  Optional<TlsConfig> outbound() {
    Optional<TlsConfig.Identity> own = peer();
    if (own.isEmpty()
        && (peerTrustedCaFile != null || peerCrlFile != null || !peerNames().isEmpty())) {
      throw new IllegalArgumentException(
          "--peer-trusted-ca-file, --peer-crl-file and --peer-cert-allowed-cn need TLS: set --peer-cert-file and --peer-key-file");
    }
    return own.map(identity -> new TlsConfig(
        peerTrusted(),
        Optional.of(identity),
        Optional.ofNullable(peerTrustedCaFile == null ? null : trustedCaFile)));
  }

  private Optional<TlsConfig.Identity> peer() {
    return ClientTlsOptions.identity(
            "--peer-cert-file", peerCertFile, "--peer-key-file", peerKeyFile)
        .or(() -> ClientTlsOptions.identity("--cert-file", certFile, "--key-file", keyFile));
  }

  private Optional<Path> peerTrusted() {
    return Optional.ofNullable(peerTrustedCaFile).or(() -> Optional.ofNullable(trustedCaFile));
  }
}
