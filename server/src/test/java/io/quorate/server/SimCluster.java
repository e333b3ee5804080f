package io.quorate.server;

import io.quorate.health.ClusterHealth;
import io.quorate.health.ReachabilityRule;
import io.quorate.model.Protocol;
import io.quorate.model.ServerMembers;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.node.member.AdmissionRule.Refusal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreHealthReport;
import io.quorate.proto.StoreState;
import io.quorate.proto.VolumeReport;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.server.SimServer.CommandLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Simulated servers, their network, and the checks of what they promise. The decisions are those of
 * the product.
 */
final class SimCluster {
  static final String TOKEN = "production";
  static final String OTHER_TOKEN = "staging";

  private record Link(String from, String to) {}

  private final boolean oldRules;
  private final Random random;
  private final List<SimServer> running = new ArrayList<>();
  private final Set<Link> closed = new HashSet<>();
  private final SimPlacement placement = new SimPlacement(this);
  private final SimStarts starts = new SimStarts(this);
  private final SimLeader leader = new SimLeader(this);
  private final List<String> history = new ArrayList<>();
  private long numbers = 1_000;
  private boolean created;
  private boolean writing = true;
  private boolean collecting;
  private boolean patient;
  private ClusterImage firstImage =
      ClusterImage.EMPTY.with(new InitCluster(1, Protocol.FEATURE_LEVEL_MAX)).image();
  private final Set<String> reached = new TreeSet<>();

  private final Set<Finding> findings = EnumSet.noneOf(Finding.class);
  private final Set<Refusal> refusals = EnumSet.noneOf(Refusal.class);

  /** By incarnation: the changes of the newest copy of a directory. */
  private final Map<Long, Long> newest = new HashMap<>();

  /** By incarnation: the last generation that has reached the leader. */
  private final Map<Long, Long> recorded = new HashMap<>();

  /** By incarnation: what {@link #recorded} was when the directory last heard from the leader. */
  private final Map<Long, Map<Long, Long>> known = new HashMap<>();

  /** By member id: the command line of its last start. */
  private final Map<Long, CommandLine> lines = new HashMap<>();

  private final Set<CommandLine> removedLines = new HashSet<>();

  /** @param oldRules whether the servers decide as version 0.5 did */
  SimCluster(boolean oldRules, Random random) {
    this.oldRules = oldRules;
    this.random = random;
  }

  /** Returns the steps of the operator and their effects, in words. */
  List<String> history() {
    return history;
  }

  boolean hasOldRules() {
    return oldRules;
  }

  SimPlacement placement() {
    return placement;
  }

  SimLeader leader() {
    return leader;
  }

  List<SimServer> running() {
    return running;
  }

  Set<Finding> findings() {
    return findings;
  }

  Set<Refusal> refusals() {
    return refusals;
  }

  /** Returns the names of the steps and events that have occurred. */
  Set<String> reached() {
    return reached;
  }

  void reached(String event) {
    reached.add(event);
  }

  void setWriting(boolean clientsWrite) {
    writing = clientsWrite;
  }

  /** Sets whether a start waits a moment for silent members. No check of safety may need that. */
  void setPatient(boolean waits) {
    patient = waits;
  }

  boolean isPatient() {
    return patient;
  }

  /** Returns the state with which a new PD group begins. */
  ClusterImage firstImage() {
    return firstImage;
  }

  /** The next PD group admits no server before {@link #finishRebuild}. */
  void beginRebuild(ClusterImage rebuilt) {
    firstImage = rebuilt;
    collecting = true;
  }

  void finishRebuild() {
    collecting = false;
  }

  /** These directories count as the newest ones from now on. */
  void onLoss(Collection<SimDisk> disks) {
    for (SimDisk disk : disks) {
      disk.changes = newest.merge(disk.identity.incarnation(), 1L, Long::sum);
    }
    recorded.clear();
    leader.replicas().clear();
    placement.onLoss();
  }

  /** No volume that takes part may be newer than the logs that the plan requires. */
  void onRestored(SimDisk disk, RestorePlan plan) {
    VolumeReport logs = disk.readLogs();
    check(
        RegionRestoreRule.LOG_ORDER.compare(logs.getPlacementLog(), plan.getPlacementRequiredLog())
                <= 0
            && logs.getReplicasList().stream()
                .allMatch(replica -> replica.getRevision() < plan.getLastRevision()
                    && plan.getRegionsList().stream()
                        .allMatch(region -> RegionRestoreRule.LOG_ORDER.compare(
                                replica.getLog(), region.getRequiredLog())
                            <= 0)),
        Finding.NEWEST_VOLUME_UNUSED);
    disk.changes = newest.merge(disk.identity.incarnation(), 1L, Long::sum);
    // The region continues with the newest log, which this model does not replicate by itself.
    disk.data = null;
  }

  /** A store whose writes the leader lacks would serve other keys than the rest. */
  private void replicate() {
    for (SimServer server : leader.connected()) {
      SimPlacement.State data = server.disk.data;
      check(data == null || placement.state().continues(data), Finding.REPLICAS_DIFFER);
      server.disk.data = placement.state();
    }
  }

  boolean isCreated() {
    return created;
  }

  long nextNumber() {
    return ++numbers;
  }

  void check(boolean holds, Finding otherwise) {
    if (!holds) {
      findings.add(otherwise);
    }
  }

  void start(CommandLine line, SimDisk disk) {
    SimServer server = new SimServer(line, disk, this);
    history.add("start " + line + " as " + server);
    running.add(server);
  }

  void kill(SimServer server) {
    running.remove(server);
  }

  void close(String from, String to) {
    closed.add(new Link(from, to));
  }

  void openAll() {
    closed.clear();
  }

  boolean isOpen() {
    return closed.isEmpty();
  }

  boolean reaches(SimServer from, SimServer to) {
    return from == to || !closed.contains(new Link(from.address(), to.address()));
  }

  boolean reachesByRelay(SimServer from, SimServer to) {
    return reaches(from, to)
        || running.stream()
            .anyMatch(relay ->
                relay.is(StartState.ADMITTED) && reaches(from, relay) && reaches(relay, to));
  }

  /** Lets about a second pass. */
  void tick() {
    Collections.shuffle(running, random);
    List.copyOf(running).stream()
        .filter(server -> !server.is(StartState.ADMITTED))
        .forEach(starts::advance);
    if (placement.leader().isEmpty()) {
      placement.elect(running);
    }
    placement.catchUp();
    if (collecting) {
      return;
    }
    placement.leader().filter(this::mustHandOver).ifPresent(any -> handOver());
    for (SimServer server : List.copyOf(running)) {
      if (placement.leader().filter(leading -> reachesByRelay(server, leading)).isEmpty()) {
        continue;
      }
      if (server.is(StartState.REGISTERING)) {
        leader.admit(server);
      } else if (server.is(StartState.ADMITTED)) {
        leader.refresh(server);
      }
    }
    if (placement.leader().isPresent()) {
      created = true;
      if (writing) {
        placement.put();
      }
      replicate();
      checkHealth();
      leader.schedule();
    }
  }

  private boolean mustHandOver(SimServer leading) {
    long calling = running.stream()
        .filter(other -> other != leading && other.seat() != 0 && reachesByRelay(other, leading))
        .count();
    List<SimServer> others =
        placement.followers(leading).stream().filter(other -> other != leading).toList();
    int voters = placement.state().voters().size();
    boolean handsOver =
        !oldRules && ReachabilityRule.mustHandOver(voters, others.size(), (int) calling);
    // The others could serve by themselves.
    check(
        handsOver || calling > 0 || others.size() <= voters / 2, Finding.UNREACHABLE_LEADER_STAYED);
    return handsOver;
  }

  void handOver() {
    SimServer leading = placement.leader().orElseThrow();
    placement.elect(
        placement.followers(leading).stream().filter(other -> other != leading).toList());
  }

  void refuse(SimServer server, Refusal cause) {
    history.add(server + " is refused: " + cause);
    refusals.add(cause);
    kill(server);
    boolean member = placement.leader().isPresent()
        && ServerMembers.of(leader.listing()).stream()
            .anyMatch(listed -> server.disk.store != 0 && listed.getStoreId() == server.disk.store);
    check(
        !member
            || !isNewest(server.disk)
            || cause == Refusal.ADDRESS_TAKEN
            || cause == Refusal.RUNNING_TWICE,
        Finding.MEMBER_REFUSED);
  }

  void changed(SimDisk disk) {
    // An outdated copy that is about to be refused does not become the newest one by its start.
    if (isNewest(disk)) {
      disk.changes = newest.merge(disk.identity.incarnation(), 1L, Long::sum);
    }
  }

  boolean isNewest(SimDisk disk) {
    return disk.changes == newest.getOrDefault(disk.identity.incarnation(), 0L);
  }

  void onRecorded(SimDisk disk) {
    recorded.put(disk.identity.incarnation(), disk.membership.getGeneration());
    known.put(disk.identity.incarnation(), Map.copyOf(recorded));
  }

  /** Returns whether a directory has heard of a later generation than that of the copy. */
  boolean knowsSuccessor(SimDisk witness, SimDisk copy) {
    return known
            .getOrDefault(witness.identity.incarnation(), Map.of())
            .getOrDefault(copy.identity.incarnation(), 0L)
        > copy.membership.getGeneration();
  }

  void onRemoved(long member) {
    Optional.ofNullable(lines.get(member)).ifPresent(removedLines::add);
  }

  void onAdmitted(SimServer server, ListStoresResponse before) {
    history.add(server + " is admitted");
    ListStoresResponse now = leader.listing();
    long id = ServerMembers.idOf(now, server.disk.store);
    Optional<ServerMember> earlier = before.getServersList().stream()
        .filter(member -> member.getMemberId() == id)
        .findFirst();
    boolean newStore = before.getStoresList().stream()
        .noneMatch(store -> store.getStore().getStoreId() == server.disk.store);
    boolean added = earlier.filter(member -> member.getStoreId() == 0).isPresent();
    ClusterSettings settings = server.line.settings();
    check(
        !newStore || !settings.token().equals(OTHER_TOKEN) || (added && settings.existing()),
        Finding.OTHER_TOKEN_JOINED);
    check(
        !created || earlier.isPresent() || !removedLines.contains(server.line),
        Finding.REMOVED_SERVER_RETURNED);
    check(
        !added || server.disk.identity.placement() == Placement.NONE,
        Finding.VOTE_WITHOUT_INVITATION);
    check(
        server.disk.membership.getGeneration()
                >= recorded.getOrDefault(server.disk.identity.incarnation(), 0L)
            && leader.connected().stream()
                .noneMatch(other -> other != server && other.disk.store == server.disk.store),
        Finding.COPY_TOOK_OVER);
    if (now.getServersList().stream()
        .anyMatch(member -> member.getStoreId() == server.disk.store
            && member.getRole() == ServerMember.Role.VOTER)) {
      lines.put(id, server.line);
    }
  }

  /** Compares what the leader reports with what the machines really hold. */
  private void checkHealth() {
    ClusterHealth health = leader.health();
    Map<Long, StoreHealthReport> reports = health.reports(Optional.empty(), 1);
    SimServer leading = placement.leader().orElseThrow();
    Set<Long> voters = placement.state().voters();
    for (SimServer server : leader.connected()) {
      StoreHealthReport report = reports.get(server.disk.store);
      if (report == null || leader.replicas().isEmpty()) {
        continue;
      }
      if (report.getNeeded().isEmpty() || report.getFailuresSurvived() > 0) {
        long others = placement.followers(leading).stream()
            .filter(other -> other != server)
            .map(SimServer::seat)
            .distinct()
            .count();
        check(
            others > voters.size() / 2
                && (!leader.replicas().contains(server.disk.store)
                    || leader.regionSurvives(server.disk.store)),
            Finding.STOP_NOT_SURVIVED);
      }
      // Version 0.5 told systemd as soon as the store had joined.
      if (!server.ready && (oldRules || report.getIncomplete().isEmpty())) {
        server.ready = true;
        check(hasReplaced(health.cluster(), server, voters), Finding.READY_TOO_EARLY);
      }
    }
  }

  /** Returns whether no group counts on a lost directory of the member in place of the server's. */
  private boolean hasReplaced(ListStoresResponse listing, SimServer server, Set<Long> voters) {
    long id = ServerMembers.idOf(listing, server.disk.store);
    return listing.getServersList().stream()
        .filter(old -> old.getMemberId() == id && old.getRole() == ServerMember.Role.REPLACED)
        .filter(old -> isInService(listing, server))
        .noneMatch(old -> voters.contains(old.getPlacementId())
            || (leader.replicas().contains(old.getStoreId())
                && !leader.replicas().contains(server.disk.store)
                && leader.replicas().size() <= 3));
  }

  private static boolean isInService(ListStoresResponse listing, SimServer server) {
    return listing.getStoresList().stream()
        .anyMatch(store -> store.getStore().getStoreId() == server.disk.store
            && store.getStore().getState() == StoreState.UP);
  }
}
