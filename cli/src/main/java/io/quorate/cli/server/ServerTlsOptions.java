package io.quorate.cli.server;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.cli.option.ClientTlsOptions;
import io.quorate.client.transport.CertificateExpiry;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.OutboundTls;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TlsPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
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
          "CA certificates (PEM) for client certificates. If set, clients must present one. Default: those of the JVM.")
  private @Nullable Path trustedCaFile;

  @Option(
      names = "--client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "true|false",
      description = {
        "Clients of the --listen port must present a certificate. Without a token, its common name is the user.",
        "Default: a certificate is required if --trusted-ca-file is set, but does not identify a user."
      })
  private @Nullable Boolean clientCertAuth;

  @Option(
      names = "--allow-clients-without-cert",
      description =
          "Use --trusted-ca-file only to verify other processes, and require no certificate from clients. Default: false.")
  private boolean clientsWithoutCert;

  @Option(
      names = "--client-cert-allowed-cn",
      split = ",",
      paramLabel = "NAME",
      description = "Common names of which a client's certificate must have one. Default: any.")
  private List<String> clientAllowedNames = new ArrayList<>();

  @Option(
      names = "--client-cert-allowed-hostname",
      split = ",",
      paramLabel = "HOST",
      description =
          "Names or IP addresses for one of which a client's certificate must be valid. Default: any.")
  private List<String> clientAllowedHosts = new ArrayList<>();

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
          "CA certificates (PEM) for the certificates of cluster processes. Default: --trusted-ca-file.")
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

  @Option(
      names = "--peer-cert-allowed-hostname",
      split = ",",
      paramLabel = "HOST",
      description =
          "Names or IP addresses for one of which the certificate of a connecting cluster process must be valid. Default: any.")
  private List<String> peerAllowedHosts = new ArrayList<>();

  @Option(
      names = {
        "--peer-skip-client-san-verification",
        "--experimental-peer-skip-client-san-verification"
      },
      arity = "0..1",
      fallbackValue = "true",
      paramLabel = "true|false",
      description =
          "Accept a cluster process from an address that its certificate does not name, for example behind NAT. Default: false.")
  private boolean skipAddressCheck;

  @Mixin
  private TlsProtocolOptions protocols = new TlsProtocolOptions();

  private boolean keyed;

  /** Returns the restrictions of all outgoing connections. */
  TlsPolicy outboundPolicy() {
    return protocols
        .policy()
        .revocationLists(files(peerCrlFile == null ? clientCrlFile : peerCrlFile))
        .build();
  }

  /**
   * Returns the TLS configuration of the client port. Other processes connect to it with their peer
   * certificates.
   */
  Optional<ListenerTls> clients() {
    return clients(/* servesPeers= */ false);
  }

  /** Returns the TLS configuration of a placement driver's port, which is also its peer port. */
  Optional<ListenerTls> clientsAndPeers() {
    return clients(peerTrusted().isPresent());
  }

  private Optional<ListenerTls> clients(boolean servesPeers) {
    Optional<TlsConfig.Identity> own =
        ClientTlsOptions.identity("--cert-file", certFile, "--key-file", keyFile);
    if (own.isEmpty() && (namesUsers() || trustedCaFile != null)) {
      throw new IllegalArgumentException(
          "--client-cert-auth and --trusted-ca-file need TLS: set --cert-file and --key-file");
    }
    if (namesUsers() && clientsWithoutCert) {
      throw new IllegalArgumentException(
          "--client-cert-auth contradicts --allow-clients-without-cert: remove one of them");
    }
    if (!demandsCertificates() && (clientCrlFile != null || restrictsClientNames())) {
      throw new IllegalArgumentException(
          "--client-crl-file or --client-cert-allowed-* needs client certificates: set --trusted-ca-file or --client-cert-auth");
    }
    TlsPolicy ofClients = protocols
        .policy()
        .revokedSerials(files(clientCrlFile))
        .revocationLists(files(peerCrlFile))
        .allowedCommonNames(clientAllowedNames)
        .allowedHosts(clientAllowedHosts)
        .build();
    // A revoked client must not pass as a cluster process.
    TlsPolicy.Builder ofPeers = peerPolicy().revocationLists(files(clientCrlFile));
    Function<TlsPolicy, Optional<ListenerTls>> port = peers -> own.map(identity -> new ListenerTls(
        identity,
        Optional.ofNullable(trustedCaFile),
        demandsCertificates(),
        namesUsers(),
        peerTrusted(),
        ofClients,
        new ListenerTls.Peers(peers, servesPeers)));
    Optional<ListenerTls> configured = port.apply(ofPeers.build());
    // Neither a key, an authority nor a name would tell a refused client from a cluster process.
    return !keyed
            && restrictsClientNames()
            && !restrictsPeerNames()
            && configured.filter(ListenerTls::sharesAuthority).isPresent()
        ? port.apply(ofPeers
            .allowedCommonNames(clientAllowedNames)
            .allowedHosts(clientAllowedHosts)
            .build())
        : configured;
  }

  /** Declares that callers which are no clients must prove the cluster key. */
  void setKeyed() {
    keyed = true;
  }

  private boolean restrictsClientNames() {
    return !names(clientAllowedNames).isEmpty() || !names(clientAllowedHosts).isEmpty();
  }

  private boolean namesUsers() {
    return Boolean.TRUE.equals(clientCertAuth);
  }

  /**
   * As in etcd, {@code --client-cert-auth=false} does not take back what the file of authorities
   * implies.
   */
  private boolean demandsCertificates() {
    return namesUsers() || (trustedCaFile != null && !clientsWithoutCert);
  }

  /** Returns the TLS configuration of the peer port, which always requires a client certificate. */
  Optional<ListenerTls> peers() {
    TlsPolicy policy = peerPolicy()
        .revocationLists(peerCrlFile == null ? files(clientCrlFile) : List.of())
        .build();
    return peer()
        .map(identity ->
            new ListenerTls(identity, peerTrusted(), /* demanding= */ true).withPolicy(policy));
  }

  /**
   * Returns the allowed names of cluster processes for a port that they share with clients; empty:
   * any.
   */
  Set<String> peerNamesAtClientPort() {
    if (restrictsPeerNames() && !demandsCertificates() && peerTrusted().isEmpty()) {
      throw new IllegalArgumentException(
          "--peer-cert-allowed-* needs certificates at the --listen port: set --peer-trusted-ca-file");
    }
    return names(peerAllowedNames);
  }

  /** Returns the warning about options that look more permissive than they are. */
  private Optional<String> warning() {
    return Boolean.FALSE.equals(clientCertAuth) && demandsCertificates()
        ? Optional.of(
            "clients need a certificate despite --client-cert-auth=false, because --trusted-ca-file is set: --allow-clients-without-cert admits the others")
        : Optional.empty();
  }

  private boolean restrictsPeerNames() {
    return !names(peerAllowedNames).isEmpty() || !names(peerAllowedHosts).isEmpty();
  }

  private static Set<String> names(List<String> option) {
    return option.stream()
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .collect(toUnmodifiableSet());
  }

  private static List<Path> files(@Nullable Path option) {
    return option == null ? List.of() : List.of(option);
  }

  private TlsPolicy.Builder peerPolicy() {
    return protocols
        .policy()
        .revokedSerials(files(peerCrlFile))
        .allowedCommonNames(peerAllowedNames)
        .allowedHosts(peerAllowedHosts)
        .checksAddress(!skipAddressCheck);
  }

  /**
   * Applies the restrictions of outgoing connections to this process, and logs the warning. Called
   * before the process starts.
   */
  void apply() {
    OutboundTls.restrict(outboundPolicy());
    warning().ifPresent(LoggerFactory.getLogger(ServerTlsOptions.class)::warn);
  }

  /**
   * Returns the TLS configuration of the connections to the peer ports and client ports of other
   * processes.
   */
  Optional<TlsConfig> outbound() {
    Optional<TlsConfig.Identity> own = peer();
    if (own.isEmpty()
        && (peerTrustedCaFile != null || peerCrlFile != null || restrictsPeerNames())) {
      throw new IllegalArgumentException(
          "--peer-trusted-ca-file, --peer-crl-file and --peer-cert-allowed-* need TLS: set --peer-cert-file and --peer-key-file");
    }
    return own.map(identity -> new TlsConfig(
        peerTrusted(),
        Optional.of(identity),
        Optional.ofNullable(peerTrustedCaFile == null ? null : trustedCaFile)));
  }

  /** Registers the metrics of the certificates' expiry. */
  void bind(MeterRegistry registry) {
    Optional.ofNullable(certFile)
        .ifPresent(
            file -> CertificateExpiry.bind(registry, file, Optional.ofNullable(trustedCaFile)));
    Optional.ofNullable(peerCertFile)
        .filter(file -> !file.equals(certFile))
        .ifPresent(file -> CertificateExpiry.bind(registry, file, peerTrusted()));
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
