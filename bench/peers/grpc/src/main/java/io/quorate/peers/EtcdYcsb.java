package io.quorate.peers;

import java.util.List;

/** YCSB binding of etcd's API. The property {@code etcd.endpoints} contains the addresses of the servers. */
public final class EtcdYcsb extends PeerYcsb {
  @Override
  public KeyValueClient connect() {
    return new EtcdClient(List.of(getProperties().getProperty("etcd.endpoints").split(",")));
  }
}
