package io.quorate.server;

import io.quorate.failure.Advice;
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
  private static final String EXCLUDED =
      "the cluster has started from older copies without this data directory. To keep its later writes, and lose all writes since that start, stop all servers, restore all volumes again, and run 'quorate recover volumes' on each. If the other volumes are lost, remove the file server/excluded. "
          + Advice.NEW_DIRECTORY;

  /** What the server does next. */
  sealed interface Step {
    record Start() implements Step {}

    record Wait(String reason) implements Step {}

    record Refuse(Refusal cause) implements Step {}

    /** Reads its logs for a restore of all volumes, and decides again. */
    record Report() implements Step {}

    /** Stores the plan of that restore, and decides again. */
    record Restore(RestorePlan plan) implements Step {}

    /** Stores whether the directory must stay out of the cluster, and decides again. */
    record SetExcluded(boolean excluded) implements Step {}
  }

  /** @param found the responses by address; they may include that of this process */
  Step decide(Map<String, ServerDescription> found) {
    if (own.getRestore().getExcluded()) {
      return isAheadOfCluster(found) || others(found).noneMatch(this::confirmsGeneration)
          ? new Step.Wait(EXCLUDED)
          : new Step.SetExcluded(/* excluded= */ false);
    }
    Step step = restore(found).orElseGet(() -> restart(found));
    return (step instanceof Step.Start || step instanceof Step.Wait) && isAheadOfCluster(found)
        ? new Step.SetExcluded(/* excluded= */ true)
        : step;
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
  Optional<Step> restore(Map<String, ServerDescription> found) {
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
  Optional<Refusal> refusal(Map<String, ServerDescription> found) {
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
   * A cluster that has forgotten a committed generation of this server runs on older copies. The
   * logs of this directory could then win an election, and replace committed entries.
   */
  private boolean isAheadOfCluster(Map<String, ServerDescription> found) {
    long committed = generationIn(own).orElse(0L);
    // Only the plan of a restore skips generations, and it has compared all logs.
    boolean planned = own.getClaim().getGeneration() > committed + 1;
    boolean forgotten = others(found)
        .filter(RestoreRule::isLive)
        .filter(other -> other.getLeading()
            || other.getTable().getVersion() >= own.getTable().getVersion())
        .anyMatch(
            other -> generationIn(other).orElse(isOlderCopy(other) ? 0 : committed) < committed);
    return forgotten && !planned;
  }

  /** A missing record alone proves nothing, since a rebuilt PD has none. */
  private boolean isOlderCopy(ServerDescription other) {
    return records(own).contradiction(other.getClaim()).equals(Optional.of(Refusal.OLDER_COPY));
  }

  /**
   * A leader that has only lagged must not exclude this directory for good. A server that is still
   * starting may be another late volume.
   */
  private boolean confirmsGeneration(ServerDescription other) {
    return RestoreRule.isLive(other)
        && generationIn(other).orElse(0L) >= generationIn(own).orElse(0L);
  }

  /** Returns the generation of this directory in the records that a server has. */
  private Optional<Long> generationIn(ServerDescription server) {
    return server.getTable().getServersList().stream()
        .filter(member -> member.getIncarnation() == own.getIncarnation())
        .map(ServerMember::getGeneration)
        .max(Long::compare);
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

  /** The records of an excluded directory would outdate the servers that run. */
  private Stream<ServerDescription> others(Map<String, ServerDescription> found) {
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
