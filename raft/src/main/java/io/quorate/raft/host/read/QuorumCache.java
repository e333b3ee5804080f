package io.quorate.raft.host.read;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.storage.PeerIds;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts the newest configuration of a log into voters, once for each configuration. Thread-safe.
 */
public final class QuorumCache {
  private final PeerIds peers;
  private volatile Known known =
      new Known(new ConfigurationEntry(), new Quorum(List.of(List.of())));

  /** The voters of a configuration. */
  private record Known(ConfigurationEntry configuration, Quorum quorum) {}

  public QuorumCache(PeerIds peers) {
    this.peers = peers;
  }

  /** Returns the voters of the newest configuration: two sets during a joint configuration. */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public Quorum newest(LogManager log) {
    Known last = known;
    // Returns its argument if the newest configuration has the same index and term.
    ConfigurationEntry newest = log.checkAndSetConfiguration(last.configuration());
    if (newest != last.configuration()) {
      last = new Known(newest, convert(newest));
      known = last;
    }
    return last.quorum();
  }

  private Quorum convert(ConfigurationEntry configuration) {
    List<List<ReplicaId>> sets = new ArrayList<>(2);
    sets.add(peers.toReplicas(configuration.getConf().getPeers()));
    if (!configuration.getOldConf().isEmpty()) {
      sets.add(peers.toReplicas(configuration.getOldConf().getPeers()));
    }
    return new Quorum(sets);
  }
}
