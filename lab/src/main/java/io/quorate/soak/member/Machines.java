package io.quorate.soak.member;

import io.quorate.client.ClientConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Runs servers by their names. Calls for different servers are thread-safe, and block until the
 * process has started or ended.
 */
public interface Machines {
  /** Number of addresses. They are numbered from 1. */
  int ADDRESSES = 5;

  /**
   * How a server is started.
   *
   * @param initialCluster as in etcd
   * @param existing whether it joins a cluster
   * @param old whether it runs the version from which the test upgrades
   */
  record Server(String name, int address, String initialCluster, boolean existing, boolean old) {}

  /** Returns host:port. */
  String clientAddress(int address);

  String peerUrl(int address);

  void start(Server server);

  /** Ends the process by SIGKILL or by SIGTERM, unless it has ended by itself. */
  void stop(Server server, boolean kill);

  /** Deletes the data of a stopped server. */
  void wipe(Server server);

  /** Drops the packets to a peer port of the servers whose names match. */
  void closePeerPort(int address, Predicate<String> callers);

  /** Drops the packets to a client port of the servers and of {@link #behindFirewall} clients. */
  void closeClientPort(int address);

  void openPorts();

  /** Returns the configuration of a client to which the closed ports apply. */
  ClientConfig behindFirewall(ClientConfig config);

  /** Copies the data of a server, which may be running, to the spare disk. */
  void copyToSpare(Server server);

  /**
   * Starts a server on the spare disk, waits for its end, and empties that disk.
   *
   * @param token its {@code --initial-cluster-token}
   * @return its last words; empty if it had to be killed after the timeout
   */
  Optional<String> runOnSpare(Server server, String token, Duration timeout);
}
