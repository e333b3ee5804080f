package io.quorate.placement.node;

import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.Bootstrap;
import io.quorate.placement.cluster.BootstrapPlan;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.UpdateRegions;
import io.quorate.placement.cluster.UpdateSettings;
import io.quorate.placement.node.admin.HistoryHost;
import io.quorate.placement.node.admin.LoadHost;
import io.quorate.placement.node.admin.NamespaceHost;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.FeatureLevelHost;
import io.quorate.placement.node.member.FoundingGuard;
import io.quorate.placement.node.member.Identity;
import io.quorate.placement.node.member.MemberIdentityStore;
import io.quorate.placement.node.recovery.RecoveryHost;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.proto.PlacementError;
import io.quorate.proto.SettingsRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks of PD's leader: creates the cluster and the first regions, and persists
 * reported region descriptors. Each tick proposes at most one missing record. If a proposal fails,
 * a later tick repeats it; a record that is applied twice has no second effect. Uses one thread.
 */
final class PlacementLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementLoop.class);
  private static final int REGIONS_PER_RECORD = 500;
  private static final long STOP_MILLIS = 2_000;

  private final PlacementConfig config;
  private final RepeatedFailureLog failedProposals =
      new RepeatedFailureLog("placement change failed", LOG::info);
  private final PlacementGroup group;
  private final HistoryHost history;
  private final NamespaceHost namespaces;
  private final RecoveryHost recovery;
  private final FeatureLevelHost levels;
  private final LoadHost loads;
  private final MemberIdentityStore identity;
  private final FoundingGuard founding;
  private final LongSupplier draw;
  private final TaskScheduler thread;
  private final TaskScheduler.Task ticks;
  private final AtomicBoolean proposing = new AtomicBoolean();

  PlacementLoop(
      PlacementConfig config,
      PlacementGroup group,
      HistoryHost history,
      NamespaceHost namespaces,
      RecoveryHost recovery,
      FeatureLevelHost levels,
      LoadHost loads,
      MemberIdentityStore identity,
      FoundingGuard founding,
      LongSupplier draw) {
    this.config = config;
    this.group = group;
    this.history = history;
    this.namespaces = namespaces;
    this.recovery = recovery;
    this.levels = levels;
    this.loads = loads;
    this.identity = identity;
    this.founding = founding;
    this.draw = draw;
    thread = new TaskScheduler("pd-" + config.memberId() + "-loop");
    ticks = thread.task("tick of PD", this::tick);
  }

  void start() {
    ticks.every(config.tick()).wake();
  }

  /** Runs a tick immediately after an event that may allow progress. */
  void wake() {
    ticks.wake();
  }

  private void tick() {
    ClusterImage image = group.machine().image();
    rememberCluster(image);
    namespaces.tick();
    if (!group.log().leadership().leading()) {
      return;
    }
    if (image.isFounded() && image.featureLevel() < Protocol.FEATURE_LEVEL_MIN) {
      levels.tick();
      return;
    }
    group.oracle().tick();
    group.registry().tick();
    recovery.tick();
    loads.tick();
    if (group.rebuild().isCollecting()) {
      return;
    }
    history.tick();
    levels.tick();
    if (group.oracle().newest().orElse(Long.MAX_VALUE) < image.marks().termBase()) {
      // The leader that applied the end of the rebuild still has a counter below the restored
      // revisions.
      group.oracle().raise(image.marks().termBase());
    }
    SettingsRecord settings = group.settings().record();
    if (!image.isFounded()) {
      foundIfPermitted();
    } else if (image.featureLevel() >= Protocol.CLUSTER_SETTINGS
        && (settings.getVersion() == 0 || !settings.equals(image.settings()))) {
      propose(
          new UpdateSettings(
              settings.toBuilder().setVersion(settings.getVersion() + 1).build()),
          _ -> LOG.info("settings recorded: values={}", new TreeMap<>(settings.getValuesMap())));
    } else if (!image.isBootstrapped()) {
      bootstrapIfEnough(image);
    } else {
      recordDescriptors();
    }
  }

  private void rememberCluster(ClusterImage image) {
    if (!image.isFounded()) {
      return;
    }
    Identity known = identity.identity();
    if (known.cluster().isEmpty()) {
      identity.update(now -> now.withCluster(image.clusterId()));
    } else if (known.cluster().get() != image.clusterId()) {
      throw new IllegalStateException("the data directory belongs to cluster "
          + Long.toHexString(known.cluster().get()) + ", but its log belongs to cluster "
          + Long.toHexString(image.clusterId()));
    }
  }

  private void foundIfPermitted() {
    // Read again: the tick may have read the image before this leader had applied its log.
    if (!group.image().isFounded() && founding.permitsFounding()) {
      propose(
          new InitCluster(draw.getAsLong(), config.featureLevel()),
          proposalResult -> LOG.info(
              "cluster created: cluster={}", Long.toHexString(group.image().clusterId())));
    }
  }

  private void bootstrapIfEnough(ClusterImage image) {
    List<StoreId> alive = group.registry().alive();
    if (alive.size() < config.bootstrapStores() || !levels.settleBeforeBootstrap(this::wake)) {
      return;
    }
    // Read again: a store may have joined since the tick has read the image.
    Map<StoreId, StoreDescriptor> stores = group.image().stores();
    ScheduleConfig schedule = group.settings().current().schedule();
    List<String> labels = schedule.names(Setting.LOCATION_LABELS);
    Bootstrap plan = BootstrapPlan.plan(
        config.splitKeys(),
        alive,
        schedule.count(Setting.MAX_REPLICAS),
        image.lastId(),
        store -> labels.stream()
            .map(label -> Optional.ofNullable(stores.get(store))
                .map(known -> known.labels().get(label))
                .orElse(""))
            .toList());
    propose(
        plan,
        proposalResult -> LOG.info(
            "cluster bootstrapped: cluster={} regions={} stores={}",
            Long.toHexString(group.image().clusterId()),
            plan.regions().size(),
            alive));
  }

  private void recordDescriptors() {
    List<RegionDescriptor> descriptors = group.registry().unrecorded(REGIONS_PER_RECORD);
    if (!descriptors.isEmpty()) {
      propose(new UpdateRegions(descriptors), proposalResult -> {});
    }
  }

  private void propose(PlacementRecord record, Consumer<ProposalResult> done) {
    if (!proposing.compareAndSet(false, true)) {
      return;
    }
    group.propose(
        record,
        error -> {
          proposing.set(false);
          if (record instanceof UpdateRegions update
              && error.getCode() == PlacementError.Code.STALE) {
            group.registry().forget(update.regions());
          }
          failedProposals.failed(
              "change=" + record.getClass().getSimpleName() + " cause=" + error.getMessage());
        },
        proposalResult -> {
          proposing.set(false);
          done.accept(proposalResult);
          wake();
        });
  }

  @Override
  public void close() {
    if (!thread.stop(Duration.ofMillis(STOP_MILLIS))) {
      thread.interrupt(Duration.ZERO);
    }
  }
}
