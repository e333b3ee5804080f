package io.quorate.placement.schedule;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Peer;
import io.quorate.model.StoreDescriptor;
import io.quorate.placement.registry.RegionInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Keeps a cluster at rest whose stores differ by about the tolerance. History, garbage and load
 * fluctuate, so any threshold is crossed by chance some day. Once the stores have not changed for a
 * while, a move for size starts only if it would also be planned with fuller targets and a larger
 * disk of its source, or the source is low on space. Belongs to one term of PD's leader.
 * Thread-safe.
 */
public final class BalanceHysteresis {
  /** Long enough to have seen the usual fluctuations without a move. */
  private static final Duration REST = Duration.ofMinutes(30);

  /**
   * Share by which the targets are taken to be fuller, but at least by the tolerance, and the
   * source's disk to be larger. Above high-space-ratio, a little garbage outweighs many replicas.
   */
  private static final double MARGIN = 0.05;

  /**
   * What ends the rest if it changes. Each move, split and merge changes a number of replicas. A
   * reboot changes nothing.
   */
  private record Layout(List<Member> stores, Set<String> paused) {}

  private record Member(StoreDescriptor store, boolean isGivenUp, long capacity, int replicas) {}

  @GuardedBy("this")
  private Layout layout = new Layout(List.of(), Set.of());

  @GuardedBy("this")
  private long changedNanos;

  @GuardedBy("this")
  private boolean isAtRest;

  /**
   * Records a round, and returns those of its operators that may start.
   *
   * @param paused names of the paused schedulers
   */
  public synchronized List<Operator> onRound(
      ClusterView view, ScheduleConfig config, Set<String> paused, List<Operator> planned) {
    Layout seen = new Layout(members(view), Set.copyOf(paused));
    if (!seen.equals(layout)) {
      layout = seen;
      changedNanos = view.nowNanos();
    }
    isAtRest = view.nowNanos() - changedNanos >= REST.toNanos();
    return withoutHeld(view, config, planned);
  }

  /** Returns the operators that may start in this view, without recording a round. */
  public synchronized List<Operator> withoutHeld(
      ClusterView view, ScheduleConfig config, List<Operator> planned) {
    return isAtRest && members(view).equals(layout.stores())
        ? planned.stream().filter(one -> !isMarginal(one, view, config)).toList()
        : planned;
  }

  /** Returns a line for diagnostics while marginal moves are held back. */
  public synchronized List<String> describe() {
    return isAtRest
        ? List.of(BalanceRegions.NAME + ": the replicas have not changed for " + REST.toMinutes()
            + " minutes, so a move needs a greater difference")
        : List.of();
  }

  private static boolean isMarginal(Operator operator, ClusterView view, ScheduleConfig config) {
    return operator.by().equals(BalanceRegions.NAME)
        && operator.steps().stream()
            .anyMatch(step -> step instanceof Step.Remove removal
                && isMarginal(operator.region(), removal.peer(), view.withoutLimits(), config));
  }

  private static boolean isMarginal(
      RegionInfo region, Peer peer, ClusterView view, ScheduleConfig config) {
    double tolerance = BalanceRegions.tolerance(view, config);
    StoreView[] stores = view.storesCopy();
    for (int i = 0; i < stores.length; i++) {
      StoreView store = stores[i];
      if (!store.id().equals(peer.store())) {
        long more = (long) Math.max(tolerance, MARGIN * (double) store.tally().bytes());
        stores[i] = store.with(store.quota(), store.tally().moreReplicas(0, more, 0));
      } else if (StoreFilterReason.isLowOnSpace(store, config)) {
        return false;
      } else {
        stores[i] = store.with(
            store.disk().largerBy((long) (MARGIN * (double) store.disk().capacity())));
      }
    }
    return !BalanceRegions.wouldMove(view.with(stores, view.busy()), config, region, peer);
  }

  private static List<Member> members(ClusterView view) {
    return view.stores().stream()
        .map(store -> new Member(
            store.store(),
            store.isGivenUp(),
            store.disk().capacity(),
            store.tally().replicas()))
        .toList();
  }
}
