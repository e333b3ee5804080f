package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Explains what is planned for a region or store, or why nothing is, with the messages of the
 * schedulers. Stateless.
 */
public final class SchedulingDiagnostics {
  /** Maximum number of regions in one response. */
  private static final int REGIONS_NAMED = 20;

  private SchedulingDiagnostics() {}

  /** Returns one line for each scheduler. */
  public static List<String> region(
      ClusterView view,
      ScheduleConfig scheduleConfig,
      List<Scheduler> rules,
      Set<String> paused,
      RegionInfo region) {
    List<String> lines = new ArrayList<>();
    Operator running = view.busy().running().get(region.descriptor().id());
    if (running != null) {
      lines.add("in progress: " + running);
      return lines;
    }
    ClusterView left = view;
    for (Scheduler rule : rules) {
      SchedulingDecision schedulingDecision = rule.judge(left, scheduleConfig, region);
      left = paused.contains(rule.name()) ? left : rule.claim(left);
      String what = schedulingDecision instanceof SchedulingDecision.Planned planned
          ? "plans " + planned.operator().steps() + ": " + why(view, schedulingDecision)
          : "nothing: " + schedulingDecision.why();
      lines.add(rule.name() + (paused.contains(rule.name()) ? " (paused) " : " ") + what);
    }
    return lines;
  }

  /**
   * Describes the state of the store and whether it receives and gives replicas. If it is being
   * emptied, lists the remaining replicas and the reasons.
   */
  public static List<String> store(ClusterView view, ScheduleConfig scheduleConfig, StoreId id) {
    List<String> lines = new ArrayList<>();
    StoreView store = view.store(id).orElse(null);
    if (store == null) {
      lines.add("no such store: " + id);
      return lines;
    }
    StoreView.Tally tally = store.tally();
    lines.add("state " + store.store().state() + ", liveness " + store.liveness()
        + (store.stopping() ? ", stopping or not reached" : ""));
    lines.add("counts " + tally.replicas() + " replicas with " + tally.bytes() / (1 << 20)
        + " MiB, leads " + tally.leaders() + ", including operators in progress");
    if (store.isMeantToServe() && store.liveness() != StoreDescriptor.State.UP) {
      lines.add(advice(scheduleConfig, store));
    }
    if (store.isUp() && store.saturation().isSaturated()) {
      lines.add(String.format(
          Locale.ROOT,
          "saturated: its work waits for the disk %.0f %% of the time, for a processor %.0f %%",
          100 * store.saturation().disk(),
          100 * store.saturation().processor()));
    }
    lines.add("new replicas: " + description(StoreFilterReason.ofTarget(store, scheduleConfig)));
    lines.add("leaderships: " + description(StoreFilterReason.ofBalancedLeader(store, view)));
    if (store.isMeantToServe() && !store.isGivenUp()) {
      lines.add(balance(view, scheduleConfig, store));
    } else {
      lines.addAll(remaining(view, scheduleConfig, store));
    }
    return lines;
  }

  private static String advice(ScheduleConfig scheduleConfig, StoreView store) {
    long seconds =
        Duration.ofNanos(scheduleConfig.nanos(Setting.MAX_STORE_DOWN_TIME)).toSeconds();
    return "what to do: start it again. If it is lost, run 'quorate store drain " + store.id()
        + "'. PD "
        + (store.isGivenUp()
            ? "is recreating its replicas on other stores"
            : "recreates its replicas on other stores by itself after " + seconds
                + " s without a heartbeat (max-store-down-time)")
        + ", if enough stores remain";
  }

  private static String why(ClusterView view, SchedulingDecision decision) {
    return decision instanceof SchedulingDecision.Planned planned
            && !new SchedulingPlan(view).hasSlots(planned.operator())
        ? decision.why() + "; it waits for running copies of other regions"
        : decision.why();
  }

  private static String description(@Nullable StoreFilterReason storeFilterReason) {
    return storeFilterReason == null ? "welcome" : "none, because " + storeFilterReason.words();
  }

  private static String balance(ClusterView view, ScheduleConfig scheduleConfig, StoreView store) {
    double mean = view.stores().stream()
        .filter(other -> other.isMeantToServe() && other.isUp())
        .mapToLong(other -> other.tally().bytes())
        .average()
        .orElse(0);
    return String.format(
        Locale.ROOT,
        "balance: it holds %.1f MiB, the average is %.1f, differences up to %.1f are tolerated%s",
        (double) store.tally().bytes() / (1 << 20),
        mean / (1 << 20),
        BalanceRegions.tolerance(view, scheduleConfig) / (1 << 20),
        BalanceRegions.weight(store, scheduleConfig) > 1
            ? "; its disk is above high-space-ratio, so its data weigh more"
            : "");
  }

  private static List<String> remaining(
      ClusterView view, ScheduleConfig scheduleConfig, StoreView store) {
    List<String> lines = new ArrayList<>();
    ReplicaChecker checker = new ReplicaChecker();
    int[] held = view.held(view.indexOf(store.id()));
    if (store.store().state() == StoreDescriptor.State.MAINTENANCE) {
      lines.add("its replicas are kept during maintenance and not recreated elsewhere; it leads "
          + view.led(view.indexOf(store.id())).length);
      return lines;
    }
    lines.add(held.length + " replicas remain; the store reports " + store.held());
    for (int i = 0; i < Math.min(REGIONS_NAMED, held.length); i++) {
      RegionInfo region = view.region(held[i]);
      Operator running = view.busy().running().get(region.descriptor().id());
      Peer peer = region.descriptor().peerOn(store.id()).orElse(null);
      String what = running != null
          ? "in progress: " + running
          : why(view, checker.judge(view, scheduleConfig, region));
      lines.add("region " + region.descriptor().id() + " (" + peer + "): " + what);
    }
    if (held.length > REGIONS_NAMED) {
      lines.add("and " + (held.length - REGIONS_NAMED) + " more");
    }
    return lines;
  }
}
