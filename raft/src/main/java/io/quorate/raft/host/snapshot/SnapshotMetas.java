package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RangeSnapshots;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SnapshotMetadata;
import java.util.List;
import java.util.Optional;

/** Converts snapshot metadata to jraft's format and back. */
public final class SnapshotMetas {
  private SnapshotMetas() {}

  static SnapshotMeta toMeta(SnapshotMetadata snapshot, PeerIds peers) {
    SnapshotMeta.Builder meta = SnapshotMeta.newBuilder()
        .setLastIncludedIndex(snapshot.index())
        .setLastIncludedTerm(snapshot.term())
        .addAllPeers(names(snapshot.membership().voters(), peers))
        .addAllLearners(names(snapshot.membership().learners(), peers));
    snapshot
        .previous()
        .ifPresent(previous -> meta.addAllOldPeers(names(previous.voters(), peers))
            .addAllOldLearners(names(previous.learners(), peers)));
    return meta.build();
  }

  static SnapshotMetadata toRecord(SnapshotMeta meta, PeerIds peers) {
    Optional<Membership> previous = meta.getOldPeersCount() == 0
        ? Optional.empty()
        : Optional.of(new Membership(
            replicas(meta.getOldPeersList(), peers), replicas(meta.getOldLearnersList(), peers)));
    return new SnapshotMetadata(
        meta.getLastIncludedIndex(),
        meta.getLastIncludedTerm(),
        new Membership(
            replicas(meta.getPeersList(), peers), replicas(meta.getLearnersList(), peers)),
        previous);
  }

  private static List<String> names(List<ReplicaId> replicas, PeerIds peers) {
    return replicas.stream().map(replica -> peers.toPeer(replica).toString()).toList();
  }

  private static List<ReplicaId> replicas(List<String> names, PeerIds peers) {
    return names.stream().map(name -> peers.toReplica(parse(name))).toList();
  }

  private static PeerId parse(String name) {
    PeerId peer = PeerId.parsePeer(name);
    if (peer == null) {
      throw new IllegalStateException("snapshot contains an invalid peer: " + name);
    }
    return peer;
  }

  /** Returns the metadata of a pinned state, with the configuration at its index. */
  public static SnapshotMetadata of(
      RangeSnapshots.Pinned pinned, ConfigurationEntry configuration, PeerIds peers) {
    return new SnapshotMetadata(
        pinned.index(),
        pinned.term(),
        peers.toMembership(configuration.getConf()),
        configuration.getOldConf().isEmpty()
            ? Optional.empty()
            : Optional.of(peers.toMembership(configuration.getOldConf())));
  }
}
