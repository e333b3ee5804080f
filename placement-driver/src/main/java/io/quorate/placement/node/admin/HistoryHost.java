package io.quorate.placement.node.admin;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.Compact;
import io.quorate.placement.cluster.DeleteGcBarrier;
import io.quorate.placement.cluster.InNamespace;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.cluster.RecordRevisionTime;
import io.quorate.placement.cluster.RenewGcBarrier;
import io.quorate.placement.history.GcBarrier;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.placement.history.RetentionTracker;
import io.quorate.placement.history.TimeMap;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.NamespaceUsage;
import io.quorate.proto.BlockingBarrier;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.RevisionAge;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the periodic tasks for the history on PD's leader. It records the times of revisions,
 * compacts automatically and deletes expired GC barriers. Thread-safe; {@code PlacementLoop} calls
 * {@link #tick}.
 */
public final class HistoryHost {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryHost.class);

  private static final int NAMESPACE_RECORDS_PER_TICK = 32;

  private final PlacementGroup group;
  private final RepeatedFailureLog failedProposals =
      new RepeatedFailureLog("history command failed", LOG::info);
  private final HistoryLimits configured;

  @GuardedBy("this")
  private HistoryLimits limits;

  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;

  @GuardedBy("this")
  private @Nullable RetentionTracker retentionTracker;

  @GuardedBy("this")
  private long term;

  @GuardedBy("this")
  private NamespaceRetention namespaces;

  /** Number of records in progress. */
  private int proposing;

  public HistoryHost(
      PlacementGroup group, HistoryLimits limits, LongSupplier nanoTime, LongSupplier wallMillis) {
    this.group = group;
    this.configured = limits;
    this.limits = limits;
    this.namespaces = new NamespaceRetention(limits, info -> hasVersions(group, info));
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
  }

  HistoryLimits limits(int namespace) {
    HistoryLimits now = ofCluster();
    return group
        .image()
        .namespaces()
        .table()
        .find(namespace)
        .map(info -> NamespaceRetention.limits(info, now))
        .orElse(now);
  }

  /** The configured intervals suit only the configured retention. */
  private HistoryLimits ofCluster() {
    Retention retention = group.settings().current().retention();
    return retention.equals(configured.retention()) ? configured : HistoryLimits.of(retention);
  }

  /** Proposes the next due change. Called periodically on the leader. */
  public synchronized void tick() {
    OptionalLong revision = group.oracle().newest();
    long leading = group.log().leadership().term();
    if (revision.isEmpty()) {
      retentionTracker = null;
      return;
    }
    ClusterImage image = group.image();
    long now = nanoTime.getAsLong();
    RetentionTracker works = retentionTracker;
    HistoryLimits wanted = ofCluster();
    if (works == null || term != leading || !limits.equals(wanted)) {
      limits = wanted;
      works = new RetentionTracker(limits, image.history(), revision.getAsLong(), now);
      retentionTracker = works;
      term = leading;
      namespaces = new NamespaceRetention(limits, info -> hasVersions(group, info));
    }
    TimeMap.Sample present = works.now(revision.getAsLong(), now, wallMillis.getAsLong());
    long compacted = image.marks().compacted();
    works.sample(present);
    NamespaceTable table = image.namespaces().table();
    namespaces.count(() -> group.registry().stores().orElse(List.of()), table, present);
    if (proposing == 0) {
      Optional<RetentionTracker.Due> due = works.due(image.history(), present, compacted, now);
      if (due.isPresent()) {
        byOwnWrites(due.get(), table, compacted).map(HistoryHost::record).ifPresent(this::propose);
      }
      namespaces
          .due(image.namespaces(), works.times(), present, now, NAMESPACE_RECORDS_PER_TICK)
          .forEach(this::propose);
    }
  }

  private static boolean hasVersions(PlacementGroup group, NamespaceInfo info) {
    return group
        .registry()
        .read(tracker -> new NamespaceUsage(tracker).hasVersions(info))
        .orElse(false);
  }

  /**
   * Limits a compaction of {@code default} by its own writes. Without versions it is not compacted,
   * so that a restore can write old ones. Stores measure it exactly only in a cluster with
   * namespaces, and older ones not even there.
   */
  @GuardedBy("this")
  private Optional<RetentionTracker.Due> byOwnWrites(
      RetentionTracker.Due due, NamespaceTable table, long compacted) {
    if (!(due instanceof RetentionTracker.Compaction compaction)) {
      return Optional.of(due);
    }
    boolean isMeasured = table.lastId() > 0;
    if (!isMeasured && !hasData()) {
      return Optional.empty();
    }
    long to = isMeasured
        ? namespaces.compactTo(table.find(NamespaceKeys.DEFAULT).orElseThrow(), compaction.to())
        : namespaces.keepingWrites(NamespaceKeys.DEFAULT, compaction.to());
    return to > compacted ? Optional.of(new RetentionTracker.Compaction(to)) : Optional.empty();
  }

  private boolean hasData() {
    return group.registry().regions(KeyRange.ALL, Integer.MAX_VALUE).stream()
        .anyMatch(region -> region.approximateBytes() > 0 || region.approximateKeys() > 0);
  }

  private static PlacementRecord record(RetentionTracker.Due due) {
    if (due instanceof RetentionTracker.Compaction compaction) {
      return new Compact(compaction.to(), 0);
    } else if (due instanceof RetentionTracker.RecordSample sample) {
      return new RecordRevisionTime(sample.sample());
    }
    RetentionTracker.Expired over = (RetentionTracker.Expired) due;
    return new DeleteGcBarrier(over.name(), over.renewals());
  }

  /** Renews the barrier of an unfinished restore instead of deleting it, so that it can resume. */
  static PlacementRecord keepingRestores(NamespaceTable table, PlacementRecord due) {
    return due instanceof InNamespace inner
        ? new InNamespace(
            inner.namespace(), keepingRestore(table.copy(inner.namespace()), inner.change()))
        : keepingRestore(table.copy(NamespaceKeys.DEFAULT), due);
  }

  private static PlacementRecord keepingRestore(InboundCopy copy, PlacementRecord due) {
    return due instanceof DeleteGcBarrier expired
            && GcBarrier.isOfRestore(expired.name())
            && InboundCopies.isClosed(copy)
        ? new RenewGcBarrier(expired.name())
        : due;
  }

  /** Proposes a record. Later changes stay due until it is finished. */
  private void propose(PlacementRecord due) {
    PlacementRecord record = keepingRestores(group.image().namespaces().table(), due);
    proposing++;
    group.propose(
        record,
        error -> {
          done();
          failedProposals.failed("command=" + record + " cause=" + error.getMessage());
        },
        proposalResult -> {
          done();
          LOG.debug("history command applied: command={}", record);
        });
  }

  private synchronized void done() {
    proposing--;
  }

  /** Returns the milliseconds until each barrier expires, as this leader measures them. */
  synchronized Map<String, Long> left(int namespace, Iterable<GcBarrier> gcBarriers) {
    Map<String, Long> left = new TreeMap<>();
    long now = nanoTime.getAsLong();
    RetentionTracker works =
        namespace == NamespaceKeys.DEFAULT ? retentionTracker : namespaces.barriers(namespace);
    for (GcBarrier gcBarrier : gcBarriers) {
      left.put(
          gcBarrier.name(),
          works == null ? gcBarrier.ttlMillis() : works.leftMillis(gcBarrier, now));
    }
    return left;
  }

  /** Returns the heartbeats of all namespaces that were not renewed within their time to live. */
  public List<BlockingBarrier> silentArchives() {
    ClusterImage image = group.image();
    List<BlockingBarrier> silent = new ArrayList<>();
    for (NamespaceInfo info : image.namespaces().table().all()) {
      List<GcBarrier> heartbeats = image.in(info.getId()).history().gcBarriers().values().stream()
          .filter(GcBarrier::isHeartbeat)
          .toList();
      Map<String, Long> left = left(info.getId(), heartbeats);
      heartbeats.stream()
          .filter(heartbeat -> left.getOrDefault(heartbeat.name(), 0L) == 0)
          .forEach(heartbeat -> silent.add(heartbeat.message(info)));
    }
    return silent;
  }

  /** Returns the newest revision at several times, the oldest first. */
  synchronized List<RevisionAge> ages(long compacted) {
    RetentionTracker works = retentionTracker;
    long now = wallMillis.getAsLong();
    return works == null
        ? List.of()
        : works.times().since(compacted).stream()
            .map(sample -> RevisionAge.newBuilder()
                .setRevision(sample.revision())
                .setAgeMs(Math.max(0, now - sample.wallMillis()))
                .build())
            .toList();
  }

  /** Returns least times since revisions were assigned, by monotonic clocks, the oldest first. */
  synchronized List<RevisionAge> elapsed() {
    RetentionTracker works = retentionTracker;
    TimeMap times = works == null ? group.image().history().times() : works.times();
    long age = works == null
        ? times.last().age()
        : works.now(0, nanoTime.getAsLong(), 0).age();
    return times.samples().stream()
        .map(sample -> RevisionAge.newBuilder()
            .setRevision(sample.revision())
            // Ages are rounded down, so their difference may be one too large.
            .setAgeMs(Math.max(0, age - sample.age() - 1))
            .build())
        .toList();
  }
}
