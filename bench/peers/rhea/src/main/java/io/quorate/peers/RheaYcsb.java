package io.quorate.peers;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import java.util.Properties;

/**
 * Connects to RheaKV. The property {@code rheakv.peers} contains the addresses of the servers. With several regions,
 * {@code rheakv.regions} and {@code rheakv.keys} must equal the servers' options. {@code rheakv.batching} switches the client's
 * batching.
 */
public final class RheaYcsb extends Peer {
  @Override
  public KeyValueClient connect() {
    Properties properties = getProperties();
    RheaCluster cluster = new RheaCluster();
    cluster.regions = Integer.parseInt(properties.getProperty("rheakv.regions", "1"));
    cluster.peers = properties.getProperty("rheakv.peers");
    int keys = Integer.parseInt(properties.getProperty("rheakv.keys", "100000"));
    boolean batching = Boolean.parseBoolean(properties.getProperty("rheakv.batching", "true"));
    DefaultRheaKVStore store = new DefaultRheaKVStore();
    if (!store.init(cluster.client(keys, batching))) {
      throw new IllegalStateException("RheaKV's client did not start; its log says why");
    }
    return new RheaClient(store);
  }
}
