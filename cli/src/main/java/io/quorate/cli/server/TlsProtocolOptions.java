package io.quorate.cli.server;

import io.quorate.client.transport.TlsPolicy;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/**
 * Versions and cipher suites of all TLS connections of a process, with etcd's names. Filled in by
 * picocli.
 */
final class TlsProtocolOptions {
  @Option(
      names = "--tls-min-version",
      paramLabel = "VERSION",
      description = "Lowest version of TLS on all connections: TLS1.2 or TLS1.3. Default: TLS1.2.")
  private String minVersion = "";

  @Option(
      names = "--tls-max-version",
      paramLabel = "VERSION",
      description = "Highest version of TLS on all connections: TLS1.2 or TLS1.3. Default: TLS1.3.")
  private String maxVersion = "";

  @Option(
      names = "--cipher-suites",
      split = ",",
      paramLabel = "NAME",
      description =
          "Cipher suites of TLS 1.2 on all connections, such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. Default: those of the TLS library.")
  private List<String> cipherSuites = new ArrayList<>();

  /** Returns a new builder with these settings. */
  TlsPolicy.Builder policy() {
    return TlsPolicy.builder()
        .minVersion(minVersion)
        .maxVersion(maxVersion)
        .cipherSuites(cipherSuites);
  }
}
