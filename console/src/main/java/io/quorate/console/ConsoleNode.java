package io.quorate.console;

import io.quorate.client.transport.TlsPolicy;
import io.quorate.console.access.ClientHost;
import io.quorate.console.access.SessionTokens;
import io.quorate.console.api.ConsoleApi;
import io.quorate.console.http.HttpHost;
import io.quorate.console.http.PageFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/**
 * One running console: a web server and its clients of the cluster. It stores nothing. Thread-safe.
 */
public final class ConsoleNode implements AutoCloseable {
  /** A working day; then users log in again. */
  private static final Duration SESSION = Duration.ofHours(12);

  private final ClientHost clients;
  private final HttpHost server;

  private ConsoleNode(ClientHost clients, HttpHost server) {
    this.clients = clients;
    this.server = server;
  }

  /**
   * Starts to listen; the cluster need not run yet.
   *
   * @throws UncheckedIOException if the port cannot be opened
   * @throws IllegalArgumentException if certificate or key cannot be used
   */
  public static ConsoleNode start(ConsoleConfig config) {
    return start(config, TlsPolicy.defaults());
  }

  /** Like {@link #start(ConsoleConfig)}, with the page's versions of TLS and cipher suites. */
  public static ConsoleNode start(ConsoleConfig config, TlsPolicy policy) {
    ClientHost clients = new ClientHost(config.cluster(), System::nanoTime);
    ConsoleApi api = new ConsoleApi(
        clients, new SessionTokens(SESSION, System::nanoTime), /* demanding= */ !config.isLocal());
    try {
      return new ConsoleNode(
          clients,
          HttpHost.start(
              config.listen(), config.isLocal(), config.tls(), policy, PageFiles.load(), api));
    } catch (IOException e) {
      throw new UncheckedIOException(new IOException(
          "cannot listen on " + config.listen() + " (" + e.getMessage()
              + "): stop the process that uses the port, or choose another one",
          e));
    }
  }

  /** Where a browser finds the page. */
  public String url() {
    return server.url();
  }

  /** Stops to listen and ends all connections to the cluster. */
  @Override
  public void close() {
    server.close();
    clients.close();
  }
}
