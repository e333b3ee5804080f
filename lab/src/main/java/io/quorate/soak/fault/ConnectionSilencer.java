package io.quorate.soak.fault;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Drops all packets of selected TCP connections, so that neither side receives a reset. Acts on the
 * network namespace of this process. Requires root and nftables there. Not thread-safe.
 */
public final class ConnectionSilencer {
  private static final String TABLE = "quorate_soak";

  private final List<List<Integer>> serverPorts;
  private final Random random;
  private final Set<TcpConnection> silent = new HashSet<>();

  /**
   * Adds a table to nftables.
   *
   * @param serverPorts ports of the servers, grouped by service. Each group is selected with the
   *     same probability.
   */
  public ConnectionSilencer(List<List<Integer>> serverPorts, Random random) {
    this.serverPorts = serverPorts;
    this.random = random;
    ExternalCommand.run(
        "nft",
        "table inet " + TABLE + " { set silent { type inet_service . inet_service; }; "
            + "chain input { type filter hook input priority 0; tcp sport . tcp dport @silent drop; }; }");
  }

  /** Silences one connection. Returns empty if the selected group has no open connection. */
  public Optional<TcpConnection> silenceOne() {
    // A silenced connection stays established until its processes close it.
    List<TcpConnection> open = TcpConnection.parse(
            ExternalCommand.run("ss", "-Htn", "state", "established"),
            serverPorts.get(random.nextInt(serverPorts.size())))
        .stream()
        .filter(connection -> !silent.contains(connection))
        .toList();
    if (open.isEmpty()) {
      return Optional.empty();
    }
    TcpConnection drawn = open.get(random.nextInt(open.size()));
    ExternalCommand.run("nft", "add element inet " + TABLE + " silent " + drawn.elements());
    silent.add(drawn);
    return Optional.of(drawn);
  }

  public void restore(TcpConnection connection) {
    ExternalCommand.run("nft", "delete element inet " + TABLE + " silent " + connection.elements());
    silent.remove(connection);
  }
}
