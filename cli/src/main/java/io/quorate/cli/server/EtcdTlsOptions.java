package io.quorate.cli.server;

import io.quorate.cli.option.ClientTlsOptions;
import io.quorate.client.transport.TransportConfig;
import picocli.CommandLine.Option;

/** TLS options of the connection to an etcd cluster. Filled in by picocli. */
public final class EtcdTlsOptions {
  @Option(
      names = "--etcd-cacert",
      paramLabel = "FILE",
      defaultValue = "",
      description =
          "Connect to etcd with TLS and trust these CA certificates (PEM). Default: plain text.")
  private String cacert = "";

  @Option(
      names = "--etcd-cert",
      paramLabel = "FILE",
      defaultValue = "",
      description = "Present this certificate chain (PEM) to etcd. Default: none.")
  private String cert = "";

  @Option(
      names = "--etcd-key",
      paramLabel = "FILE",
      defaultValue = "",
      description = "The certificate's private key (PEM, no password). Default: none.")
  private String key = "";

  public boolean hasCertificate() {
    return !cert.isEmpty();
  }

  public TransportConfig transport() {
    return ClientTlsOptions.transport(cacert, cert, key);
  }
}
