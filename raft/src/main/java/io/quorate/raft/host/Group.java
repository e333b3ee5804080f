package io.quorate.raft.host;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.LogManager;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.LogListener;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.StateMachine;
import io.quorate.raft.host.election.LeadershipView;
import io.quorate.raft.host.read.AppliedWait;
import io.quorate.raft.host.read.Quorum;
import io.quorate.raft.host.read.QuorumCache;
import io.quorate.raft.host.read.ReadIndexService;
import io.quorate.raft.host.replication.TermsInMemory;
import io.quorate.raft.host.snapshot.GroupSnapshots;
import io.quorate.raft.host.snapshot.RangeReader;
import io.quorate.raft.host.snapshot.SnapshotMetas;
import io.quorate.raft.host.timer.GroupTimers;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SharedLogStorage;
import io.quorate.raft.storage.SharedMetaStorage;
import io.quorate.raft.storage.SnapshotMetadata;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a group: a jraft node with its storage, state machine and services. Thread-safe,
 * except for the events of its own apply stage. Owned by the {@link RaftHost}.
 */
final class Group implements GroupMachine.Events {
  private static final Logger LOG = LoggerFactory.getLogger(Group.class);
  private static final long STOP_SECONDS = 10;

  private final GroupId id;
  private final ReplicaId self;
  private final HostParts host;
  private final PeerId peer;
  private final GroupNode node;
  private final SharedMetaStorage meta;
  private final SharedLogStorage storage;
  private final GroupSnapshots snapshots;
  private final GroupMachine<?> machine;
  private final LeadershipView leadership;
  private final AppliedWait applied = new AppliedWait();
  private final ReadIndexService readIndexService;
  private final GroupReads reads;
  private final MembershipTracker memberships;
  private final QuorumCache quorums;
  private final GroupRequests requests;
  private final GroupVotes votes;
  private final HistoryCheck history;
  private final CampaignTrigger campaignTrigger;
  private final LogTruncator logTruncator;
  private final UnappliedEntries unapplied;
  private final UnsyncedEntries unsynced;
  private final Proposals proposals;
  private final Followers followers;
  private final GroupTimeouts timeouts;
  private final GroupTimers timers;
  private final GroupSleep sleep;

  private volatile @Nullable LogManager logManager;
  private volatile JraftFields.@Nullable Parts parts;
  private volatile @Nullable String ended;
  private volatile boolean ready;
  private volatile LogListener listener = LogListener.NONE;

  <R> Group(
      GroupId id,
      ReplicaId self,
      HostParts host,
      StateMachine<R> user,
      Snapshots kind,
      String name) {
    this.id = id;
    this.self = self;
    this.host = host;
    this.peer = host.peers().toPeer(self);
    this.meta =
        new SharedMetaStorage(host.database(), id, host.peers(), () -> listener.beforeTermChange());
    this.storage = new SharedLogStorage(host.database(), id, host.peers());
    this.snapshots = new GroupSnapshots(
        id,
        host.peers(),
        host.database(),
        host.states(),
        host.ranges(),
        kind,
        host.liveness()::isRefusing);
    this.leadership = new LeadershipView(self, meta::highestStoredTerm);
    this.machine = new GroupMachine<>(id, user, kind, host.config(), this, host.metrics());
    this.reads = new GroupReads(this, host);
    this.readIndexService = new ReadIndexService(
        reads,
        host.checks(),
        applied,
        host.config().maxPendingReads(),
        host.config().barrierTimeout().toNanos());
    this.quorums = new QuorumCache(host.peers());
    this.node = new GroupNode(name, peer);
    this.memberships = new MembershipTracker(
        self, host.peers(), machine, () -> host.elections().execute(node::watchLeader));
    this.requests = new GroupRequests(this, node, meta, host);
    this.unapplied = new UnappliedEntries(host.entries());
    this.unsynced = new UnsyncedEntries(host.unsynced(), storage::syncedIndex);
    this.proposals = new Proposals(
        host.config().maxPendingProposals(),
        host.entries(),
        host.pendingProposals(),
        host.metrics());
    this.followers = new Followers(this, host);
    this.timeouts = new GroupTimeouts(this, meta, host);
    this.timers = new GroupTimers(host.timers(), timeouts);
    this.sleep = new GroupSleep(this, meta, timers, host);
    this.votes = new GroupVotes(this, host);
    this.history = new HistoryCheck(this, storage, host, user.appliedIndex());
    this.campaignTrigger = new CampaignTrigger(this, meta, timers, timeouts, host);
    this.logTruncator = new LogTruncator(this, storage, snapshots, host, kind);
  }

  /** Starts the node. Throws an exception with the reason if this fails. */
  void start() {
    storage.setCorruptionListener(this::onCorrupt);
    storage.onAppended(unsynced::onSynced);
    storage.onFailedRead(followers::releaseLocks);
    GroupStages stages = new GroupStages(host.loops(), storage, machine);
    timers.whileStarting(() -> stages.whileStarting(this::initNode));
    ScheduledExecutorService scanner = JraftFields.readScanner(node);
    scanner.shutdownNow();
    JraftFields.Parts started = JraftFields.parts(node);
    parts = started;
    stages.started(started);
    followers.begin(started.replicators());
    snapshots.serve(new Offers());
    timeouts.reset();
    ready = true;
  }

  private void initNode() {
    boolean up = node.init(GroupNode.options(
        host,
        id.value(),
        sleep,
        votes::coversLostLog,
        history,
        new GroupNode.Stores(storage, meta, snapshots),
        machine,
        this::built));
    if (!up) {
      throw new IllegalStateException(
          "group=" + id + " failed to start, see the previous log lines");
    }
  }

  /** Called when the stages exist and before anything is applied. */
  private void built() {
    JraftFields.setLog(node, new TermsInMemory(JraftFields.log(node)));
    logManager = JraftFields.log(node);
    JraftFields.caller(node).addLastAppliedLogIndexListener(this::onApplied);
  }

  /** Called by the apply stage for every type of entry. */
  private void onApplied(long index) {
    if (!machine.broken()) {
      memberships.report(logManager, index);
      applied.advance(index);
      unapplied.applied(index);
    }
  }

  @Override
  public SnapshotMetadata install(RangeReader fetched) throws Exception {
    return snapshots.install(fetched);
  }

  @Override
  public SnapshotMetadata skip(RangeReader fetched) throws Exception {
    return snapshots.skip(fetched);
  }

  @Override
  public void truncating() {
    history.beforeTruncation();
  }

  /** Provides the metadata of snapshots for other replicas. */
  private final class Offers implements GroupSnapshots.Offers {
    @Override
    public SnapshotMetadata asOf(RangeSnapshots.Pinned pinned, SnapshotMetadata truncationPoint) {
      if (truncationPoint.index() >= pinned.index()) {
        // Entries between the two indexes do not concern the state machine.
        return truncationPoint;
      }
      return SnapshotMetas.of(
          pinned, started().log().getConfiguration(pinned.index()), host.peers());
    }

    @Override
    public long firstIndex() {
      return storage.getFirstLogIndex();
    }

    @Override
    public Optional<GroupSnapshots.Receiver> receiver() {
      return followers.receiver();
    }
  }

  @Override
  public void applying(long index) {
    memberships.report(logManager, index - 1);
  }

  @Override
  public void applied(List<LogEntry> entries) {
    unsynced.onApplied(entries);
    long bytes = 0;
    for (LogEntry entry : entries) {
      bytes += entry.data().length();
    }
    followers.catchUp().onApplied(bytes, System.nanoTime());
  }

  /**
   * Called by the apply stage after a snapshot has replaced the state. jraft does not notify its
   * listeners about this.
   */
  @Override
  public void loaded(SnapshotMetadata snapshot) {
    history.onSnapshot(snapshot.index(), snapshot.term());
    if (memberships.onSnapshot(snapshot) && ready) {
      machine.membership(snapshot.index(), snapshot.term(), snapshot.membership());
    }
    applied.advance(snapshot.index());
    unapplied.applied(snapshot.index());
  }

  /**
   * Stops the node and waits for it. Pending requests fail.
   *
   * @return whether the node has stopped; if not, one of its stages hangs and may still write
   */
  boolean stop() {
    ready = false;
    timers.pause();
    snapshots.gate().stop();
    CountDownLatch down = new CountDownLatch(1);
    node.shutdown(status -> down.countDown());
    boolean isDown = false;
    try {
      isDown = down.await(STOP_SECONDS, TimeUnit.SECONDS);
      if (isDown) {
        storage.shutdown();
      } else {
        LOG.warn("group is still running: group={} elapsed_s={}", id, STOP_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    String reason = "group=" + id + " is stopped";
    end(reason);
    proposals.end(reason);
    unapplied.end();
    unsynced.end();
    return isDown;
  }

  private void end(String reason) {
    ended = reason;
    snapshots.gate().stop();
    listener.beforeTermChange();
    notLeading();
    // The leader must notice that this follower no longer responds.
    sleep.wake();
    readIndexService.end(reason);
    applied.end();
  }

  GroupId id() {
    return id;
  }

  ReplicaId self() {
    return self;
  }

  GroupNode node() {
    return node;
  }

  PeerIds peers() {
    return host.peers();
  }

  PeerId peer() {
    return peer;
  }

  boolean ready() {
    return ready;
  }

  /** Returns whether the replica was seeded or has received a snapshot. */
  boolean hasBase() {
    return snapshots.newest().isPresent();
  }

  Optional<String> ended() {
    return Optional.ofNullable(ended);
  }

  LeadershipView leadership() {
    return leadership;
  }

  Membership membership() {
    return memberships.current();
  }

  long appliedIndex() {
    return applied.applied();
  }

  /**
   * Calls the waiter with true when everything that is committed now is applied, or with false if
   * the group ends first.
   */
  void whenApplied(Consumer<Boolean> waiter) {
    applied.await(committedIndex(), waiter);
  }

  GroupSnapshots snapshots() {
    return snapshots;
  }

  Followers followers() {
    return followers;
  }

  UnappliedEntries unapplied() {
    return unapplied;
  }

  UnsyncedEntries unsynced() {
    return unsynced;
  }

  ReadIndexService readIndexService() {
    return readIndexService;
  }

  GroupReads reads() {
    return reads;
  }

  boolean hasStarted() {
    return parts != null;
  }

  GroupRequests requests() {
    return requests;
  }

  LogListener listener() {
    return listener;
  }

  void setListener(LogListener newListener) {
    listener = newListener;
  }

  long highestVoteTerm() {
    return meta.highestStoredTerm();
  }

  // Events of the apply stage.

  @Override
  public void leading(long term) {
    if (ended == null) {
      leadership.lead(term);
    }
  }

  @Override
  public long notLeading() {
    long term = leadership.stopLeading();
    if (term > 0) {
      sleep.state().onLeadershipLost(term, GroupSleep.now());
    }
    return term;
  }

  @Override
  public void onDeposed() {
    host.depositions().incrementAndGet();
  }

  @Override
  public void onLeaderKnown() {
    timeouts.reset();
    campaignTrigger.onLeaderKnown();
  }

  @Override
  public void following(LeaderChangeContext context) {
    leadership.follow(host.peers().toReplica(context.getLeaderId()));
  }

  @Override
  public void onLeaderUnknown() {
    leadership.clearLeader();
  }

  @Override
  public void failed(String reason) {
    end("group=" + id + " failed: " + reason);
  }

  /**
   * Called by any thread that reads a corrupt record, possibly under jraft's locks. jraft ignores
   * the exception and would remain the leader of a group that serves nothing. Its own error
   * handling makes it step down, so that another replica can lead.
   */
  private void onCorrupt(String reason) {
    machine.onCorrupt(reason);
    failed(reason);
    node.silence();
    host.elections()
        .execute(() -> node.onError(new RaftException(
            EnumOutter.ErrorType.ERROR_TYPE_LOG, new Status(RaftError.EIO, "%s", reason))));
  }

  long committedIndex() {
    return started().ballots().getLastCommittedIndex();
  }

  Quorum quorum() {
    return quorums.newest(started().log());
  }

  // Methods that the host calls.

  CampaignTrigger elections() {
    return campaignTrigger;
  }

  HistoryCheck history() {
    return history;
  }

  GroupVotes votes() {
    return votes;
  }

  GroupSleep sleep() {
    return sleep;
  }

  long lastIndex() {
    return started().log().getLastLogIndex();
  }

  LogTruncator logTruncator() {
    return logTruncator;
  }

  Proposals proposals() {
    return proposals;
  }

  private JraftFields.Parts started() {
    JraftFields.Parts started = parts;
    if (started == null) {
      throw new IllegalStateException("group=" + id + " is not started");
    }
    return started;
  }
}
