package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.PlacementCommand;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Tracks the running operators in one term of PD's leader. A step is complete only when a heartbeat
 * shows its result, not when a command was answered. If a region's members do not match the steps,
 * its operator ends. Callers pass the time in nanoseconds. Not thread-safe: the ScheduleHost uses
 * it under its lock.
 */
public final class OperatorController {
  private static final int ENDED_KEPT = 1_000;

  /** Size of the keys that the ended operators may keep. The newest one stays in any case. */
  private static final int ENDED_KEY_BYTES = 256 << 10;

  private static final long MILLION = 1_000_000L;

  /**
   * Time limit of a step in milliseconds for each MiB of the region (as in TiKV's PD,
   * operator/step.go).
   */
  private static final long FAST_MILLIS_PER_MIB = 600;

  private static final long SLOW_MILLIS_PER_MIB = 6_000;

  /** A step is overdue after this share of its time limit. */
  private static final double OVERDUE = 0.2;

  /** The state of an operator. */
  public enum State {
    RUNNING,
    SUCCESS,
    TIMEOUT,
    CANCELLED,
    REPLACED
  }

  /**
   * An operator and its progress.
   *
   * @param number sequence number in this term, from 1
   * @param step index of the current step
   * @param detail why it ended, or what it waits for
   * @param endedNanos 0 while it is running
   */
  public record Progress(
      long number,
      Operator operator,
      int step,
      State state,
      String detail,
      long startedNanos,
      long stepNanos,
      long endedNanos) {
    Progress at(int nextStep, long nowNanos) {
      return new Progress(
          number, operator, nextStep, state, detail, startedNanos, nowNanos, endedNanos);
    }

    Progress ended(State how, String reason, long nowNanos) {
      return new Progress(number, operator, step, how, reason, startedNanos, stepNanos, nowNanos);
    }
  }

  /** A command and the store that receives it. */
  public record Dispatch(StoreId store, PlacementCommand order) {}

  private record Sent(StoreId store, int step, long version, long atNanos) {}

  private ScheduleConfig scheduleConfig;
  private final StoreQuota quota;
  private final LeaderRamp ramp = new LeaderRamp();
  private final CopyTracker copies = new CopyTracker();

  /** Ids of the last learners whose move was given up. The replica checker continues all others. */
  private final Deque<Long> abandoned = new ArrayDeque<>();

  private final Map<RegionId, Progress> running = new LinkedHashMap<>();
  private final Map<RegionId, Sent> sent = new HashMap<>();
  private final Map<RegionId, Progress> coolingDown = new LinkedHashMap<>();
  private final Deque<Progress> ended = new ArrayDeque<>();
  private final Map<State, Long> endedCounts = new EnumMap<>(State.class);
  private long endedKeyBytes;
  private long lastNumber;

  public OperatorController(ScheduleConfig scheduleConfig) {
    this.scheduleConfig = scheduleConfig;
    quota = new StoreQuota(scheduleConfig);
    // Start at 0: a counter that appears with its first operator hides it from rates.
    for (State how : EnumSet.complementOf(EnumSet.of(State.RUNNING))) {
      endedCounts.put(how, 0L);
    }
  }

  /**
   * Starts an operator if the region has not changed since it was planned.
   *
   * @param now the region as it is known now
   * @param ids returns an id for each replica that the operator adds
   * @return why it was rejected; empty if it is running
   */
  public Optional<String> admit(
      Operator operator, RegionInfo now, LongSupplier ids, long nowNanos) {
    RegionDescriptor planned = operator.region().descriptor();
    if (!now.descriptor().epoch().equals(planned.epoch())) {
      return Optional.of("region " + planned.id() + " is at epoch "
          + now.descriptor().epoch() + ", the operator was planned at epoch " + planned.epoch());
    }
    Progress before = running.get(planned.id());
    if (before != null && operator.kind() != Operator.Kind.ADMIN) {
      return Optional.of("region " + planned.id() + " already has an operator in progress");
    }
    if (before != null) {
      end(before, State.REPLACED, "replaced by " + operator.by(), nowNanos);
      if (operator.idsWanted() > 0) {
        abandon(before.operator());
      }
    }
    Operator numbered = operator.withIds(ids);
    charge(numbered, nowNanos);
    copies.onStep(numbered, 0, nowNanos);
    coolingDown.remove(planned.id());
    running.put(
        planned.id(),
        new Progress(++lastNumber, numbered, 0, State.RUNNING, "", nowNanos, nowNanos, 0));
    return Optional.empty();
  }

  private void charge(Operator operator, long nowNanos) {
    double cost = SchedulingPlan.cost(operator.region());
    for (Step step : operator.steps()) {
      // An empty bucket is not charged: what passes the limit must not block the store for hours.
      if (step instanceof Step.AddLearner added
          && quota.left(added.store(), nowNanos).add() > 0) {
        quota.takeAdd(added.store(), cost, nowNanos);
      } else if (step instanceof Step.Remove removed
          && quota.left(removed.peer().store(), nowNanos).remove() > 0) {
        quota.takeRemove(removed.peer().store(), cost, nowNanos);
      }
    }
  }

  /**
   * Processes the report of a region's leader. Completes the steps that the report shows as done,
   * and returns the next command.
   */
  public Optional<Dispatch> onReport(RegionInfo region, long nowNanos) {
    Progress progress = running.get(region.descriptor().id());
    if (progress == null) {
      return Optional.empty();
    }
    List<Step> steps = progress.operator().steps();
    while (progress.step() < steps.size() && steps.get(progress.step()).isDone(region)) {
      progress = progress.at(progress.step() + 1, nowNanos);
      running.put(region.descriptor().id(), progress);
      copies.onStep(progress.operator(), progress.step(), nowNanos);
    }
    Optional<String> unexpected = unexpectedMembers(progress, region);
    if (unexpected.isPresent()) {
      end(progress, State.CANCELLED, unexpected.get(), nowNanos);
      return Optional.empty();
    }
    if (progress.step() == steps.size()) {
      end(progress, State.SUCCESS, "", nowNanos);
      return Optional.empty();
    }
    return dispatch(progress, region, nowNanos);
  }

  /**
   * Returns why the members are unexpected. Valid are the members before the current step, or after
   * it if it is done but not confirmed yet.
   */
  private static Optional<String> unexpectedMembers(Progress progress, RegionInfo region) {
    List<Peer> members = membersBefore(progress);
    List<Step> steps = progress.operator().steps();
    List<Peer> after =
        progress.step() < steps.size() ? steps.get(progress.step()).after(members) : members;
    List<Peer> now = region.descriptor().peers();
    if (same(now, members) || same(now, after)) {
      return Optional.empty();
    }
    return Optional.of("its members were changed by another process to " + now);
  }

  private static List<Peer> membersBefore(Progress progress) {
    List<Peer> members = progress.operator().region().descriptor().peers();
    for (Step step : progress.operator().steps().subList(0, progress.step())) {
      members = step.after(members);
    }
    return members;
  }

  private static List<Step> remaining(Progress progress) {
    List<Step> steps = progress.operator().steps();
    return steps.subList(progress.step(), steps.size());
  }

  private static boolean same(List<Peer> one, List<Peer> other) {
    return one.size() == other.size() && new HashSet<>(one).containsAll(other);
  }

  private Optional<Dispatch> dispatch(Progress progress, RegionInfo region, long nowNanos) {
    Step step = progress.operator().steps().get(progress.step());
    List<Peer> members = membersBefore(progress);
    List<Peer> after = step.after(members);
    boolean inProgress = !same(after, members) && same(region.descriptor().peers(), after);
    Peer leader = region.leader().orElse(null);
    if (inProgress || leader == null) {
      return Optional.empty();
    }
    Sent last = sent.get(progress.operator().id());
    long version = region.descriptor().epoch().version();
    boolean due = last == null
        || last.version() != version
        || last.step() != progress.step()
        || !last.store().equals(leader.store())
        || nowNanos - last.atNanos() >= scheduleConfig.nanos(Setting.OPERATOR_RESEND_INTERVAL);
    if (!due) {
      return Optional.empty();
    }
    Optional<PlacementCommand> order = JointChange.order(remaining(progress), region);
    if (order.isPresent()) {
      sent.put(
          progress.operator().id(), new Sent(leader.store(), progress.step(), version, nowNanos));
    }
    return order.map(created -> new Dispatch(leader.store(), created));
  }

  /**
   * Ends operators that timed out or became pointless, and repeats commands.
   *
   * @param checked the operators to check
   * @param regions returns the regions as they are known now
   * @param lost stores whose replicas are being replaced
   * @param silent stores that are currently unavailable, even for a short time
   */
  public List<Dispatch> tick(
      Collection<Progress> checked,
      Function<RegionId, Optional<RegionInfo>> regions,
      Predicate<StoreId> lost,
      Predicate<StoreId> silent,
      long nowNanos) {
    List<Dispatch> due = new ArrayList<>();
    for (Progress requested : checked) {
      Progress progress = running.get(requested.operator().id());
      if (progress == null || progress.number() != requested.number()) {
        continue;
      }
      Optional<RegionInfo> region = regions.apply(progress.operator().id());
      Step step = progress.operator().steps().get(progress.step());
      // A joint change waits for all of its learners.
      Optional<String> failure = failureReason(step, lost, silent)
          .or(() -> JointChange.steps(remaining(progress)).stream()
              .flatMap(joint -> failureReason(joint, lost, silent).stream())
              .findFirst());
      if (region.isEmpty()) {
        end(progress, State.CANCELLED, "the region no longer exists", nowNanos);
      } else if (failure.isPresent()) {
        end(progress, State.CANCELLED, failure.get(), nowNanos);
        // The region itself is healthy: a repair may start without a pause.
        coolingDown.remove(progress.operator().id());
      } else if (JointChange.losesMajority(remaining(progress), region.get(), silent)) {
        end(progress, State.CANCELLED, "its voters would have no running majority", nowNanos);
      } else if (mergeFailureReason(step, region.get(), regions).isPresent()) {
        end(
            progress,
            State.CANCELLED,
            mergeFailureReason(step, region.get(), regions).get(),
            nowNanos);
      } else if (isSlowTransfer(progress, region.get(), nowNanos)) {
        end(progress, State.TIMEOUT, "'" + step + "' timed out", nowNanos);
      } else if (nowNanos - progress.stepNanos() >= timeoutNanos(step, region.get())) {
        end(progress, State.TIMEOUT, "'" + step + "' timed out", nowNanos);
      } else {
        copies.check(
            region.get(),
            silent,
            nowNanos - progress.stepNanos() > OVERDUE * timeoutNanos(step, region.get()));
        onReport(region.get(), nowNanos).ifPresent(due::add);
      }
    }
    coolingDown.values().removeIf(progress -> !isCoolingDown(progress, nowNanos));
    return due;
  }

  /**
   * Records a transfer that is overdue. Returns whether it ends: only one that is the whole of a
   * scheduler's operator does.
   */
  private boolean isSlowTransfer(Progress progress, RegionInfo region, long nowNanos) {
    Operator operator = progress.operator();
    if (!(operator.steps().get(progress.step()) instanceof Step.TransferLeader transfer)
        || transfer.isDone(region)
        || nowNanos - progress.stepNanos() < LeaderRamp.TRANSFER_NANOS) {
      return false;
    }
    ramp.onFailedTransfer(transfer.to(), nowNanos);
    return operator.steps().size() == 1
        && operator.kind() != Operator.Kind.ADMIN
        && !operator.by().equals(EvictLeaders.NAME);
  }

  /**
   * Returns why the step can no longer succeed. A transfer is cancelled as soon as its target is
   * unavailable, since another store can take the leadership. A new replica is cancelled only when
   * its store is down or being drained.
   */
  private static Optional<String> failureReason(
      Step step, Predicate<StoreId> lost, Predicate<StoreId> silent) {
    if (step instanceof Step.TransferLeader transfer && silent.test(transfer.to())) {
      return Optional.of(
          "store " + transfer.to() + ", the target of the leader transfer, is not up");
    }
    StoreId needed = step instanceof Step.AddLearner add
        ? add.store()
        : step instanceof Step.Promote promote ? promote.store() : StoreId.NONE;
    return !needed.equals(StoreId.NONE) && lost.test(needed)
        ? Optional.of("store " + needed + " is down or being drained")
        : Optional.empty();
  }

  private static Optional<String> mergeFailureReason(
      Step step, RegionInfo region, Function<RegionId, Optional<RegionInfo>> regions) {
    return step instanceof Step.Merge merge
        ? merge.mergeFailureReason(region, regions)
        : Optional.empty();
  }

  private long timeoutNanos(Step step, RegionInfo region) {
    long mib = region.approximateBytes() >> 20;
    return step.isSlow()
        ? Math.max(
            scheduleConfig.nanos(Setting.OPERATOR_SLOW_STEP_TIMEOUT),
            mib * SLOW_MILLIS_PER_MIB * MILLION)
        : Math.max(
            scheduleConfig.nanos(Setting.OPERATOR_STEP_TIMEOUT),
            mib * FAST_MILLIS_PER_MIB * MILLION);
  }

  private boolean isCoolingDown(Progress progress, long nowNanos) {
    return nowNanos - progress.endedNanos() < scheduleConfig.nanos(Setting.OPERATOR_RETRY_PAUSE);
  }

  /**
   * Ends the region's operator. Returns false if there is none. The checkers clean up after its
   * completed steps.
   */
  public boolean cancel(RegionId region, String reason, long nowNanos) {
    Progress progress = running.get(region);
    if (progress != null) {
      end(progress, State.CANCELLED, reason, nowNanos);
    }
    return progress != null;
  }

  private void end(Progress progress, State how, String reason, long nowNanos) {
    RegionId id = progress.operator().id();
    Progress over = progress.ended(how, reason, nowNanos);
    running.remove(id);
    sent.remove(id);
    copies.onEnded(id, nowNanos);
    if (how == State.TIMEOUT || how == State.CANCELLED) {
      coolingDown.put(id, over);
      abandon(progress.operator());
    }
    endedCounts.merge(how, 1L, Long::sum);
    ended.addFirst(over);
    endedKeyBytes += keyBytes(over.operator());
    while (ended.size() > (endedKeyBytes > ENDED_KEY_BYTES ? 1 : ENDED_KEPT)) {
      endedKeyBytes -= keyBytes(ended.removeLast().operator());
    }
  }

  private void abandon(Operator operator) {
    operator.copiesFrom(0).forEach(step -> abandoned.addFirst(step.replica()));
    while (abandoned.size() > ENDED_KEPT) {
      abandoned.removeLast();
    }
  }

  private static long keyBytes(Operator operator) {
    long bytes = borderBytes(operator.region().descriptor());
    for (Step step : operator.steps()) {
      if (step instanceof Step.Merge merge) {
        bytes += borderBytes(merge.right());
      } else if (step instanceof Step.Split split) {
        bytes += split.keys().stream().mapToLong(Bytes::length).sum();
      }
    }
    return bytes;
  }

  private static int borderBytes(RegionDescriptor region) {
    return region.range().start().length() + region.range().end().length();
  }

  /** Returns the regions that the schedulers must not change. */
  public ClusterView.Busy busy(long nowNanos) {
    Map<RegionId, Operator> under = new HashMap<>();
    running.forEach((id, progress) -> under.put(id, progress.operator()));
    // The right region of a merge must not be changed either.
    running
        .values()
        .forEach(progress -> progress
            .operator()
            .rights()
            .forEach(right -> under.putIfAbsent(right, progress.operator())));
    Map<RegionId, String> rest = new HashMap<>();
    coolingDown.forEach((id, progress) -> {
      if (isCoolingDown(progress, nowNanos)) {
        rest.put(
            id,
            "its last operator ended recently (" + progress.state() + ": " + progress.detail()
                + "), operator-retry-pause is not over");
      }
    });
    return new ClusterView.Busy(under, rest, Set.copyOf(abandoned));
  }

  /** Takes the newest reports of all running stores, which decide their shares of leaders. */
  public void onStoreReports(Map<StoreId, StartProgress.Report> reports) {
    ramp.onReports(reports);
  }

  public StoreView.Quota quota(StoreId store, long nowNanos) {
    return quota(store, Duration.ZERO, Duration.ZERO, nowNanos);
  }

  /**
   * Returns what the limits allow a store now.
   *
   * @param uptime of the store; zero if unknown
   * @param longestUptime of any store
   */
  public StoreView.Quota quota(
      StoreId store, Duration uptime, Duration longestUptime, long nowNanos) {
    StoreView.Quota left = quota.left(store, nowNanos);
    return new StoreView.Quota(
        left.add(),
        left.remove(),
        ramp.share(store, uptime.toNanos(), longestUptime.toNanos(), nowNanos),
        copies.freeSlots(store));
  }

  public CopyTracker copies() {
    return copies;
  }

  public Collection<Progress> running() {
    return List.copyOf(running.values());
  }

  public Optional<Progress> running(RegionId region) {
    return Optional.ofNullable(running.get(region));
  }

  /** Returns the number of finished operators of this term by result. */
  public Map<State, Long> endedCounts() {
    return Map.copyOf(endedCounts);
  }

  /**
   * Returns the finished operators, the newest first.
   *
   * @param max maximum number of operators
   */
  public List<Progress> ended(int max) {
    return ended.stream().limit(max).toList();
  }

  /** Applies changed settings, also to the running operators. */
  public void configure(ScheduleConfig changed) {
    scheduleConfig = changed;
    quota.configure(changed);
  }
}
