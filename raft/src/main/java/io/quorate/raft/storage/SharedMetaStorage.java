package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import io.quorate.api.Internal;
import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Term and vote of one group in family {@code raft}. The group's node calls it under its lock;
 * {@link #highestStoredTerm} and {@link #isSettledIn} are thread-safe. Changes are durable when the
 * method returns. A disk error throws {@link IllegalStateException}, so that this replica never
 * sends a vote that it could forget.
 *
 * @hidden
 */
@Internal
public final class SharedMetaStorage implements RaftMetaStorage {
  private final RaftDatabase database;
  private final GroupId group;
  private final PeerIds peers;
  private final byte[] key;
  private final AtomicLong highestVoteTerm = new AtomicLong();
  private final Runnable onTermRaised;
  private volatile HardState state = HardState.unvoted(0);
  private volatile boolean saving;

  public SharedMetaStorage(RaftDatabase database, GroupId group, PeerIds peers) {
    this(database, group, peers, () -> {});
  }

  /**
   * @param onTermRaised called after {@link #highestStoredTerm} has increased, before it is saved
   */
  public SharedMetaStorage(
      RaftDatabase database, GroupId group, PeerIds peers, Runnable onTermRaised) {
    this.onTermRaised = onTermRaised;
    this.database = database;
    this.group = group;
    this.peers = peers;
    this.key = RaftKeys.raft(group, RaftKeys.HARD_STATE);
  }

  @Override
  public boolean init(RaftMetaStorageOptions options) {
    load();
    return true;
  }

  void load() {
    state = database
        .get(database.raftFamily(), key)
        .map(value -> HardState.decode(key, value))
        .orElse(state);
    // A replica that was seeded while it was empty may have seen only lower terms.
    new SnapshotMetadataStore(database)
        .read(group)
        .filter(base -> base.term() > state.term())
        .ifPresent(base -> state = HardState.unvoted(base.term()));
    recordVoteTerm(state.term());
  }

  @Override
  public void shutdown() {}

  /**
   * Returns the highest term in which this replica may have voted. The value increases before the
   * term is durable, and therefore before any other replica learns of it. So if this method returns
   * T, votes for later terms are sent only afterwards.
   */
  public long highestStoredTerm() {
    return highestVoteTerm.get();
  }

  /** Returns whether this term is the saved one, and no change waits for the disk. */
  public boolean isSettledIn(long term) {
    return !saving && state.term() == term;
  }

  /** Returns whether the durable vote of the current term is for this replica. */
  public boolean votedFor(ReplicaId replica) {
    return state.vote().filter(replica::equals).isPresent();
  }

  @Override
  public boolean setTerm(long term) {
    save(new HardState(term, state.vote()));
    return true;
  }

  @Override
  public long getTerm() {
    return state.term();
  }

  @Override
  public boolean setVotedFor(PeerId peer) {
    save(new HardState(state.term(), vote(peer)));
    return true;
  }

  @Override
  public PeerId getVotedFor() {
    return state.vote().map(peers::toPeer).orElseGet(PeerId::emptyPeer);
  }

  @Override
  public boolean setTermAndVotedFor(long term, PeerId peer) {
    save(new HardState(term, vote(peer)));
    return true;
  }

  private Optional<ReplicaId> vote(PeerId peer) {
    return peer.isEmpty() ? Optional.empty() : Optional.of(peers.toReplica(peer));
  }

  private void save(HardState next) {
    if (next.equals(state)) {
      return;
    }
    if (next.term() < state.term()) {
      throw new IllegalStateException(
          "term must not decrease from " + state.term() + " to " + next.term());
    }
    recordVoteTerm(next.term());
    byte[] value = next.encode(key);
    saving = true;
    try {
      database
          .logWriter()
          .appendIndependent(new WriteBatchEncoder(value.length + 64)
              .put(database.raftFamily().getID(), key, value));
      state = next;
    } finally {
      saving = false;
    }
  }

  private void recordVoteTerm(long term) {
    if (highestVoteTerm.getAndAccumulate(term, Math::max) < term) {
      onTermRaised.run();
    }
  }
}
