package io.quorate.peers;

import java.util.List;

/** Connects by etcd's API. The property {@code etcd.endpoints} contains the addresses of the servers. */
public final class EtcdYcsb extends Peer {
  @Override
  public KeyValueClient connect() {
    return new EtcdClient(List.of(getProperties().getProperty("etcd.endpoints").split(",")));
  }
}
