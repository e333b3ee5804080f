package io.quorate.cli.local;

import io.quorate.client.ClientConfig;
import io.quorate.console.ConsoleConfig;
import io.quorate.console.ConsoleNode;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.HostPort;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;

/**
 * A cluster in this process with its console. Owned by {@link DevCommand}; closed by one thread.
 *
 * @param cluster closed after the console
 * @param console absent if it is turned off
 */
record DevConsole(EmbeddedCluster cluster, Optional<ConsoleNode> console) implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final String HOST = "127.0.0.1";

  /**
   * Starts the console of a cluster that runs.
   *
   * @param port if another process uses it, any free one is taken: the cluster matters more than
   *     the page's address
   */
  static DevConsole start(EmbeddedCluster cluster, int port) {
    ClientConfig config =
        ClientConfig.of(cluster.pdAddresses()).withTimeouts(TIMEOUT, TIMEOUT.dividedBy(4));
    ConsoleNode console;
    try {
      console = ConsoleNode.start(ConsoleConfig.local(new HostPort(HOST, port), config));
    } catch (UncheckedIOException inUse) {
      console = ConsoleNode.start(ConsoleConfig.local(new HostPort(HOST, 0), config));
    }
    return new DevConsole(cluster, Optional.of(console));
  }

  /** Where the page is, for the list of addresses. */
  String listing() {
    return console.map(node -> "console  " + node.url() + "\n").orElse("");
  }

  @Override
  public void close() {
    console.ifPresent(ConsoleNode::close);
    cluster.close();
  }
}
