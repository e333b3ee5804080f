package io.quorate.placement.node.member;

import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementStartException;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberIncarnation;
import io.quorate.proto.MemberState;
import io.quorate.proto.MembersResponse;
import io.quorate.raft.LogEnd;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftHost;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a PD member with a new data directory from voting until {@link JoinRule} allows it, and
 * records the voters, addresses and incarnations of the group. Owned by the node. Has its own
 * thread, which waits for the other members and the disk. Thread-safe.
 */
public final class MemberJoinLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberJoinLoop.class);

  /** The solution for a member of a group that has lost its data. */
  public static final String REMEDY =
      "Keep this directory. While the other members have a leader, start it with a new --data-dir and --rejoin. If the majority has lost its data, use --rebuild";

  private static final long PERIOD_MILLIS = 100;
  private static final long SETTLED_PERIOD_MILLIS = 1_000;
  private static final long STOP_SECONDS = 10;

  private final PlacementConfig config;
  private final MemberIdentityStore identity;
  private final RaftHost host;
  private final ReplicatedLog<?> log;
  private final MemberClient client;
  private final MemberAddresses addresses;
  private final TaskScheduler thread;

  /** The members to which a request for their directory is in progress. */
  private final Set<Long> queried = ConcurrentHashMap.newKeySet();

  /** Confined to the thread after its start. */
  private JoinRule.Step step = new JoinRule.Step.Wait();

  /** The host of a joining member must abstain since before the start of its group. */
  public MemberJoinLoop(
      PlacementConfig config,
      MemberIdentityStore identity,
      RaftHost host,
      ReplicatedLog<?> log,
      MemberClient client,
      MemberAddresses addresses) {
    this.config = config;
    this.identity = identity;
    this.host = host;
    this.log = log;
    this.client = client;
    this.addresses = addresses;
    this.thread = new TaskScheduler("pd-" + config.memberId() + "-join");
  }

  /**
   * Makes the first attempt on the calling thread, and starts the loop.
   *
   * @param disks tells which members are voters
   * @param onRefusal receives the reason if a later attempt finds that this member must stop
   * @throws PlacementStartException if the first attempt finds that
   */
  public void start(MemberDiskLoop disks, Consumer<String> onRefusal) {
    join(disks);
    thread.task("joining the PD group", () -> tick(disks, onRefusal)).every(this::pause);
    thread
        .task(
            "check of the PD members' directories",
            () -> queryDirectories(disks.disks(), onRefusal))
        .every(Duration.ofMillis(SETTLED_PERIOD_MILLIS));
  }

  /**
   * The heartbeats of another directory than the recorded one do not arrive, so a silent member is
   * queried, too.
   */
  private void queryDirectories(List<MemberDisk> heartbeats, Consumer<String> onRefusal) {
    Set<Long> voting = heartbeats.stream()
        .filter(member -> !member.getJoining())
        .map(MemberDisk::getMemberId)
        .collect(Collectors.toSet());
    addresses.of(voters()).forEach((id, address) -> {
      boolean recorded = voting.contains(id) && identity.identity().incarnationOf(id) != 0;
      if (id != config.memberId() && !recorded && queried.add(id)) {
        Futures.onComplete(client.state(address), thread, (report, failure) -> {
          queried.remove(id);
          if (report != null) {
            recordDirectories(report, onRefusal);
          }
        });
      }
    });
  }

  private void recordDirectories(MembersResponse report, Consumer<String> onRefusal) {
    Identity known = identity.identity();
    MemberState state = report.getState();
    // A cluster that is created again at the same addresses has the same group name.
    boolean ofOtherCluster = state.getClusterId() != 0
        && known.cluster().filter(id -> id != state.getClusterId()).isPresent();
    if (state.getGroup() != known.groupName() || ofOtherCluster) {
      return;
    }
    // A directory that stopped before it recorded its cluster can be replaced, too.
    if (!known.joining() && known.incarnationRule().isReplaced(report)) {
      onRefusal.accept(
          "PD member " + config.memberId() + " has rejoined with another data directory than "
              + config.dataDir() + ". Start it with that one. If it is lost: " + REMEDY);
      return;
    }
    boolean ofCluster = known.cluster().equals(Optional.of(state.getClusterId()))
        || (state.getJoining() && state.getClusterId() == 0);
    SortedMap<Long, MemberIncarnation> learned = known.incarnationRule().learn(report);
    if (ofCluster && !learned.equals(known.incarnations())) {
      identity.update(now -> now.withIncarnations(learned));
    }
  }

  private Duration pause() {
    Identity known = identity.identity();
    boolean settled = !known.joining()
        && voters().stream()
            .allMatch(id -> id == config.memberId() || known.knownVoters().contains(id));
    return Duration.ofMillis(settled ? SETTLED_PERIOD_MILLIS : PERIOD_MILLIS);
  }

  private void tick(MemberDiskLoop disks, Consumer<String> onRefusal) {
    try {
      join(disks);
      recordVoters(disks.disks());
      recordAddresses();
    } catch (PlacementStartException refusal) {
      onRefusal.accept(String.valueOf(refusal.getMessage()));
    }
  }

  private void join(MemberDiskLoop disks) {
    if (!identity.identity().joining()) {
      return;
    }
    if (step instanceof JoinRule.Step.Wait) {
      step = decide();
      if (step instanceof JoinRule.Step.Removed) {
        throw new PlacementStartException(
            "PD member " + config.memberId()
                + " was removed, and ids are not reused: start it with a new --id and a new --data-dir");
      }
      if (step instanceof JoinRule.Step.Refuse refuse) {
        throw new PlacementStartException(
            "PD member " + config.memberId() + " has voted before, as member "
                + refuse.witness() + " knows, but " + config.dataDir()
                + " does not contain its data. Check that the right disk is mounted. If the data is lost: "
                + REMEDY);
      }
      if (step instanceof JoinRule.Step.CatchUp target) {
        LOG.info(
            "PD member catches up before it votes: pd={} term={} index={}",
            config.memberId(),
            target.term(),
            target.index());
        host.abstain(target.term());
      }
    }
    if (step instanceof JoinRule.Step.Vote
        || (step instanceof JoinRule.Step.CatchUp target && target.isReachedBy(own()))) {
      host.awaitLogSync(log.group());
      identity.update(Identity::withJoined);
      host.endAbstention();
      disks.reportNow();
      LOG.info("PD member no longer abstains: pd={}", config.memberId());
    }
  }

  private void recordVoters(List<MemberDisk> members) {
    for (MemberDisk member : members) {
      long id = member.getMemberId();
      if (!member.getJoining()
          && voters().contains(id)
          && id != config.memberId()
          && !identity.identity().knownVoters().contains(id)) {
        identity.update(known -> known.withVoter(id));
      }
    }
  }

  private Set<Long> voters() {
    return MemberAddresses.ids(log.membership().voters());
  }

  private void recordAddresses() {
    Identity known = identity.identity();
    Set<Long> members = MemberAddresses.ids(log.membership());
    Map<Long, String> current = addresses.of(members);
    boolean changed = !members.equals(known.members()) || !known.addresses().isEmpty();
    if (changed && !known.addresses().entrySet().containsAll(current.entrySet())) {
      identity.update(now -> now.withAddresses(current));
    }
  }

  /** Blocks until each other member has responded or failed. */
  private JoinRule.Step decide() {
    Map<Long, JoinRule.Report> reports = new HashMap<>();
    // A member that has just started reports the voters of its last snapshot, which may be too few.
    Set<Long> voters = NewIdentity.configuredMembers(config);
    Map<Long, MembersResponse> responses =
        client.states(config.memberId(), addresses.contacts(log.membership()));
    responses.forEach((id, response) -> {
      requireSameGroup(id, response.getState());
      report(response).ifPresent(report -> {
        reports.put(id, report);
        voters.addAll(response.getState().getVotersList());
      });
    });
    JoinRule rule = new JoinRule(config.memberId(), voters.size(), config.rejoin());
    JoinRule.Step next = rule.decide(own(), reports);
    if (!(next instanceof JoinRule.Step.CatchUp) || !config.rejoin()) {
      return next;
    }
    // It acknowledges nothing before every majority of the lost directory has a member that refuses
    // it.
    responses.keySet().retainAll(reports.keySet());
    Identity claiming = identity
        .identity()
        .withGeneration(identity.identity().incarnationRule().generationAbove(responses.values()));
    if (!claiming.equals(identity.identity())) {
      identity.update(now -> now.withIncarnations(claiming.incarnations()));
    }
    reports
        .keySet()
        .removeIf(id ->
            !claiming.incarnationRule().isAcceptedBy(Objects.requireNonNull(responses.get(id))));
    return rule.decide(own(), reports);
  }

  /**
   * Otherwise the new members of a list would create a second cluster beside the one that its first
   * member runs.
   */
  private void requireSameGroup(long id, MemberState other) {
    if (config.rebuild().isEmpty()
        && NewIdentity.hasGroup(other)
        && other.getGroup() != identity.identity().groupName()) {
      throw new PlacementStartException(
          "PD member " + id + " of --peers belongs to another group than " + config.dataDir()
              + ". To join that group, upgrade its members if they are older, and start with --join and a new --data-dir");
    }
  }

  private Optional<JoinRule.Report> report(MembersResponse response) {
    long term = response.getTerm();
    if (!response.hasState()) {
      // A server whose member does not run has neither a state nor a term.
      return Optional.of(new JoinRule.Report(true, 0, 0, 0, Set.of(), Set.of()));
    }
    return Optional.of(response.getState())
        .filter(state -> state.getGroup() == identity.identity().groupName())
        .map(state -> report(state, term));
  }

  private static JoinRule.Report report(MemberState state, long term) {
    return new JoinRule.Report(
        !state.getJoining()
            && (state.getVotersCount() == 0 || state.getVotersList().contains(state.getMemberId())),
        Math.max(term, state.getLogTerm()),
        state.getLogIndex() > PlacementGroup.SEED_INDEX ? state.getLogTerm() : 0,
        state.getLogIndex(),
        Set.copyOf(state.getKnownVotersList()),
        state.getLeading() ? Set.copyOf(state.getVotersList()) : Set.of());
  }

  private JoinRule.Report own() {
    return report(state(), log.leadership().term());
  }

  /**
   * Returns this member's state for another one. May read the last log entry from disk.
   *
   * @throws IllegalStateException if its Raft group has failed
   */
  public MemberState state() {
    Identity known = identity.identity();
    LogEnd end = host.recovery()
        .logEnd(log.group())
        .orElseThrow(
            () -> new IllegalStateException("the Raft group of this PD member has stopped"));
    return MemberState.newBuilder()
        .setGroup(known.groupName())
        .setJoining(known.joining())
        .setLogTerm(end.term())
        .setLogIndex(end.index())
        .addAllKnownVoters(known.knownVoters())
        .putAllIncarnations(known.incarnations())
        .setClusterId(known.cluster().orElse(0L))
        .setMemberId(config.memberId())
        // In this order: a leader has applied the current membership.
        .setLeading(log.leadership().leading())
        .addAllVoters(voters())
        .build();
  }

  @Override
  public void close() {
    // Not interrupted, and awaited: the thread writes the identity file.
    thread.stop(Duration.ofSeconds(STOP_SECONDS));
  }
}
