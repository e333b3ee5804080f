package io.quorate.store;

import io.quorate.api.Internal;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import java.util.Optional;

/**
 * Addresses where a store listens, and those that it registers.
 *
 * @param client address for clients; port 0 selects any free one
 * @param peer address for other stores; port 0 selects any free one
 * @param advertisedClient address that clients use; if empty, the listener's address
 * @param advertisedPeer address that other stores use; if empty, the listener's address
 * @param clientKeepAlive pings on the client port; if empty, it has etcd's defaults
 * @hidden
 */
@Internal
public record StoreAddresses(
    HostPort client,
    HostPort peer,
    Optional<HostPort> advertisedClient,
    Optional<HostPort> advertisedPeer,
    Optional<KeepAlive> clientKeepAlive) {
  public StoreAddresses {
    advertisedClient.ifPresent(advertised -> requireReachable("--advertise", advertised));
    advertisedPeer.ifPresent(advertised -> requireReachable("--peer-advertise", advertised));
    if (advertisedClient.isEmpty() && client.isWildcard()) {
      throw new IllegalArgumentException("other processes cannot connect to " + client
          + ": set --advertise to the HOST:PORT at which clients reach this store");
    }
    if (advertisedPeer.isEmpty() && peer.isWildcard()) {
      throw new IllegalArgumentException("other processes cannot connect to " + peer
          + ": set --peer-advertise to the HOST:PORT at which other stores reach this store");
    }
    if (client.port() != 0 && client.equals(peer)) {
      throw new IllegalArgumentException(
          "--listen and --peer-listen are both " + client + ": use different ports");
    }
  }

  public StoreAddresses(
      HostPort client,
      HostPort peer,
      Optional<HostPort> advertisedClient,
      Optional<HostPort> advertisedPeer) {
    this(client, peer, advertisedClient, advertisedPeer, Optional.empty());
  }

  public StoreAddresses withClientKeepAlive(Optional<KeepAlive> pings) {
    return new StoreAddresses(client, peer, advertisedClient, advertisedPeer, pings);
  }

  static void requireReachable(String option, HostPort advertised) {
    if (advertised.isWildcard()) {
      throw new IllegalArgumentException("other processes cannot connect to " + advertised
          + ": set " + option + " to an address at which other processes reach this machine");
    }
  }

  public static StoreAddresses of(HostPort client, HostPort peer) {
    return new StoreAddresses(client, peer, Optional.empty(), Optional.empty());
  }

  /** Returns addresses with any free ports on the loopback interface, for tests. */
  public static StoreAddresses loopback() {
    return of(new HostPort("127.0.0.1", 0), new HostPort("127.0.0.1", 0));
  }

  HostPort announcedClient(int boundPort) {
    return advertisedClient.orElse(client.withPort(boundPort));
  }

  HostPort announcedPeer(int boundPort) {
    return advertisedPeer.orElse(peer.withPort(boundPort));
  }
}
