package io.quorate.placement.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.concurrent.Termination;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.UpdateSchedulerOverrides;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.MemberAddresses;
import io.quorate.placement.node.member.MemberDiskLoop;
import io.quorate.placement.node.member.MemberIdentityStore;
import io.quorate.placement.node.member.PlacementHandover;
import io.quorate.placement.oracle.RevisionWindow;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.WitnessedTerm;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.RaftDatabase;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running PD member: data directory, Raft group, and one gRPC port for stores, clients and other
 * members. Only the owning thread may call {@link #start} and {@link #close}.
 *
 * @hidden
 */
@Internal
public final class PlacementNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementNode.class);

  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RUNNING_SILENCE_MAX = Duration.ofSeconds(3);

  private final PlacementConfig config;
  private final PlacementGroup group;
  private final CompletableFuture<String> failure;
  private final Deque<AutoCloseable> parts;
  private final String address;
  private final Storage storage;
  private final MemberAddresses addresses;
  private final MemberDiskLoop heartbeats;

  /** The parts that keep the member's state on its disk. */
  record Storage(
      MemberIdentityStore identity, DiskSpaceLoop space, RaftDatabase database, RaftHost host) {}

  PlacementNode(
      PlacementConfig config,
      PlacementGroup group,
      CompletableFuture<String> failure,
      Deque<AutoCloseable> parts,
      String address,
      Storage storage,
      MemberAddresses addresses,
      MemberDiskLoop heartbeats) {
    this.heartbeats = heartbeats;
    this.addresses = addresses;
    this.storage = storage;
    this.config = config;
    this.group = group;
    this.failure = failure;
    this.parts = parts;
    this.address = address;
  }

  /** Describes a problem that does not stop the node; empty if there is none. */
  public String trouble() {
    return Stream.of(diskStall(), abstention(), fullDisk())
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Returns the health of this member. Does not block. */
  public ProcessHealth health() {
    boolean led = group.log().leadership().leader().isPresent();
    return ProcessHealth.GOOD
        .with(Condition.FAULT, diskStall())
        .with(Condition.NO_LEADER, led ? "" : "no placement driver is the leader")
        .with(Condition.STARTING, abstention())
        .with(Condition.STARTING, pendingStartup())
        .with(Condition.DEGRADED, fullDisk());
  }

  private String abstention() {
    if (isJoining()) {
      return "this member has a new data directory and does not vote before it has caught up: start all other members";
    }
    return group.log().membership().voters().contains(group.log().self())
        ? ""
        : "this placement driver is not a voter of its group: run 'quorate pd add " + memberId()
            + "', or stop it if it was removed";
  }

  private String fullDisk() {
    return storage.space().isFull()
        ? "the disk of " + config.dataDir() + " is nearly full: free space, see --disk-reserve"
        : "";
  }

  /**
   * Describes in one line that the disk is stalled, so that the member takes no part in its group;
   * empty if it is not.
   */
  public String diskStall() {
    return storage.host().diskStall();
  }

  /**
   * Describes in one line why the member has not caught up with its group since its start; empty if
   * it has.
   */
  public String pendingStartup() {
    return storage.host().pendingStartup();
  }

  /** Returns whether the member has a new data directory and does not vote yet. */
  public boolean isJoining() {
    return storage.identity().identity().joining();
  }

  RaftDatabase database() {
    return storage.database();
  }

  /** Starts a member without TLS; see {@link #start(PlacementConfig, PlacementParts)}. */
  public static PlacementNode start(PlacementConfig config, MeterRegistry metrics) {
    return start(config, PlacementParts.plaintext(metrics));
  }

  /**
   * Starts a member. Returns when it listens, possibly before its group has a leader.
   *
   * @throws PlacementStartException if the start fails, with a one-line message for the
   *     administrator; nothing is left running
   */
  public static PlacementNode start(PlacementConfig config, PlacementParts parts) {
    return start(config, parts, Duration.ZERO);
  }

  /**
   * Starts a member at an address that an existing cluster may still use.
   *
   * @param foundingDelay how long it listens for such a cluster before it creates one; zero if
   *     there can be none
   */
  public static PlacementNode start(
      PlacementConfig config, PlacementParts parts, Duration foundingDelay) {
    return start(config, parts, Optional.empty(), foundingDelay);
  }

  /**
   * Starts a member on the ports of a server, which has already decided whether a cluster may be
   * created.
   */
  public static PlacementNode start(
      PlacementConfig config, PlacementParts parts, SharedPorts ports) {
    return start(config, parts, Optional.of(ports), Duration.ZERO);
  }

  private static PlacementNode start(
      PlacementConfig config,
      PlacementParts parts,
      Optional<SharedPorts> shared,
      Duration foundingDelay) {
    Deque<AutoCloseable> open = new ArrayDeque<>();
    try {
      return new PlacementNodeAssembly(config, parts, shared, open).start(foundingDelay);
    } catch (RuntimeException e) {
      Termination.closeAll(open);
      throw e;
    }
  }

  /** Returns the host:port under which other processes reach this member. */
  public String address() {
    return address;
  }

  /**
   * Takes the members of the group from a server, whose store may reach the leader before this
   * member does.
   */
  public void learn(List<MemberStatus> members) {
    addresses.learn(members);
  }

  /**
   * Returns the addresses of the other placement drivers whose heartbeats have arrived in the last
   * seconds, by id.
   */
  public Map<Long, String> runningMembers() {
    return addresses.of(heartbeats.reportedWithin(RUNNING_SILENCE_MAX));
  }

  /** Returns the random number of the data directory. */
  public long incarnation() {
    return storage.identity().identity().incarnation();
  }

  public long memberId() {
    return config.memberId();
  }

  /** Returns the cluster state that this member has applied. It may be older than the leader's. */
  public ClusterImage image() {
    return group.image();
  }

  /**
   * Reads the term of this member for a request to its leader. Empty unless it is a follower that
   * can complete a majority.
   */
  public Optional<WitnessedTerm> witness() {
    ClusterImage applied = group.machine().image();
    // The Raft terms of a rebuilt group start again. The base keeps them apart from those of the
    // lost one.
    return storage
        .host()
        .witness(group.log().group())
        .filter(any -> applied.isBootstrapped() && !group.rebuild().isCollecting())
        .map(witness -> witness.toWire(applied.marks().termBase()));
  }

  /**
   * Returns the newest revision and the term, as in the oracle's responses, if this member believes
   * that it is the leader.
   */
  public Optional<RevisionWindow> unconfirmedRevision() {
    long base = group.machine().image().marks().termBase();
    return group
        .oracle()
        .unconfirmed()
        .map(window -> new RevisionWindow(base + window.term(), window.counter(), window.bound()));
  }

  /** Returns whether this member believes that it is the leader and serves requests. */
  public boolean isLeading() {
    return group.oracle().isLeading();
  }

  /**
   * Returns a future that completes with the reason if the Raft group fails permanently on this
   * member. The member must then be closed and its data checked.
   */
  public CompletableFuture<String> failure() {
    return failure.copy();
  }

  /**
   * Transfers the leadership. Returns whether another member is the leader now, or this one was
   * not.
   */
  public boolean handOver() {
    return handOver(any -> true);
  }

  private boolean handOver(Predicate<ReplicaId> mayLead) {
    byte[] probe =
        PlacementCodec.encode(new UpdateSchedulerOverrides(group.image().planning()));
    return new PlacementHandover(group.log(), probe, mayLead)
        .run(HANDOVER_TIMEOUT, config.electionTimeout());
  }

  /** Moves the leadership, if this member has it, to one of the members. */
  void moveLeadershipTo(Set<Long> members) {
    handOver(replica -> members.contains(replica.store()));
  }

  /** Moves the leadership, if this member has it, away from its full disk. */
  void leaveLeadershipTo(Set<Long> members) {
    if (isLeading() && handOver(replica -> members.contains(replica.store()))) {
      LOG.warn(
          "PD leadership transferred, this member's disk is full: pd={} members_with_room={}",
          config.memberId(),
          members);
    }
  }

  /** Stops the member as if its process was killed: the leadership is not transferred. */
  public void kill() {
    Termination.closeAll(parts);
  }

  /**
   * Hands its leadership over, stops serving, then closes everything below, in bounded time; data
   * stays.
   */
  @Override
  public void close() {
    if (!parts.isEmpty() && !handOver()) {
      LOG.info(
          "PD stops before its leadership was transferred, the others will elect a leader: pd={}",
          config.memberId());
    }
    Termination.closeAll(parts);
    LOG.info("PD stopped: pd={}", config.memberId());
  }
}
