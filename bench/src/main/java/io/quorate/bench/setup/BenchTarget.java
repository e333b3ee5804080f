package io.quorate.bench.setup;

import io.quorate.cli.option.ClientTlsOptions;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that select the cluster. Filled in by picocli. */
public final class BenchTarget {
  @Option(
      names = "--pd",
      defaultValue = "${env:QUORATE_PD:-127.0.0.1:2381}",
      description = "Placement driver addresses, host:port,… (default ${DEFAULT-VALUE}).")
  private String placement = "";

  @Option(
      names = "--namespace",
      defaultValue = "${env:QUORATE_NAMESPACE:-}",
      description = "Namespace (default QUORATE_NAMESPACE).")
  private String namespace = "";

  @Mixin
  private ClientTlsOptions tls = new ClientTlsOptions();

  /** Opens a new client, which the caller must close. */
  public QuorateClient open() {
    return QuorateClient.open(config(), namespace);
  }

  /**
   * Opens a new client without idempotency keys. It does not retry writes with an unknown outcome.
   */
  public QuorateClient openWithoutNames() {
    return QuorateClient.open(config().withRetriedWrites(false), namespace);
  }

  private ClientConfig config() {
    return ClientConfig.of(placement).withTransport(tls.transport());
  }
}
