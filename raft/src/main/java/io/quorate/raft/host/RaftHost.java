package io.quorate.raft.host;

import com.alipay.sofa.jraft.NodeManager;
import com.google.protobuf.ByteString;
import io.grpc.BindableService;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Api;
import io.quorate.proto.TruncationBound;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.StateMachine;
import io.quorate.raft.Witness;
import io.quorate.raft.host.election.Participation;
import io.quorate.raft.host.snapshot.RangeSnapshotTransfer;
import io.quorate.raft.host.snapshot.StateSnapshotTransfer;
import io.quorate.raft.host.timer.HostTimers;
import io.quorate.raft.jraft.JraftFields;
import io.quorate.raft.jraft.JraftPatches;
import io.quorate.raft.jraft.JraftThreads;
import io.quorate.raft.mailbox.MailboxConfig;
import io.quorate.raft.mailbox.MailboxThreads;
import io.quorate.raft.sleep.OwnPauses;
import io.quorate.raft.sleep.StoreLiveness;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.DiskWatchdogLoop;
import io.quorate.raft.storage.DivergenceFile;
import io.quorate.raft.storage.GroupSeeds;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.transport.ChannelFactory;
import io.quorate.raft.transport.PeerAddresses;
import io.quorate.raft.transport.RaftTransport;
import io.quorate.raft.transport.StoreIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the groups of one store on shared threads, one database and one transport. The store's
 * process owns the database and the gRPC server. Several hosts may run in one process. Thread-safe.
 */
@Api
public final class RaftHost implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);
  private static final AtomicInteger HOSTS = new AtomicInteger();
  private static final long TRUNCATE_EVERY_MILLIS = 1000;
  private static final long BUSY_TICK_MILLIS = 50;
  private static final long IDLE_TICK_MILLIS = 200;
  private static final int STOPPED_AT_ONCE = 8;

  private final RaftConfig config;
  private final String kind;
  private final Map<Long, Group> groups = new ConcurrentHashMap<>();
  private final HostThreads threads;
  private final HostTimers timers;
  private final RaftTransport transport;
  private final HostParts parts;
  private final GroupSeeds seeds;
  private final RangeSnapshotTransfer ranges;
  private final HostInbound inbound;
  private final SleepScanner scanner;
  private final OwnPauses pauses;
  private final StartupCheck startup;
  private final Participation participation = new Participation();
  private final DiskWatchdogLoop watchdog;
  /**
   * Distinguishes this host's nodes from those of other hosts in jraft's node registry, which is
   * one per process.
   */
  private final int number = HOSTS.incrementAndGet();

  private volatile @Nullable LogBudgetLoop logBudget;
  private volatile boolean closed;

  private RaftHost(
      RaftConfig config,
      RaftDatabase database,
      PeerAddresses addresses,
      ChannelFactory channels,
      MeterRegistry metrics) {
    this.config = config;
    this.kind = addresses.kind();
    this.seeds = new GroupSeeds(database);
    this.threads = new HostThreads(config);
    this.timers =
        new HostTimers(config.storeId(), MailboxThreads.shared().compute(), threads.elections());
    AtomicReference<RaftTransport> created = new AtomicReference<>();
    StateSnapshotTransfer states = new StateSnapshotTransfer(
        config.storeId(),
        config.maxStateBytes(),
        5 * config.electionTimeout().toMillis(),
        created::get);
    this.ranges = new RangeSnapshotTransfer(
        config.storeId(),
        config.snapshots(),
        database.directory().resolve("snapshots"),
        threads.senders(),
        created::get);
    StoreLiveness liveness = new StoreLiveness(config.electionTimeout().toMillis());
    this.pauses =
        new OwnPauses(config.heartbeat().toMillis(), config.electionTimeout().toMillis());
    this.scanner = new SleepScanner(config, groups, liveness, pauses);
    this.inbound =
        new HostInbound(config, groups, participation, liveness, scanner, states, () -> ranges);
    this.transport = new RaftTransport(
        new StoreIdentity(config.clusterId(), config.storeId(), config.incarnation()),
        config.transport(),
        addresses,
        channels,
        inbound);
    created.set(transport);
    this.parts = new HostParts(
        config,
        database,
        threads,
        timers,
        states,
        ranges,
        transport,
        participation,
        liveness,
        new RaftMetrics(metrics, groups));
    this.startup = new StartupCheck(groups, parts, scanner);
    RaftMetrics.bind(metrics, parts);
    transport.sendWhile(participation::isFull);
    this.watchdog = DiskWatchdogLoop.start(database, metrics, participation::setStalled);
  }

  /**
   * Opens the host without starting any group.
   *
   * @param database database of this store; the caller closes it after the host
   * @param addresses addresses of the other stores' peer ports
   * @param channels creates the connections to them
   * @param metrics registry for the host's metrics
   */
  public static RaftHost open(
      RaftConfig config,
      RaftDatabase database,
      PeerAddresses addresses,
      ChannelFactory channels,
      MeterRegistry metrics) {
    DivergenceFile.requireAbsent(database.directory());
    JraftPatches.apply();
    MailboxThreads.configure(MailboxConfig.defaults().withLogThreads(config.logThreads()));
    NodeManager.getInstance()
        .addAddress(new PeerIds(config.clusterId()).endpoint(config.storeId()));
    RaftHost host = new RaftHost(config, database, addresses, channels, metrics);
    host.begin();
    return host;
  }

  /** Returns the receiver of the other stores' messages. */
  HostInbound inbound() {
    return inbound;
  }

  private void begin() {
    ranges.begin();
    long busyMillis = Math.max(BUSY_TICK_MILLIS, config.transport().tick().toMillis());
    timers.every(() -> parts.isBusy() ? busyMillis : IDLE_TICK_MILLIS, this::tick);
    timers.every(config.heartbeat().toMillis(), () -> scanner.tick(transport));
    timers.every(TRUNCATE_EVERY_MILLIS, () -> JraftThreads.callbacks().execute(this::truncateLogs));
  }

  private void tick() {
    transport.tick();
    parts.expireRounds();
    inbound.expireVotes();
    parts.loops().tick();
  }

  /**
   * Returns the service for the gRPC server on the peer port. The server must accept messages of
   * {@link RaftConfig#maxMessageBytes}.
   */
  public BindableService transportService() {
    return transport.service();
  }

  /**
   * Sets the listener for replicas that leaders expect on this store but that do not exist here. It
   * replaces the previous listener.
   */
  public void onMissing(MissingReplica listener) {
    inbound.onMissing(listener);
  }

  /** Sets the receiver of messages that other stores send with {@link #sendStoreMessage}. */
  public void setStoreMessageListener(StoreMessageListener listener) {
    inbound.setStoreMessageListener(listener);
  }

  /** Sends an application message to another store. It may be lost, and arrives at most once. */
  public void sendStoreMessage(long store, byte[] message) {
    if (!closed) {
      transport.link(store).word(ByteString.copyFrom(message));
    }
  }

  /**
   * Adds a group's initial state to the caller's batch. Write the batch before {@link #start}. An
   * empty replica keeps its term and vote; if it runs, it uses the state from its next start on.
   */
  public void seed(WriteBatch batch, GroupSeed seed) {
    if (runs(seed.group()) || hasState(seed.group())) {
      seeds.fill(batch, seed);
    } else {
      seeds.seed(batch, seed);
    }
  }

  /**
   * Adds to the caller's batch that an empty replica has never existed before, so that it may vote.
   * Has no effect unless the database records lost logs.
   *
   * @hidden
   */
  public void createEmpty(WriteBatch batch, GroupId group) {
    seeds.createEmpty(batch, group);
  }

  /**
   * Returns whether the database contains Raft state of the group. Such a group must not be seeded,
   * unless its replica is empty.
   */
  public boolean hasState(GroupId group) {
    return seeds.hasState(group);
  }

  /** Returns the recovery for groups that lost the majority of their replicas. */
  public QuorumRecovery recovery() {
    return new QuorumRecovery(groups, threads.elections(), timers, participation);
  }

  /** Returns whether a replica of the group is running on this host. */
  public boolean runs(GroupId group) {
    return groups.containsKey(group.value());
  }

  /** Adds the deletion of a stopped group's log and Raft state to the caller's batch. */
  public void delete(WriteBatch batch, GroupId group) {
    if (groups.containsKey(group.value())) {
      throw new IllegalStateException("group=" + group + " is still running");
    }
    seeds.delete(batch, group);
  }

  /**
   * Adds the deletion of a stopped group's data to the caller's batch, except its term and vote.
   * The replica is then empty: it starts no election before it receives a snapshot, and elects no
   * candidate whose log is older than the deleted one.
   */
  public void empty(WriteBatch batch, GroupId group) {
    if (groups.containsKey(group.value())) {
      throw new IllegalStateException("group=" + group + " is still running");
    }
    seeds.empty(batch, group);
  }

  /**
   * Starts this store's replica of a group. The state machine may be called before this method
   * returns.
   *
   * @param group must have been seeded or run before. A group with transferable snapshots may also
   *     be empty: the leader fills it after adding it
   * @param self must be on this host's store
   * @throws IllegalStateException with the reason if the replica does not start
   */
  public <R> ReplicatedLog<R> start(
      GroupId group, ReplicaId self, StateMachine<R> machine, Snapshots kind) {
    if (self.store() != config.storeId()) {
      throw new IllegalArgumentException(self + " is not a replica of store " + config.storeId());
    }
    if (kind instanceof Snapshots.SelfPersisted persisted
        && persisted.ranges().isEmpty()
        && !hasState(group)) {
      throw new IllegalStateException("group=" + group + " has no state to start from");
    }
    Group started =
        new Group(group, self, parts, machine, kind, "g" + group.value() + "-h" + number);
    if (closed || groups.putIfAbsent(group.value(), started) != null) {
      throw new IllegalStateException("group=" + group + (closed ? ": host closed" : " runs"));
    }
    boolean up = false;
    try {
      started.start();
      up = true;
    } finally {
      if (!up) {
        groups.remove(group.value());
        started.stop();
      }
    }
    inbound.started(group);
    return new JraftLog<>(started, parts);
  }

  /**
   * Stops a group's replica and waits for it. Its data is kept.
   *
   * @throws IllegalStateException if it does not stop in time. It may still write, so none of its
   *     data may be deleted. It no longer serves requests, and the stop can be repeated
   */
  public void stop(GroupId group) {
    Group stopped = groups.get(group.value());
    if (stopped != null) {
      if (!stopped.stop()) {
        throw new IllegalStateException("group=" + group + " did not stop in time");
      }
      groups.remove(group.value(), stopped);
      ranges.withdraw(group);
    }
  }

  /**
   * Returns the bytes written to a running group's log since its last truncation, or since its
   * start.
   */
  public Optional<Long> logBytes(GroupId group) {
    return Optional.ofNullable(groups.get(group.value()))
        .map(running -> running.logTruncator().logBytes());
  }

  /**
   * Returns the bytes that the running snapshot downloads have stored, by group id.
   *
   * @hidden
   */
  public Map<Long, Long> downloadedBytes() {
    Map<Long, Long> downloads = new HashMap<>();
    groups.forEach((id, group) -> {
      if (group.snapshots().gate().isClosed()) {
        downloads.put(id, group.snapshots().gate().storedBytes());
      }
    });
    return downloads;
  }

  /**
   * Cancels the snapshot download of a group that is about to be recovered, unless its sender still
   * leads. The snapshot may contain entries that the recovery gives up.
   *
   * @hidden
   */
  public void cancelDownload(GroupId group) {
    Optional.ofNullable(groups.get(group.value()))
        .ifPresent(running -> running
            .snapshots()
            .gate()
            .cancelUnlessFrom(running
                .leadership()
                .leader()
                .filter(leader -> !running.elections().suspects(leader))
                .map(ReplicaId::store)));
  }

  /**
   * Limits the log that all groups keep for slow replicas by the space on the disk. Called once,
   * after the groups have started.
   *
   * @hidden
   */
  public void limitLogs(DiskSpaceLoop disk) {
    LogBudgetLoop loop =
        new LogBudgetLoop(config.storeId(), groups.values(), parts.database(), disk);
    logBudget = loop;
    loop.start();
  }

  private void truncateLogs() {
    for (GroupId delivered : ranges.delivered()) {
      Optional.ofNullable(groups.get(delivered.value()))
          .flatMap(group -> group.followers().replicated())
          .ifPresent(index -> ranges.onReplicated(delivered, index));
    }
    ranges.expire();
    Map<Long, List<TruncationBound>> messages = new HashMap<>();
    for (Group group : groups.values()) {
      group.logTruncator().deleteTruncatedRecords();
      if (group.logTruncator().isDue()) {
        group.followers().replicated().ifPresent(index -> {
          group.logTruncator().bound(index);
          report(group, index, messages);
        });
        group.logTruncator().maybeTruncate();
      }
    }
    messages.forEach((store, bounds) -> transport.link(store).bounds(bounds));
  }

  private void report(Group group, long index, Map<Long, List<TruncationBound>> messages) {
    TruncationBound bound = TruncationBound.newBuilder()
        .setGroupId(group.id().value())
        .setTerm(group.leadership().leadingTerm())
        .setIndex(index)
        .build();
    Set<Long> stores = new TreeSet<>();
    group.membership().voters().forEach(replica -> stores.add(replica.store()));
    group.membership().learners().forEach(replica -> stores.add(replica.store()));
    stores.remove(config.storeId());
    stores.forEach(
        store -> messages.computeIfAbsent(store, id -> new ArrayList<>()).add(bound));
  }

  /**
   * Reads the term of a follower for a request that is about to go to its leader. Empty if that
   * would not save a round.
   *
   * @hidden
   */
  public Optional<Witness> witness(GroupId group) {
    Group running = groups.get(group.value());
    return running == null ? Optional.empty() : running.reads().witness();
  }

  /**
   * Returns the measured round-trip times to the connected stores, by their ids.
   *
   * @hidden
   */
  public Map<Long, Duration> roundTrips() {
    return transport.roundTrips();
  }

  /**
   * Returns the measured round-trip time to a store; 0 if it is not known.
   *
   * @hidden
   */
  public long roundTripNanos(long store) {
    return transport.roundTripNanos(store);
  }

  /**
   * Returns how often a leader of this host was deposed without a transfer, or the process paused
   * for so long that one would have been.
   *
   * @hidden
   */
  public long leadershipFailures() {
    return parts.depositions().get() + pauses.longPauses();
  }

  /**
   * Returns the total time by which writes of log entries have taken longer than expected.
   *
   * @hidden
   */
  public long appendDelayNanos() {
    return parts.loops().append().delayNanos();
  }

  /**
   * Describes in one line that the disk is stalled; empty if it is not. During a stall the replicas
   * of this host neither lead, vote nor acknowledge entries, so that the others elect new leaders.
   */
  public String diskStall() {
    return watchdog.describe();
  }

  /**
   * Describes in one line what the host still waits for after its start. Empty once all replicas
   * have caught up with a leader and the other stores reach this one, and from then on.
   */
  public String pendingStartup() {
    return startup.pending();
  }

  /**
   * Returns whether this host reaches several other stores, and none of them reaches it.
   *
   * @hidden
   */
  public boolean isUnreachable() {
    return startup.isUnreachable();
  }

  /**
   * Returns a future that completes with the reason when a leader has contradicted the applied
   * entries of a replica. No replica of this host takes part in its group from then on, and the
   * owner must stop serving their data. {@link #open} refuses the database afterwards.
   *
   * @hidden
   */
  public CompletableFuture<String> divergence() {
    return participation.divergence();
  }

  /**
   * Keeps all replicas from voting and from starting elections, for a store that may have lost
   * votes and entries.
   *
   * @param minTerm at least 1; messages from leaders of lower terms are refused
   */
  public void abstain(long minTerm) {
    if (minTerm < 1) {
      throw new IllegalArgumentException("the lowest term must be at least 1: " + minTerm);
    }
    participation.abstain(minTerm);
  }

  /**
   * Returns when the entries that a running group has received so far are durable. Blocks on disk
   * I/O.
   */
  public void awaitLogSync(GroupId group) {
    Group running = groups.get(group.value());
    if (running == null) {
      throw new IllegalStateException("group=" + group + " is not running");
    }
    JraftFields.log(running.node()).getLastLogId(/* isFlush= */ true);
  }

  /** Ends the effect of {@link #abstain}. */
  public void endAbstention() {
    participation.endAbstention();
  }

  /**
   * Closes the connections to other stores at once, so that they elect other leaders. The host can
   * only be closed then.
   */
  public void disconnect() {
    transport.close();
  }

  /**
   * Stops all groups, handing over their leaderships where others can take them, and ends all
   * threads of this host.
   */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    Optional.ofNullable(logBudget).ifPresent(LogBudgetLoop::close);
    watchdog.close();
    ExecutorService stopping = Executors.newFixedThreadPool(STOPPED_AT_ONCE);
    List<Future<?>> stops = new ArrayList<>();
    for (GroupId group : groups.values().stream().map(Group::id).toList()) {
      stops.add(stopping.submit(() -> stop(group)));
    }
    for (Future<?> stop : stops) {
      await(stop);
    }
    stopping.shutdown();
    transport.close();
    timers.close();
    threads.close();
    ranges.close();
    LOG.info("raft host closed: {}={} groups={}", kind, config.storeId(), stops.size());
  }

  private static void await(Future<?> stop) {
    try {
      stop.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (java.util.concurrent.ExecutionException e) {
      LOG.error("stopping a group failed", e.getCause());
    }
  }
}
