package io.quorate.soak.fault;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Established TCP connection between two processes on this machine. Immutable.
 *
 * @param server port of the listening side
 * @param client port of the other side
 */
public record TcpConnection(int server, int client) {
  private static final Pattern PORTS = Pattern.compile(":(\\d+)\\s+\\S+:(\\d+)\\s*$");

  /**
   * Parses the output of {@code ss -Htn state established}, which lists both sides of each
   * connection.
   */
  static List<TcpConnection> parse(String listing, List<Integer> serverPorts) {
    return listing
        .lines()
        .map(PORTS::matcher)
        .filter(Matcher::find)
        .map(ports ->
            new TcpConnection(Integer.parseInt(ports.group(1)), Integer.parseInt(ports.group(2))))
        .filter(connection -> serverPorts.contains(connection.server()))
        .toList();
  }

  /** Returns both directions of the connection as elements of an nftables set. */
  String elements() {
    return "{ " + server + " . " + client + ", " + client + " . " + server + " }";
  }
}
