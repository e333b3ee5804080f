package io.quorate.placement.node.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.cluster.ChangeNamespace;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.OpenNamespace;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.SetSpaceAlarm;
import io.quorate.placement.node.group.KnownGateways;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.NamespaceUsage;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks for namespaces on PD's leader: raises and clears their alarms, opens
 * those that replace others, and tells the stores of changes. Only {@code PlacementLoop} calls it.
 */
public final class NamespaceHost {
  private static final Logger LOG = LoggerFactory.getLogger(NamespaceHost.class);
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Spreads the logins that follow, which take about 50 ms each. */
  private static final int IDENTITIES_PER_CHECK = 4;

  private final PlacementGroup group;
  private final NamespaceMeters meters;
  private final LongSupplier nanoTime;
  private final Set<Integer> proposing = ConcurrentHashMap.newKeySet();

  /**
   * Those of the last check. A check later, no gateway admits a call to the namespaces that they
   * replace.
   */
  private Set<Integer> opening = Set.of();

  private long checkedNanos;
  /**
   * The last check at which this member was not the leader, and so did not hear from the gateways.
   */
  private long followedNanos;

  private long announced;

  public NamespaceHost(PlacementGroup group, MeterRegistry registry, LongSupplier nanoTime) {
    this.group = group;
    this.meters = new NamespaceMeters(registry);
    Gauge.builder("quorate.pd.auth.memory.bytes", () -> group.image().authHeapBytes())
        .description("heap that the users and roles of all namespaces take in a server")
        .register(registry);
    Gauge.builder("quorate.pd.barrier.memory.bytes", () -> group.image().barrierHeapBytes())
        .description("heap that the GC barriers of all namespaces take")
        .register(registry);
    // Dashboards and alerts find the metrics before the first namespace.
    meters.show(NamespaceTable.EMPTY.all().stream()
        .map(info -> NamespaceStatus.newBuilder().setInfo(info).build())
        .toList());
    this.nanoTime = nanoTime;
    this.checkedNanos = nanoTime.getAsLong();
    this.followedNanos = checkedNanos;
  }

  /** Called periodically on every member. */
  public void tick() {
    ClusterImage image = group.image();
    NamespaceTable table = image.namespaces().table();
    if (table.version() != announced) {
      announced = table.version();
      image.stores().keySet().forEach(store -> group.registry().order(store, List.of()));
    }
    long now = nanoTime.getAsLong();
    boolean used = table.version() > 0 || (backendQuota() > 0 && image.isBootstrapped());
    if (used && now - checkedNanos >= CHECK_NANOS) {
      checkedNanos = now;
      List<NamespaceStatus> all = group.usage(table.all()).orElse(List.of());
      all.forEach(this::check);
      if (all.isEmpty()) {
        followedNanos = now;
      } else if (now - followedNanos >= KnownGateways.SILENCE_NANOS) {
        identify(table);
      }
      meters.show(all);
      opening = table.all().stream()
          .filter(NamespaceInfo::getOpening)
          .map(NamespaceInfo::getId)
          .collect(Collectors.toSet());
    }
  }

  /**
   * Gives an identity to the namespaces from before that feature level, and to recovered ones.
   * Their users log in again.
   */
  private void identify(NamespaceTable table) {
    table.all().stream()
        .filter(info -> info.getId() != NamespaceKeys.DEFAULT && info.getIdentity() == 0)
        .limit(IDENTITIES_PER_CHECK)
        .filter(info -> proposing.add(info.getId()))
        .forEach(info -> propose(
            info,
            new ChangeNamespace(
                ChangeNamespaceRequest.newBuilder()
                    .setName(info.getName())
                    .setIdentify(true)
                    .setIdentity(NamespaceService.newIdentity())
                    .build(),
                0,
                0)));
  }

  private void check(NamespaceStatus status) {
    NamespaceInfo info = status.getInfo();
    int id = info.getId();
    long quota = id == NamespaceKeys.DEFAULT ? backendQuota() : 0;
    boolean full = NamespaceUsage.isFull(status);
    if (info.getOpening() && opening.contains(id) && proposing.add(id)) {
      // A watcher continues one above the last revision that it has seen.
      group.newest(
          2,
          error -> proposing.remove(id),
          revision -> propose(info, new OpenNamespace(id, revision)));
    } else if ((full != info.getNoSpace() || quota != info.getBackendQuotaBytes())
        && proposing.add(id)) {
      propose(info, new SetSpaceAlarm(id, full, quota));
    }
  }

  private void propose(NamespaceInfo info, PlacementRecord record) {
    group.propose(record, error -> proposing.remove(info.getId()), result -> {
      proposing.remove(info.getId());
      LOG.info("namespace changed: namespace={} change={}", info.getName(), record);
    });
  }

  private long backendQuota() {
    return group.settings().current().backendQuota();
  }
}
