package io.quorate.placement.cluster;

import io.quorate.model.GivenUp;
import io.quorate.model.Protocol;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the leader of a cluster below {@link Protocol#FEATURE_LEVEL_MIN} does. It raises the
 * level unless a process of release 0.8 or older runs. A silent process does not hold it back,
 * since nothing is served meanwhile, and a dead store could not even be removed. Pure.
 *
 * @param members all placement drivers of the cluster
 * @param memberLevels highest level that each has reported
 * @param storeLevels highest level that each running store has reported
 * @param waiting stores that wait for the level
 */
public record UpgradeRule(
    ClusterImage image,
    Set<Long> members,
    Map<Long, Long> memberLevels,
    Map<StoreId, Long> storeLevels,
    Set<StoreId> waiting) {
  /** A running store reports to a new leader well within this time. */
  static final long SILENCE_NANOS = 10_000_000_000L;

  /** Returns the message for a PD that has found an old process. */
  public static String refusal(String process) {
    return process
        + " runs release 0.8 or older, beside which this release cannot run, and nothing was changed: start the former release here again. Then upgrade to 0.9 first, or stop all processes before you start the new ones";
  }

  /** Returns why this PD must stop. */
  public Optional<String> refusal() {
    return Stream.concat(
            members.stream().filter(id -> isOld(memberLevels.get(id))).map(id -> "PD " + id),
            stores().filter(id -> isOld(storeLevels.get(id))).map(id -> "store " + id))
        .findFirst()
        .map(UpgradeRule::refusal);
  }

  /** Returns whether the level may rise after this PD has led for so long. */
  public boolean mayRaise(long ledNanos) {
    boolean allKnown = memberLevels.keySet().containsAll(members)
        && stores().allMatch(id -> storeLevels.containsKey(id) || waiting.contains(id));
    return refusal().isEmpty() && (allKnown || ledNanos >= SILENCE_NANOS);
  }

  private static boolean isOld(@Nullable Long level) {
    return level != null && level < Protocol.FEATURE_LEVEL_MIN;
  }

  private Stream<StoreId> stores() {
    return image.stores().values().stream()
        .filter(
            store -> store.state() != StoreDescriptor.State.RETIRED && !GivenUp.isGivenUp(store))
        .map(StoreDescriptor::id);
  }
}
