package io.quorate.server;

import io.quorate.model.ServerMembers;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.placement.node.member.AdmissionRule.Refusal;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerMember;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a directory that has been a member may start its PD member. That votes before any
 * leader could refuse it. Pure.
 *
 * <p>Each server answers for itself before it queries the others. So of any two servers that start,
 * at least one sees the other.
 *
 * @param own the description of this server
 * @param group peer addresses of the PD group as the directory knows it
 */
record RestartRule(ServerDescription own, Map<Long, String> group) {
  private static final String OTHER_HISTORY =
      "some servers have started from older copies of their volumes, so two histories exist. To continue that of the others, replace this server's data directory. To continue this one and lose the other, stop all servers, restore their volumes again, and run 'quorate recover volumes' on each; if those are lost, rebuild the placement drivers. The other history is on ";

  /** What the server does next. */
  sealed interface Step {
    record Start() implements Step {}

    record Wait(String reason, boolean isForOtherHistory) implements Step {
      Wait(String reason) {
        this(reason, /* isForOtherHistory= */ false);
      }
    }

    record Refuse(Refusal cause) implements Step {}

    /** Reads its logs for a restore of all volumes, and decides again. */
    record Report() implements Step {}

    /** Stores the plan of that restore, and decides again. */
    record Restore(RestorePlan plan) implements Step {}

    /** Could start, or be refused as a copy, but gives a silent member another moment. */
    record Listen() implements Step {}
  }

  /** @param found the responses by address; they may include that of this process */
  Step decide(Map<String, ServerDescription> found) {
    Step step = restore(found).orElseGet(() -> restart(found));
    return step instanceof Step.Refuse ? step : otherHistory(found).orElse(step);
  }

  /** Returns {@link Step.Start} if a server whose PD member already runs may continue. */
  Step decideAgain(Map<String, ServerDescription> found) {
    return restore(found)
        .or(() -> refusal(found).map(Step.Refuse::new))
        .or(() -> RestoreRule.isLive(own) ? Optional.empty() : otherHistory(found))
        .orElseGet(Step.Start::new);
  }

  private Step restart(Map<String, ServerDescription> found) {
    Optional<Refusal> refusal = refusal(found)
        .or(() -> others(found).anyMatch(other -> other.getIncarnation() == own.getIncarnation())
            ? Optional.of(Refusal.RUNNING_TWICE)
            : Optional.empty());
    if (refusal.isPresent()) {
      return new Step.Refuse(refusal.get());
    }
    return runningElsewhere(found)
        .or(() -> outdatedVoter(found))
        .<Step>map(Step.Wait::new)
        .orElseGet(Step.Start::new);
  }

  /**
   * Returns the next step if the cluster starts from restored volumes. No PD member may run then.
   */
  private Optional<Step> restore(Map<String, ServerDescription> found) {
    // One process may respond at two addresses.
    Map<Long, ServerDescription> processes = new TreeMap<>();
    others(found).forEach(other -> processes.put(other.getProcess(), other));
    return refusal(found).orElse(Refusal.OLDER_COPY) == Refusal.OLDER_COPY
        ? new RestoreRule(own, List.copyOf(processes.values())).decide()
        : Optional.empty();
  }

  /**
   * Returns whether the cluster is stopped, and a member does not respond. Only its volume could
   * show that the others are older copies, so it gets a moment to start.
   */
  boolean mayMissNewerVolume(Map<String, ServerDescription> found) {
    return others(found).noneMatch(RestoreRule::isLive)
        && new RestoreRule(own, others(found).toList()).absent().findAny().isPresent();
  }

  /** Returns what ends the server even after it has started its PD member. */
  private Optional<Refusal> refusal(Map<String, ServerDescription> found) {
    long foreign = group.values().stream()
        .map(found::get)
        .filter(other -> other != null && isForeign(other))
        .count();
    if (foreign > group.size() / 2) {
      return Optional.of(Refusal.OTHER_CLUSTER);
    }
    return Stream.concat(Stream.of(own), others(found))
        .flatMap(server -> records(server).contradiction(own.getClaim()).stream())
        .findFirst();
  }

  /** The original of a copy may be unreachable for it, but reach the others. */
  private Optional<String> runningElsewhere(Map<String, ServerDescription> found) {
    return others(found)
        .map(other -> other.getRunningPlacementOrDefault(own.getClaim().getPlacementId(), ""))
        .filter(address -> !address.isEmpty() && !ServerMembers.isAt(own.getClaim(), address))
        .findFirst()
        .map(address -> "this member still runs at " + address);
  }

  /**
   * The logs of two histories must not meet in an election. The history that runs continues, or
   * else the one that has a majority of the PD group.
   */
  private Optional<Step> otherHistory(Map<String, ServerDescription> found) {
    List<ServerDescription> rivals = responding(found).filter(this::isRival).toList();
    List<ServerDescription> allies =
        responding(found).filter(other -> !isRival(other)).toList();
    if (rivals.isEmpty() || allies.stream().anyMatch(ServerDescription::getLeading)) {
      return Optional.empty();
    }
    long voters = Stream.concat(Stream.of(own), allies.stream())
        .map(server -> server.getClaim().getPlacementId())
        .filter(group::containsKey)
        .distinct()
        .count();
    boolean rivalVotes = rivals.stream()
        .anyMatch(other -> RestoreRule.isLive(other) || other.getRestore().getRegistering());
    return voters > group.size() / 2 && !rivalVotes
        ? Optional.empty()
        : Optional.of(new Step.Wait(
            OTHER_HISTORY
                + rivals.stream()
                    .map(other -> other.getClaim().getName())
                    .distinct()
                    .sorted()
                    .toList(),
            /* isForOtherHistory= */ true));
  }

  /** An older copy has a history of its own as soon as it has a leader. */
  private boolean isRival(ServerDescription other) {
    return isForked(other)
        || (RestoreRule.isLive(other)
            && records(own)
                .contradiction(other.getClaim())
                .equals(Optional.of(Refusal.OLDER_COPY)));
  }

  private boolean isForked(ServerDescription other) {
    return claimAndRecords(own)
        .anyMatch(ours ->
            claimAndRecords(other).anyMatch(theirs -> AdmissionRule.areForked(ours, theirs)));
  }

  private static Stream<ServerMember> claimAndRecords(ServerDescription server) {
    return Stream.concat(Stream.of(server.getClaim()), server.getTable().getServersList().stream());
  }

  /** The two could elect a leader without the entries that the outdated directory has forgotten. */
  private Optional<String> outdatedVoter(Map<String, ServerDescription> found) {
    if (own.getClaim().getPlacementId() == 0) {
      return Optional.empty();
    }
    AdmissionRule records = records(own);
    Predicate<ServerDescription> outdated =
        other -> records.contradiction(other.getClaim()).isPresent();
    if (others(found).filter(outdated.negate()).anyMatch(ServerDescription::getLeading)) {
      return Optional.empty();
    }
    return others(found)
        .filter(outdated)
        .map(ServerDescription::getClaim)
        .filter(claim -> records.hasPlacement(claim.getPlacementId()))
        .findFirst()
        .map(claim -> "the server at " + claim.getPeerUrlsList()
            + " runs with an outdated data directory: stop it");
  }

  /** The records of another history count only while it runs. They would outdate this one. */
  private Stream<ServerDescription> others(Map<String, ServerDescription> found) {
    return responding(found).filter(other -> RestoreRule.isLive(other) || !isForked(other));
  }

  private Stream<ServerDescription> responding(Map<String, ServerDescription> found) {
    return found.values().stream()
        .filter(other -> other.getProcess() != own.getProcess() && !isForeign(other))
        .filter(other -> !other.getRestore().getExcluded());
  }

  private boolean isForeign(ServerDescription other) {
    return own.getClusterId() != 0
        && other.getClusterId() != 0
        && other.getClusterId() != own.getClusterId();
  }

  private static AdmissionRule records(ServerDescription server) {
    return new AdmissionRule(server.getTable().getServersList());
  }
}
