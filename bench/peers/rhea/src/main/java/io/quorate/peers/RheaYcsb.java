package io.quorate.peers;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import site.ycsb.DBException;

/** YCSB binding of RheaKV with one region. The property {@code rheakv.peers} contains the addresses of the servers. */
public final class RheaYcsb extends PeerYcsb {
  @Override
  public KeyValueClient connect() throws DBException {
    RheaCluster cluster = new RheaCluster();
    cluster.regions = 1;
    cluster.peers = getProperties().getProperty("rheakv.peers");
    DefaultRheaKVStore store = new DefaultRheaKVStore();
    boolean batching = true;
    if (!store.init(cluster.client(0, batching))) {
      throw new DBException("RheaKV's client did not start; its log says why");
    }
    return new RheaLoad.Client(store);
  }
}
