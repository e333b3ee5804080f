package io.quorate.cli.server;

import io.quorate.cli.option.ClientTlsOptions;
import io.quorate.cli.option.LocalAddress;
import io.quorate.cli.option.LocalClusterWait;
import io.quorate.client.ClientConfig;
import io.quorate.client.transport.OutboundTls;
import io.quorate.client.transport.TlsPolicy;
import io.quorate.console.ConsoleConfig;
import io.quorate.console.ConsoleNode;
import io.quorate.model.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate console}: the web page of a cluster, until the process is stopped. */
@Command(
    name = "console",
    sortOptions = false,
    description = {
      "Serves a web page that shows a cluster: its health, load, regions, keys and leases.",
      "If authentication is enabled, users log in to the page and see and change what they may."
    })
public final class ConsoleCommand implements Callable<Integer> {
  /** Behind the ports of a store and a placement driver that use the defaults. */
  static final int DEFAULT_PORT = 2384;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:" + DEFAULT_PORT,
      description =
          "Address of the page. Any other than loopback needs --cert-file and --key-file, and then every user must log in. Default: ${DEFAULT-VALUE}.")
  private String listen = "";

  @Option(
      names = "--cert-file",
      paramLabel = "FILE",
      description = "Certificate chain (PEM) of the page. Default: none, plain HTTP.")
  private @Nullable Path certFile;

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The certificate's private key (PEM, no password).")
  private @Nullable Path keyFile;

  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT,…",
      defaultValue = "${env:QUORATE_PD}",
      description = LocalAddress.DESCRIPTION)
  private @Nullable String pd;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "Timeout of a request to the cluster. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Mixin
  private ClientTlsOptions tls = new ClientTlsOptions();

  @Mixin
  private TlsProtocolOptions protocols = new TlsProtocolOptions();

  @Override
  public Integer call() {
    ConsoleConfig config = new ConsoleConfig(
        HostPort.parse("--listen", listen),
        ClientTlsOptions.identity("--cert-file", certFile, "--key-file", keyFile),
        ClientConfig.of(pd == null ? LocalClusterWait.expectedAddress() : pd)
            .withTimeouts(timeout, timeout.dividedBy(4))
            .withTransport(tls.transport()));
    TlsPolicy policy = protocols.policy().build();
    OutboundTls.restrict(policy);
    return new ProcessLoop(spec.commandLine())
        .run(
            "console",
            () -> ConsoleNode.start(config, policy),
            console -> "console at " + console.url());
  }
}
