package io.quorate.placement.node.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.AllocateIds;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.SchedulerOverrides;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.registry.PlacementCommandSource;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.placement.schedule.BalanceHysteresis;
import io.quorate.placement.schedule.ClusterView;
import io.quorate.placement.schedule.DiskHistory;
import io.quorate.placement.schedule.DroppedRegionChecker;
import io.quorate.placement.schedule.MergeChecker;
import io.quorate.placement.schedule.MoveBacklog;
import io.quorate.placement.schedule.NewStores;
import io.quorate.placement.schedule.Operator;
import io.quorate.placement.schedule.OperatorController;
import io.quorate.placement.schedule.Planner;
import io.quorate.placement.schedule.ReplicaIds;
import io.quorate.placement.schedule.Retirement;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Scheduler;
import io.quorate.placement.schedule.Setting;
import io.quorate.placement.schedule.SplitThresholds;
import io.quorate.placement.schedule.Step;
import io.quorate.placement.schedule.StoreView;
import io.quorate.proto.PlacementCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operators on PD's leader: plans them in rounds, admits them, and returns their commands
 * when heartbeats arrive. The state belongs to one term and is not persisted, except the settings
 * of administrators.
 *
 * <p>Thread-safe: the object's monitor guards the state. The registry calls this object under its
 * own lock. So this object must never call the registry while it holds its monitor.
 */
public final class ScheduleHost implements PlacementCommandSource {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduleHost.class);

  /** Number of replica ids that are allocated at once. */
  private static final int IDS_PER_BLOCK = 1_000;

  private static final double MIN_REPORTED_SHARE = 0.9;
  private static final int SCATTERED_RANGES_MAX = 64;

  private final PlacementGroup group;
  private final LongSupplier nanoTime;
  private final PlacementMetrics metrics;
  private final AtomicBoolean requestingIds = new AtomicBoolean();
  private final AtomicBoolean retiring = new AtomicBoolean();
  private volatile Predicate<StoreId> mayRetire = store -> true;

  @GuardedBy("this")
  private long term;

  @GuardedBy("this")
  private @Nullable OperatorController operatorController;

  @GuardedBy("this")
  private DiskHistory disks = new DiskHistory();

  private volatile BalanceHysteresis hysteresis = new BalanceHysteresis();
  private volatile NewStores newStores = new NewStores();

  private final ReplicaIds ids = new ReplicaIds();

  @GuardedBy("this")
  private long round;

  @GuardedBy("this")
  private long roundNanos;

  private boolean planning;
  /** Values of the operator counters that were already added to the metrics. */
  private final Map<OperatorController.State, Long> counted = new HashMap<>();

  private final Map<String, Long> paused = new HashMap<>();
  private final Map<KeyRange, Long> scattered = new LinkedHashMap<>();

  public ScheduleHost(PlacementGroup group, LongSupplier nanoTime, PlacementMetrics metrics) {
    this.group = group;
    this.nanoTime = nanoTime;
    this.metrics = metrics;
  }

  private RegistryHost registry() {
    return group.registry();
  }

  public synchronized void onLeading(long newTerm) {
    if (operatorController != null && term >= newTerm) {
      return;
    }
    term = newTerm;
    operatorController = new OperatorController(scheduleConfig());
    disks = new DiskHistory();
    hysteresis = new BalanceHysteresis();
    newStores = new NewStores();
    ids.forget();
    round = 0;
    planning = false;
    counted.clear();
    paused.clear();
    scattered.clear();
    // Settings from the previous leader's term, with the remaining times when they were recorded.
    SchedulerOverrides reported = group.image().planning();
    long now = nanoTime.getAsLong();
    reported.paused().forEach((name, left) -> paused.put(name, left == 0 ? 0 : until(now, left)));
    reported.scattered().forEach((range, left) -> scattered.put(range, until(now, left)));
  }

  private static long until(long nowNanos, long millis) {
    long until = nowNanos + millis * 1_000_000;
    return until == 0 ? 1 : until;
  }

  /** Returns the current settings of administrators for the log. */
  synchronized SchedulerOverrides overrides() {
    long now = nanoTime.getAsLong();
    TreeMap<String, Long> pauses = new TreeMap<>();
    paused.forEach((name, until) -> pauses.put(name, until == 0 ? 0 : left(now, until)));
    Map<KeyRange, Long> ranges = new LinkedHashMap<>();
    scattered.forEach((range, until) -> ranges.put(range, left(now, until)));
    return new SchedulerOverrides(pauses, ranges);
  }

  private static long left(long nowNanos, long until) {
    return Math.max(1, (until - nowNanos) / 1_000_000);
  }

  public synchronized void onLeadershipLost(long oldTerm) {
    if (term <= oldTerm) {
      operatorController = null;
    }
  }

  ScheduleConfig scheduleConfig() {
    return group.settings().current().schedule();
  }

  @Override
  public synchronized List<PlacementCommand> onReport(StoreId from, RegionInfo region) {
    if (operatorController == null) {
      return List.of();
    }
    return operatorController
        .onReport(region, nanoTime.getAsLong())
        .filter(dispatch -> dispatch.store().equals(from))
        .map(dispatch -> List.of(dispatch.order()))
        .orElse(List.of());
  }

  @Override
  public synchronized boolean isExpected(RegionId region, StoreId store) {
    return operatorController != null
        && operatorController.running(region).stream()
            .flatMap(progress -> progress.operator().steps().stream())
            .anyMatch(step -> step instanceof Step.AddLearner add && add.store().equals(store));
  }

  /**
   * Runs one round: repeats commands, ends late operators, and plans and admits new ones. Returns
   * whether operators are running or were planned.
   */
  boolean round() {
    synchronized (this) {
      round++;
      if (operatorController != null) {
        operatorController.configure(scheduleConfig());
      }
    }
    Optional<ClusterView> seen = view();
    if (seen.isEmpty()) {
      return false;
    }
    long startedAt = nanoTime.getAsLong();
    ClusterView view = seen.get();
    tick(view);
    retire(view);
    boolean ready = isReady(view);
    List<Operator> planned = ready ? plan(view) : List.of();
    for (Operator operator : planned) {
      submit(operator)
          .ifPresent(
              reason -> LOG.debug("operator rejected: operator={} cause={}", operator, reason));
    }
    long took = nanoTime.getAsLong() - startedAt;
    metrics.planned(planned.size(), took);
    synchronized (this) {
      planning = ready;
      roundNanos = took;
      count();
      return !planned.isEmpty()
          || (operatorController != null && !operatorController.running().isEmpty());
    }
  }

  private List<Operator> plan(ClusterView view) {
    Set<String> skipped = pausedNow();
    List<Operator> planned = hysteresis.onRound(
        view, scheduleConfig(), skipped, Planner.plan(view, scheduleConfig(), rules(), skipped));
    if (skipped.contains(MergeChecker.NAME)) {
      return planned;
    }
    return Stream.concat(
            DroppedRegionChecker.plan(view, scheduleConfig(), group.emptiedRegions()).stream(),
            DroppedRegionChecker.withoutBalancing(
                planned, view, group.image().namespaces().table())
                .stream())
        .toList();
  }

  BalanceHysteresis hysteresis() {
    return hysteresis;
  }

  private synchronized void count() {
    if (operatorController == null) {
      return;
    }
    metrics.operatorsRunning(operatorController.running().size());
    operatorController.endedCounts().forEach((how, total) -> {
      Long before = counted.put(how, total);
      if (before == null || total > before) {
        metrics.operatorsEnded(
            how.name().toLowerCase(Locale.ROOT), total - (before == null ? 0 : before));
      }
    });
  }

  /**
   * Returns the current input for the schedulers; empty if this member is not the leader. Changes
   * no decision.
   */
  Optional<ClusterView> view() {
    Optional<ClusterInfo> clusterInfo = registry().reported();
    if (clusterInfo.isEmpty() || !group.image().isBootstrapped()) {
      return Optional.empty();
    }
    ClusterInfo cluster = clusterInfo.get();
    SplitThresholds splits = SplitThresholds.of(cluster.stores().stream()
        .filter(store -> store.liveness() == StoreDescriptor.State.UP)
        .flatMap(store -> store.stats().stream())
        .toList());
    long now = cluster.nowNanos();
    List<StoreView> stores;
    ClusterView.Busy busy;
    long number;
    DiskHistory history;
    synchronized (this) {
      history = disks;
      OperatorController open = operatorController;
      if (open == null) {
        return Optional.empty();
      }
      stores = StoreViews.of(cluster, group.image().servers(), open);
      open.copies().onReports(StoreViews.downloads(cluster));
      busy = open.busy(now);
      number = round;
    }
    return Optional.of(history
        .forecast(newStores.lift(
            ClusterView.of(stores, cluster.regions(), busy, now, number), scheduleConfig()))
        .withCorruptReplicas(cluster.corruptReplicas())
        .withSplitThresholds(splits)
        .withZones(scheduleConfig()
            .preferredZones()
            .resolved(group.image().namespaces().table())));
  }

  /**
   * The work that lies ahead.
   *
   * @param moreToDo whether the schedulers would plan an operator if no limit held it back
   */
  record Outlook(boolean moreToDo, MoveBacklog moves) {}

  /** Empty if this member is not the leader. */
  Optional<Outlook> outlook() {
    return view().flatMap(view -> {
      List<Operator> next = hysteresis.withoutHeld(
          view,
          scheduleConfig(),
          Planner.plan(view.withoutLimits(), scheduleConfig(), rules(), pausedNow()));
      return backlog(MoveBacklog.waitingBytes(view, scheduleConfig(), next))
          .map(moves -> new Outlook(!next.isEmpty(), moves));
    });
  }

  private synchronized Optional<MoveBacklog> backlog(long waitingBytes) {
    return Optional.ofNullable(operatorController)
        .map(open -> open.copies().total(waitingBytes, nowNanos()));
  }

  /** Returns what the region's running operator has left to copy. */
  synchronized Optional<MoveBacklog> backlog(RegionId region) {
    return Optional.ofNullable(operatorController)
        .map(open -> open.copies().backlog(region, nowNanos()));
  }

  /**
   * Returns whether enough heartbeats have arrived. Otherwise a new leader would treat unreported
   * replicas as lost and their stores as empty.
   */
  private boolean isReady(ClusterView view) {
    if (planning || view.reportedShare() >= MIN_REPORTED_SHARE) {
      return true;
    }
    return registry()
        .reported()
        .filter(clusterInfo -> clusterInfo.nowNanos() - clusterInfo.sinceNanos()
            >= scheduleConfig().nanos(Setting.SCHEDULE_COLLECT_TIME))
        .isPresent();
  }

  private void tick(ClusterView view) {
    Map<RegionId, RegionInfo> known = new HashMap<>();
    List<OperatorController.Progress> running;
    synchronized (this) {
      running = operatorController == null ? List.of() : List.copyOf(operatorController.running());
    }
    // Look up regions that are being merged first. If one disappears in between, the lookup of its
    // left neighbour shows the merge.
    running.forEach(progress -> progress.operator().rights().forEach(id -> lookUp(id, known)));
    running.forEach(progress -> lookUp(progress.operator().id(), known));
    List<OperatorController.Dispatch> due;
    synchronized (this) {
      // Only operators whose regions were looked up: one that was admitted since would seem to have
      // no region.
      due = operatorController == null
          ? List.of()
          : operatorController.tick(
              running,
              id -> Optional.ofNullable(known.get(id)),
              store -> view.store(store)
                  .filter(target -> target.isGivenUp() || target.isDraining())
                  .isPresent(),
              store -> view.store(store).filter(StoreView::isUp).isEmpty(),
              nanoTime.getAsLong());
      long now = nanoTime.getAsLong();
      paused.values().removeIf(until -> until != 0 && now - until >= 0);
      scattered.values().removeIf(until -> now - until >= 0);
    }
    due.forEach(dispatch -> registry().order(dispatch.store(), List.of(dispatch.order())));
  }

  private void lookUp(RegionId id, Map<RegionId, RegionInfo> into) {
    registry().region(id).ifPresent(region -> into.put(id, region));
  }

  /**
   * Admits an operator and sends its first command.
   *
   * @return why it was rejected; empty if it is running
   */
  Optional<String> submit(Operator operator) {
    Optional<RegionInfo> now = registry().region(operator.id());
    if (now.isEmpty()) {
      return Optional.of("region " + operator.id() + " is unknown");
    }
    Optional<OperatorController.Dispatch> first;
    synchronized (this) {
      if (operatorController == null) {
        return Optional.of("this PD is not the leader");
      }
      if (ids.isLow(operator.id(), operator.idsWanted())) {
        requestIds();
      }
      if (!ids.suffices(operator.id(), operator.idsWanted())) {
        return Optional.of("no replica ids are allocated yet; retry");
      }
      long at = nanoTime.getAsLong();
      Optional<String> refusal = operatorController.admit(operator, now.get(), ids::take, at);
      if (refusal.isPresent()) {
        return refusal;
      }
      LOG.info("operator started: {}", operator);
      first = operatorController.onReport(now.get(), at);
    }
    first.ifPresent(dispatch -> registry().order(dispatch.store(), List.of(dispatch.order())));
    return Optional.empty();
  }

  /**
   * Allocates the replica ids that the operator lacks. Then runs {@code next}, even after a
   * failure, and possibly on a Raft thread.
   */
  void ensureIds(Operator operator, Runnable next) {
    boolean enough;
    long requestedAt;
    synchronized (this) {
      enough = ids.suffices(operator.id(), operator.idsWanted());
      requestedAt = term;
    }
    if (enough) {
      next.run();
    } else {
      allocateIds(requestedAt, next);
    }
  }

  @GuardedBy("this")
  private void requestIds() {
    if (requestingIds.compareAndSet(false, true)) {
      allocateIds(term, () -> requestingIds.set(false));
    }
  }

  private void allocateIds(long requestedAt, Runnable next) {
    group.propose(
        new AllocateIds(IDS_PER_BLOCK),
        error -> {
          LOG.info("allocating replica ids failed: cause={}", error.getMessage());
          next.run();
        },
        proposalResult -> {
          synchronized (this) {
            // Ids that were allocated for another term are dropped. They are never reused.
            if (term == requestedAt && proposalResult instanceof ProposalResult.Given given) {
              ids.give(given.value(), IDS_PER_BLOCK);
            }
          }
          next.run();
        });
  }

  /** Sets a further condition for the retirement of a drained store. */
  public void retireOnly(Predicate<StoreId> condition) {
    mayRetire = condition;
  }

  /** Retires drained stores that have no replicas left. */
  private void retire(ClusterView view) {
    for (StoreView store : view.stores()) {
      if (Retirement.isDue(store, view, registry().isSilent(store.id()))
          && !hasReplica(store.id())
          && mayRetire.test(store.id())
          && retiring.compareAndSet(false, true)) {
        group.propose(
            new ChangeStoreState(
                store.id(), StoreDescriptor.State.DRAINING, StoreDescriptor.State.RETIRED),
            error -> {
              retiring.set(false);
              LOG.info(
                  "retiring a store failed: store={} cause={}", store.id(), error.getMessage());
            },
            proposalResult -> {
              retiring.set(false);
              LOG.info("store retired: store={}", store.id());
            });
      }
    }
  }

  /** The view can be ahead of the replicated state, which would refuse the retirement. */
  private boolean hasReplica(StoreId store) {
    return group.image().regions().values().stream()
        .anyMatch(region -> region.peerOn(store).isPresent());
  }

  synchronized List<Scheduler> rules() {
    return Planner.rules(List.copyOf(scattered.keySet()));
  }

  private synchronized Set<String> pausedNow() {
    return new HashSet<>(paused.keySet());
  }

  /** Returns the paused schedulers with the end of the pause (nanoseconds; 0: until resumed). */
  synchronized Map<String, Long> paused() {
    return Map.copyOf(paused);
  }

  /**
   * Pauses a scheduler.
   *
   * @param millis duration; 0: until resumed
   */
  synchronized void pause(String name, long millis) {
    paused.put(name, millis == 0 ? 0 : until(nanoTime.getAsLong(), millis));
  }

  synchronized void resume(String name) {
    paused.remove(name);
  }

  /**
   * Scatters the regions of a range for a limited time. Returns false if too many ranges are being
   * scattered.
   */
  synchronized boolean scatter(KeyRange range) {
    if (scattered.size() >= SCATTERED_RANGES_MAX) {
      return false;
    }
    scattered.put(
        range,
        until(nanoTime.getAsLong(), scheduleConfig().time(Setting.SCATTER_TTL).toMillis()));
    return true;
  }

  synchronized boolean cancel(RegionId region) {
    return operatorController != null
        && operatorController.cancel(region, "cancelled by an administrator", nanoTime.getAsLong());
  }

  /** Returns the running operators, followed by the newest finished ones. */
  synchronized List<OperatorController.Progress> operators(int endedMax) {
    List<OperatorController.Progress> all = new ArrayList<>();
    if (operatorController != null) {
      all.addAll(operatorController.running());
      all.addAll(operatorController.ended(endedMax));
    }
    return all;
  }

  synchronized Optional<OperatorController.Progress> running(RegionId region) {
    return operatorController == null ? Optional.empty() : operatorController.running(region);
  }

  /** Returns whether enough heartbeats have arrived to schedule. */
  synchronized boolean isPlanning() {
    return operatorController != null && planning;
  }

  synchronized long lastRoundNanos() {
    return roundNanos;
  }

  long nowNanos() {
    return nanoTime.getAsLong();
  }
}
