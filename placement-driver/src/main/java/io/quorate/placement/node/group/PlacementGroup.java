package io.quorate.placement.node.group;

import io.quorate.auth.PermissionChecker;
import io.quorate.auth.Principal;
import io.quorate.concurrent.Futures;
import io.quorate.model.PlacementTraffic;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Selection;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InNamespace;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.node.PlacementStateMachine;
import io.quorate.placement.oracle.OracleHost;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.registry.NamespaceUsage;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.placement.schedule.CapacityRule;
import io.quorate.proto.CapacityAdvice;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.RevisionRequest;
import io.quorate.raft.Leadership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of this member that its services and periodic tasks use.
 *
 * @param log Raft log of the PD group
 * @param machine applies the log to the cluster state
 * @param oracle assigns revisions
 * @param registry processes heartbeats
 * @param rebuild provides a provisional cluster state while lost PD data is rebuilt
 * @param settings of the cluster
 * @param members returns the members with their addresses, ordered by id
 * @param gateways those that have asked this member for the namespaces
 * @param proposals of the namespaces, which wait for the log
 */
public record PlacementGroup(
    ReplicatedLog<ProposalResult> log,
    PlacementStateMachine machine,
    OracleHost oracle,
    RegistryHost registry,
    RebuildHost rebuild,
    SettingsHost settings,
    Supplier<List<PlacementMember>> members,
    KnownGateways gateways,
    TenantShares proposals) {
  /** Index and term of the position before the first entry of the log. */
  public static final long SEED_INDEX = 1;

  public static final long SEED_TERM = 1;

  /** Revisions and heartbeats share the log with the changes of all tenants. */
  private static final int PROPOSALS_OF_TENANTS = 128;

  private static final Logger LOG = LoggerFactory.getLogger(PlacementGroup.class);

  /** Creates the parts that depend on the leader's address. */
  public static PlacementGroup of(
      ReplicatedLog<ProposalResult> log,
      PlacementStateMachine machine,
      Function<Supplier<String>, OracleHost> oracle,
      Function<Supplier<String>, RegistryHost> registry,
      RebuildHost rebuild,
      SettingsHost settings,
      Supplier<List<PlacementMember>> members) {
    Supplier<String> leaderAddress = () -> leaderAddress(log, members.get());
    return new PlacementGroup(
        log,
        machine,
        oracle.apply(leaderAddress),
        registry.apply(leaderAddress),
        rebuild,
        settings,
        members,
        new KnownGateways(),
        new TenantShares(PROPOSALS_OF_TENANTS));
  }

  public ClusterImage image() {
    return rebuild.image();
  }

  /** Returns whether the caller is root of {@code default} or a process of the cluster. */
  public boolean isOperator(Principal caller) {
    return caller.namespace() == NamespaceKeys.DEFAULT
        && new PermissionChecker(image().auth()).refusalToAdminister(caller).isEmpty();
  }

  /** Returns whether the caller is an operator, or root of the selected namespace. */
  public boolean administers(Selection selection) {
    Principal caller = selection.caller();
    return caller.isSystem()
        || new PermissionChecker(image().in(caller.namespace()).auth())
            .refusalToAdminister(caller)
            .isEmpty();
  }

  /**
   * Returns what the stores have reported of namespaces; empty if this member is not the leader.
   */
  public Optional<List<NamespaceStatus>> usage(Collection<NamespaceInfo> namespaces) {
    return registry.read(
        tracker -> namespaces.stream().map(new NamespaceUsage(tracker)::of).toList());
  }

  /**
   * Returns whether a further store would help; empty while the stores suffice, and on a follower.
   */
  public Optional<CapacityAdvice> capacity() {
    return registry
        .stores()
        .flatMap(stores -> new CapacityRule(
                stores,
                () -> registry.reported().map(ClusterInfo::regions).orElse(List.of()),
                settings.current().schedule())
            .advice());
  }

  /** Returns the regions of dropped namespaces that may be merged away. */
  public Set<RegionId> emptiedRegions() {
    ClusterImage image = image();
    NamespaceTable table = image.namespaces().table();
    if (table.lastId() == table.all().size() - 1) {
      return Set.of();
    }
    return registry
        .read(tracker -> new NamespaceUsage(tracker).emptiedRegions(table))
        .orElse(Set.of());
  }

  /**
   * Passes on the newest revision from a leader that was confirmed after this call.
   *
   * @param count number of revisions to assign first
   */
  public void newest(int count, Consumer<PlacementError> refuse, LongConsumer found) {
    oracle.handleRequests(
        response -> {
          if (response.hasError()) {
            refuse.accept(response.getError());
          } else {
            found.accept(response.getAnswers(0).getRevision());
          }
        },
        List.of(RevisionRequest.newBuilder().setAskId(1).setCount(count).build()));
  }

  /** Returns the addresses at which the members reach each other, by id. */
  public Map<Long, String> addresses() {
    return members.get().stream()
        .collect(Collectors.toMap(PlacementMember::getMemberId, PlacementTraffic::peerAddress));
  }

  public PlacementError notLeader() {
    return PlacementErrors.notLeader(leaderAddress(log, members.get()));
  }

  /**
   * Proposes a record in the current term if this member is the leader. Calls exactly one of the
   * two callbacks.
   *
   * @param refuse also called if the record was committed but rejected
   */
  public void propose(
      PlacementRecord record, Consumer<PlacementError> refuse, Consumer<ProposalResult> done) {
    if (log.leadership().leading() && rebuild.isCollecting()) {
      refuse.accept(
          PlacementErrors.of(
              PlacementError.Code.UNAVAILABLE,
              "the placement drivers are being rebuilt: complete the rebuild with 'quorate recover pd --finish'"));
    } else {
      proposeDuringRebuild(record, refuse, done);
    }
  }

  /** Like {@link #propose}, also for the records that end a rebuild. */
  public void proposeDuringRebuild(
      PlacementRecord record, Consumer<PlacementError> refuse, Consumer<ProposalResult> done) {
    Leadership leadership = log.leadership();
    if (!leadership.leading()) {
      refuse.accept(notLeader());
      return;
    }
    Futures.onComplete(
        log.propose(PlacementCodec.encode(record), leadership.term()),
        (proposalResult, failure) -> {
          try {
            if (failure != null) {
              refuse.accept(PlacementErrors.failed(failure, leaderAddress(log, members.get())));
            } else if (proposalResult instanceof ProposalResult.Refused refused) {
              refuse.accept(PlacementErrors.refused(refused));
            } else {
              done.accept(proposalResult);
            }
          } catch (RuntimeException e) {
            // Catch all exceptions on this Raft thread: the caller may be gone or its stream
            // broken, and nothing else would report it.
            LOG.warn("sending a response failed: request={}", record.getClass().getSimpleName(), e);
          }
        });
  }

  /** Like {@link #propose}, for a change that a client requests in its namespace. */
  public void proposeIn(
      int namespace,
      PlacementRecord change,
      Consumer<PlacementError> refuse,
      Consumer<ProposalResult> done) {
    if (namespace == NamespaceKeys.DEFAULT) {
      propose(change, refuse, done);
    } else if (proposals.tryAcquire(namespace, 1)) {
      propose(
          new InNamespace(namespace, change),
          error -> {
            proposals.release(namespace, 1);
            refuse.accept(error);
          },
          result -> {
            proposals.release(namespace, 1);
            done.accept(result);
          });
    } else {
      refuse.accept(PlacementErrors.of(
          PlacementError.Code.BUSY, "the namespace has too many changes in progress; retry"));
    }
  }

  /**
   * Returns the leader's address for clients. Empty if it is unknown, or if the last known leader
   * is this member.
   */
  private static String leaderAddress(
      ReplicatedLog<ProposalResult> log, List<PlacementMember> members) {
    return log.leadership()
        .leader()
        .map(ReplicaId::store)
        .filter(leader -> leader != log.self().store())
        .flatMap(leader ->
            members.stream().filter(member -> member.getMemberId() == leader).findFirst())
        .map(PlacementMember::getAddress)
        .orElse("");
  }
}
