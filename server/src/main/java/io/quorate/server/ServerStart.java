package io.quorate.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.ServerMembers;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.placement.node.member.AdmissionRule.Refusal;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.RestoreConsent;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.RestoreState;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMembership;
import io.quorate.proto.ServerRun;
import io.quorate.proto.ServerTable;
import io.quorate.proto.VolumeReport;
import io.quorate.server.RestartRule.Step;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.store.StoreIdentity;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Takes one run of a server through the {@link StartState}s, and describes it to the other servers.
 * It has no thread, clock or socket, so the simulation runs it, too. Thread-safe. The methods that
 * change the volume block.
 */
final class ServerStart {
  /** Each record in PD's table has them. */
  private static final int RUNS_KEPT = 8;

  /**
   * What the running PD member of the server knows.
   *
   * @param running peer addresses of the members whose heartbeats arrive, by id
   */
  record PlacementView(
      long incarnation, ServerTable applied, boolean leading, Map<Long, String> running) {}

  /** Sends a request for their descriptions to addresses, and returns the responses by address. */
  interface Network extends Function<Set<String>, Map<String, ServerDescription>> {}

  private final ClusterSettings settings;
  private final ServerMember attributes;
  private final Volume volume;
  private final Supplier<Optional<PlacementView>> placement;
  private final LongSupplier random;
  private final long process;

  /** PD's leader would refuse the servers that these outdate, but only after their votes. */
  private final ServerTable logged;

  private volatile Optional<StoreIdentity> store;
  private volatile Optional<RestoreConsent> consent;
  private volatile Map<Long, String> moved = Map.of();

  /** Only {@link #store} uses it, which one thread calls at a time. */
  private volatile boolean hasOwnRun;

  private volatile boolean hasVoted;

  @GuardedBy("this")
  private StartState state;

  @GuardedBy("this")
  private VolumeReport report = VolumeReport.getDefaultInstance();

  /**
   * Must precede the start of the PD member.
   *
   * @param attributes name, URLs, token and entry
   * @param store as its directory has it
   */
  ServerStart(
      ClusterSettings settings,
      ServerMember attributes,
      Volume volume,
      Optional<StoreIdentity> store,
      Supplier<Optional<PlacementView>> placement,
      LongSupplier random) {
    this.settings = settings;
    this.attributes = attributes;
    this.volume = volume;
    this.store = store;
    this.placement = placement;
    this.random = random;
    process = random.getAsLong();
    logged = volume.readLoggedRecords();
    consent = volume.readConsent();
    state =
        volume.identity().stage() == Stage.MEMBER ? StartState.CHECKING : StartState.DISCOVERING;
  }

  synchronized StartState state() {
    return state;
  }

  private synchronized void enter(StartState next) {
    if (next != state && !state.successors().contains(next)) {
      throw new IllegalStateException("a start cannot go from " + state + " to " + next);
    }
    state = next;
  }

  /** The directory has become a member, and has no past to compare. */
  void onDiscovered() {
    enter(StartState.REGISTERING);
  }

  /** The PD member and the store have stopped after {@link #recheck} had told them to. */
  synchronized void onStopped() {
    if (state == StartState.REGISTERING) {
      enter(StartState.CHECKING);
    }
  }

  void onStore(StoreIdentity identity) {
    store = Optional.of(identity);
  }

  Optional<StoreIdentity> storeIdentity() {
    return store;
  }

  /** PD's leader has registered the store. */
  void onAdmitted() {
    enter(StartState.ADMITTED);
  }

  /**
   * Makes one round of comparisons while nothing runs, and takes its step unless that is a refusal.
   *
   * @param patient whether a silent member of a stopped cluster still gets time to start
   */
  Step check(Network network, boolean patient) {
    Map<String, ServerDescription> found = query(network);
    RestartRule rule = rule();
    Step step = rule.decide(found);
    boolean isFinal =
        step instanceof Step.Start || step.equals(new Step.Refuse(Refusal.OLDER_COPY));
    if (isFinal && patient && rule.mayMissNewerVolume(found)) {
      return new Step.Listen();
    } else if (step instanceof Step.Report) {
      publish(volume.readLogs());
    } else if (step instanceof Step.Restore restore) {
      adopt(restore.plan());
    } else if (step instanceof Step.Start) {
      moved = movedMembers(found);
      enter(StartState.REGISTERING);
    }
    return step;
  }

  /** Returns the PD members that respond at a new address, and not at their stored one. */
  private Map<Long, String> movedMembers(Map<String, ServerDescription> found) {
    Map<Long, String> stored = volume.identity().members();
    AdmissionRule admission = new AdmissionRule(records().getServersList());
    Map<Long, String> members = new HashMap<>();
    found.forEach((address, other) -> {
      long id = other.getClaim().getPlacementId();
      ServerDescription atStored = found.get(stored.getOrDefault(id, ""));
      if (stored.containsKey(id)
          && id != volume.identity().placementId()
          && other.getClusterId() == clusterId()
          && ServerMembers.isAt(other.getClaim(), address)
          && admission.contradiction(other.getClaim()).isEmpty()
          && (atStored == null || atStored.getIncarnation() != other.getIncarnation())) {
        members.put(id, address);
      }
    });
    return members;
  }

  /** Returns the identity with the addresses that the last {@link #check} has found. */
  ServerIdentity locatedIdentity() {
    ServerIdentity identity = volume.identity();
    Map<Long, String> members = new HashMap<>(identity.members());
    members.putAll(moved);
    return identity.withMembers(identity.withMembers(members).group(settings.self()));
  }

  /**
   * Makes one round while the server waits for a leader, since other servers may start later.
   * Unless the result is {@link Step.Start}, the PD member and the store must stop.
   */
  Step recheck(Network network) {
    Map<String, ServerDescription> found = query(network);
    return rule().decideAgain(found);
  }

  private RestartRule rule() {
    return new RestartRule(describe(), volume.identity().members());
  }

  private Map<String, ServerDescription> query(Network network) {
    consent = volume.readConsent();
    Set<String> queried = contacts();
    Map<String, ServerDescription> found = new HashMap<>(network.apply(Set.copyOf(queried)));
    queried.add(settings.self());
    while (found.values().stream().noneMatch(RestoreRule::isLive)) {
      // A restore needs the servers without a PD, too, and those that this copy does not know yet.
      // The options also have the addresses of servers that have moved together.
      Set<String> further = new TreeSet<>(settings.contacts());
      Stream.concat(Stream.of(describe()), found.values().stream())
          .flatMap(RestoreRule::membersKnownTo)
          .flatMap(ServerStart::addresses)
          .forEach(further::add);
      further.removeAll(queried);
      if (further.isEmpty()) {
        break;
      }
      queried.addAll(further);
      found.putAll(network.apply(further));
    }
    return found;
  }

  /**
   * Returns the addresses of the PD group, and those at which the original of a copy may run: the
   * recorded one, and the advertised one.
   */
  private Set<String> contacts() {
    ServerIdentity identity = volume.identity();
    Set<String> contacts = new TreeSet<>(identity.members().values());
    volume.membership().getTable().getServersList().stream()
        .filter(server -> server.getIncarnation() == identity.incarnation())
        .flatMap(ServerStart::addresses)
        .forEach(contacts::add);
    contacts.add(settings.self());
    // A single server has no reason to call itself.
    return contacts.size() == 1 ? new TreeSet<>() : contacts;
  }

  static Stream<String> addresses(ServerMember server) {
    return server.getPeerUrlsList().stream()
        .map(url -> url.substring(url.indexOf("://") + "://".length()));
  }

  private synchronized void publish(VolumeReport logs) {
    report = logs;
    enter(StartState.REPORTING);
  }

  /** Stores the plan, and then the generation that admits this directory again. */
  private void adopt(RestorePlan agreed) {
    volume.write(agreed.toBuilder().setRebuild(volume.identity().rebuild()).build());
    long nonce = random.getAsLong();
    // A newer volume may know runs that this one has missed. A directory that has continued beyond
    // all restored volumes belongs to the discarded history, and conflicts with this run.
    volume.write(volume.membership().toBuilder()
        .setGeneration(agreed.getGeneration())
        .setGenerationNonce(nonce)
        .clearRuns()
        .addRuns(run(RestoreRule.lastKnownGeneration(agreed) + 1, nonce))
        .build());
  }

  private static ServerRun run(long firstGeneration, long nonce) {
    return ServerRun.newBuilder()
        .setFirstGeneration(firstGeneration)
        .setNonce(nonce)
        .build();
  }

  /**
   * Stores the records in a response of PD's leader, and the next generation if it is due. A
   * refused directory gets no further generation, so it never catches up with its original.
   *
   * @return whether there is a new generation to report
   */
  boolean store(ChangeServerResponse response, boolean due) {
    if (!response.hasTable() || response.getRefusal() != ChangeServerResponse.Refusal.NONE) {
      return false;
    }
    ServerMembership.Builder next =
        volume.membership().toBuilder().setClusterId(clusterId()).setTable(response.getTable());
    boolean advances =
        due && response.hasMember() && response.getMember().getGeneration() == next.getGeneration();
    if (advances) {
      if (next.getGeneration() == 0) {
        next.setJoinedEpoch(restoreEpochIn(response));
      }
      next.setGeneration(next.getGeneration() + 1).setGenerationNonce(random.getAsLong());
      if (!hasOwnRun) {
        next.addRuns(run(next.getGeneration(), next.getGenerationNonce()));
      }
      if (next.getRunsCount() > RUNS_KEPT) {
        next.removeRuns(0);
      }
    }
    volume.write(next.build());
    if (advances) {
      hasOwnRun = true;
    }
    return advances;
  }

  /** A leader that is no server has none. A restore raises the generations of its servers. */
  private static long restoreEpochIn(ChangeServerResponse response) {
    return response.hasRestoreEpoch()
        ? response.getRestoreEpoch()
        : response.getTable().getServersList().stream()
            .max(Comparator.comparingLong(ServerMember::getGeneration))
            .map(ServerMember::getRestoreEpoch)
            .orElse(0L);
  }

  /** Returns {@link ServerMember#getRestoreEpoch}; empty while the directory is joining. */
  OptionalLong restoreEpoch() {
    long restored = volume.plan().getEpoch();
    ServerMembership membership = volume.membership();
    if (restored != 0) {
      return OptionalLong.of(restored);
    }
    return membership.getGeneration() == 0
        ? OptionalLong.empty()
        : OptionalLong.of(membership.getJoinedEpoch());
  }

  /** Returns 0 before the store has joined. */
  long clusterId() {
    return store
        .map(StoreIdentity::clusterId)
        .filter(id -> id != 0)
        .orElse(volume.membership().getClusterId());
  }

  /** Returns the stored records of the servers. */
  ServerTable records() {
    return volume.membership().getTable();
  }

  /** Returns the last plan; it is empty if there was none. A later rebuild of PD ends its part. */
  RestorePlan plan() {
    RestorePlan last = volume.plan();
    return last.getRebuild().equals(volume.identity().rebuild())
        ? last
        : last.toBuilder().clearPlacementRequiredLog().clearEpoch().build();
  }

  /** Returns what this server is, as far as its directories and its options say. */
  ServerMember claim() {
    ServerIdentity identity = volume.identity();
    ServerMembership membership = volume.membership();
    ServerMember.Builder claim = attributes.toBuilder()
        .setIncarnation(identity.incarnation())
        .setGeneration(membership.getGeneration())
        .setGenerationNonce(membership.getGenerationNonce())
        .addAllRuns(membership.getRunsList())
        .setPlacementId(identity.placementId())
        .setPlacementIncarnation(placement.get().map(PlacementView::incarnation).orElse(0L));
    // Otherwise it would undo an operator's removal of its PD.
    if (identity.placement() == Placement.INITIAL || identity.placement() == Placement.JOINED) {
      hasVoted = true;
    }
    claim.setAddsPlacement(attributes.getAddsPlacement() && !hasVoted);
    restoreEpoch().ifPresent(claim::setRestoreEpoch);
    store.ifPresent(
        known -> claim.setStoreId(known.store().value()).setStoreIncarnation(known.incarnation()));
    return claim.build();
  }

  /** Returns what other servers learn of this one. */
  ServerDescription describe() {
    ServerIdentity identity = volume.identity();
    ServerDescription.Builder description = ServerDescription.newBuilder()
        .setStage(identity.stage())
        .setIncarnation(identity.incarnation())
        .setInitialCluster(
            settings.mayCreateCluster()
                ? settings.fingerprint()
                : "the settings to join an existing cluster")
        .addAllFounders(identity.founders())
        .setTable(records())
        .setClusterId(clusterId())
        .setProcess(process);
    placement.get().ifPresent(member -> {
      if (member.applied().getVersion() > description.getTable().getVersion()) {
        description.setTable(member.applied());
      }
      description.setLeading(member.leading()).putAllRunningPlacement(member.running());
    });
    // After the table, which must not be ahead of the claim.
    return description.setClaim(claim()).setRestore(restoreState()).build();
  }

  private synchronized RestoreState restoreState() {
    ServerMembership membership = volume.membership();
    RestorePlan last = volume.plan();
    RestoreState.Builder restore = RestoreState.newBuilder()
        .setRegistering(state == StartState.REGISTERING)
        .setServing(state == StartState.ADMITTED)
        .setLogged(logged);
    consent
        .filter(given -> given.getGenerationNonce() == membership.getGenerationNonce())
        .ifPresent(restore::setConsent);
    if (state == StartState.REPORTING) {
      restore.setVolume(report);
    }
    boolean awaited = membership.getTable().getServersList().stream()
        .anyMatch(server -> RestoreRule.isRequired(server)
            && last.containsRestored(server.getIncarnation())
            && server.getGeneration() < last.getGeneration());
    return restore
        .setPlan(
            awaited
                ? last
                : RestorePlan.newBuilder().addAllLost(last.getLostList()).build())
        .build();
  }
}
