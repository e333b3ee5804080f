package io.quorate.cli.server;

import io.quorate.bench.setup.ClientTlsOptions;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsConfig;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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
    return own.map(identity -> new ListenerTls(
        identity,
        Optional.ofNullable(trustedCaFile),
        demanding,
        naming,
        Optional.ofNullable(peerTrustedCaFile)));
  }

  /** Returns the TLS configuration of the peer port, which always requires a client certificate. */
  Optional<ListenerTls> peers() {
    return peer().map(identity -> new ListenerTls(identity, peerTrusted(), /* demanding= */ true));
  }

  /** Returns the TLS configuration of the connections to the peer ports and client ports of other processes. */
  Optional<TlsConfig> outbound() {
    Optional<TlsConfig.Identity> own = peer();
    if (own.isEmpty() && peerTrustedCaFile != null) {
      throw new IllegalArgumentException(
          "--peer-trusted-ca-file needs TLS: set --peer-cert-file and --peer-key-file");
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
