package io.quorate.placement.schedule;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.UpdateRegions;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.placement.registry.RegistryLimits;
import io.quorate.placement.registry.SimSink;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.PlacementCommand;
import io.quorate.proto.PlacementError;
import io.quorate.proto.StoreStats;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/** One term of PD's leader: its real registry, schedulers and operators on a simulated clock. */
final class SimPlacementLeader {
  private static final ScheduleConfig CONFIG = ScheduleConfig.defaults();

  private final LongSupplier clock;
  private final RegistryHost registry;
  private final OperatorController operators = new OperatorController(CONFIG);
  private final DiskHistory disks = new DiskHistory();
  private final BalanceHysteresis hysteresis = new BalanceHysteresis();
  private final NewStores newStores = new NewStores();
  private ClusterImage image;
  private long round;

  SimPlacementLeader(ClusterImage recorded, LongSupplier clock) {
    this.image = recorded;
    this.clock = clock;
    this.registry = new RegistryHost(
        () -> image,
        PlacementError::getDefaultInstance,
        clock,
        RegistryLimits::defaults,
        new PlacementMetrics(new SimpleMeterRegistry()));
    registry.onLeading(1);
  }

  ClusterImage image() {
    return image;
  }

  void record(PlacementRecord record) {
    image = image.with(record).image();
    registry.onImage();
  }

  /** Returns the commands of the response. */
  List<PlacementCommand> onHeartbeat(HeartbeatRequest heartbeat) {
    SimSink<HeartbeatResponse> sink = new SimSink<>();
    registry.onHeartbeat(sink, heartbeat);
    registry.hangUp(sink);
    return sink.last().getOrdersList();
  }

  /** Records changed regions, advances the operators, and returns those that it has started. */
  List<Operator> round(LongSupplier ids) {
    ClusterInfo cluster = registry.reported().orElseThrow();
    List<RegionDescriptor> changed = registry.unrecorded(Integer.MAX_VALUE);
    if (!changed.isEmpty()) {
      record(new UpdateRegions(changed));
      registry.forget(changed);
    }
    long now = clock.getAsLong();
    ClusterView view = disks.forecast(newStores.lift(
        ClusterView.of(
            cluster.stores().stream().map(this::view).toList(),
            cluster.regions(),
            operators.busy(now),
            now,
            round++),
        CONFIG));
    operators.tick(
        operators.running(),
        registry::region,
        store -> view.store(store).orElseThrow().isGivenUp(),
        store -> !view.store(store).orElseThrow().isUp(),
        now);
    SplitThresholds splits = SplitThresholds.of(
        cluster.stores().stream().flatMap(store -> store.stats().stream()).toList());
    List<Operator> planned =
        Planner.plan(view.withSplitThresholds(splits), CONFIG, Planner.rules(List.of()), Set.of());
    return hysteresis.onRound(view, CONFIG, Set.of(), planned).stream()
        .filter(one -> operators.admit(one, one.region(), ids, now).isEmpty())
        .toList();
  }

  private StoreView view(ClusterInfo.StoreInfo store) {
    StoreStats stats = store.stats().orElse(StoreStats.getDefaultInstance());
    StoreId id = store.store().id();
    return new StoreView(
        store.store(),
        store.liveness(),
        new StoreView.Disk(
            stats.getCapacityBytes(), stats.getAvailableBytes(), stats.getUsedBytes()),
        /* stopping= */ false,
        stats.getRegionCount(),
        operators.quota(id, clock.getAsLong()),
        StoreView.Tally.NONE);
  }

  /** Lets the stores execute the current step of each operator. Returns whether there are any. */
  boolean execute(SimAgeingStores stores) {
    for (OperatorController.Progress progress : operators.running()) {
      Step step = progress.operator().steps().get(progress.step());
      registry
          .region(progress.operator().id())
          .filter(region -> step.order(region).isPresent())
          .ifPresent(region -> stores.execute(region.descriptor(), step));
    }
    return !operators.running().isEmpty();
  }

  /** Counts the elements of all collections that the leader's memory reaches. */
  long records() throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> open =
        new ArrayDeque<>(List.of(registry, operators, disks, hysteresis, newStores));
    long elements = 0;
    while (!open.isEmpty()) {
      Object next = open.pop();
      if (!seen.add(next)) {
        continue;
      }
      if (next instanceof Map<?, ?> map) {
        elements += map.size();
        open.addAll(map.values());
      } else if (next instanceof Collection<?> collection) {
        elements += collection.size();
        open.addAll(collection);
      } else if (next instanceof Optional<?> optional) {
        optional.ifPresent(open::add);
      } else if (next.getClass().getPackageName().startsWith("io.quorate.placement")
          && !next.getClass().isSynthetic()) {
        for (Field field : next.getClass().getDeclaredFields()) {
          if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
            field.setAccessible(true);
            Optional.ofNullable(field.get(next)).ifPresent(open::add);
          }
        }
      }
    }
    return elements;
  }
}
