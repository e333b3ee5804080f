package io.quorate.placement.node.recovery;

import io.quorate.concurrent.Futures;
import io.quorate.placement.cluster.AllocateIds;
import io.quorate.placement.cluster.BeginEpoch;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.PlacementRecord;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.RestorePlan;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins a new epoch of the cluster for each recovery that loses data. Below the feature level of
 * epochs the recovery goes ahead, and its epoch follows when the level rises. Active only on the
 * leader. Thread-safe; never blocks.
 */
public final class EpochHost {
  private static final Logger LOG = LoggerFactory.getLogger(EpochHost.class);

  private final PlacementGroup group;
  private final RestorePlan plan;
  private final Optional<BeginEpoch> restore;
  private final SecureRandom ids = new SecureRandom();
  private final AtomicBoolean proposing = new AtomicBoolean();
  private volatile Optional<BeginEpoch> recovery = Optional.empty();

  /** @param plan of the last restore of all volumes; it is empty if there was none */
  public EpochHost(PlacementGroup group, RestorePlan plan) {
    this.group = group;
    this.plan = plan;
    this.restore = Optional.of(
            new BeginEpoch(plan.getEpoch(), plan.getGeneration(), plan.getLastRevision(), 0))
        .filter(record -> record.id() != 0);
  }

  /**
   * A restored store may be newer than every restored PD. These entries precede the registrations
   * of the stores, and fail only with the term.
   */
  public void onLeading(long term) {
    ClusterImage image = group.machine().image();
    if (!image.isFounded()) {
      return;
    }
    if (image.lastId() < plan.getLastId()) {
      Futures.ignore(
          propose(new AllocateIds(Math.toIntExact(plan.getLastId() - image.lastId())), term));
    }
    restore.filter(this::isDue).ifPresent(record -> Futures.ignore(begin(record, term)));
    long revision = plan.getLastRevision();
    if (image.revisionBound() < revision) {
      Futures.ignore(propose(new ExtendRevisions(revision), term)
          .thenRun(() -> group.oracle().raise(revision)));
    }
  }

  /**
   * Returns whether regions may continue without the writes that only lost stores had. Otherwise
   * their epoch is being begun.
   *
   * @param lostStores number of all stores that were ever given up
   */
  boolean mayLoseWrites(int lostStores) {
    BeginEpoch record = new BeginEpoch(ids.nextLong() | 1, 0, 0, lostStores);
    recovery = Optional.of(record);
    return !isDue(record);
  }

  /** Proposes an epoch that is due. Called periodically on the leader. */
  public void tick() {
    Stream.concat(restore.stream(), recovery.stream())
        .filter(this::isDue)
        .findFirst()
        .filter(any -> proposing.compareAndSet(false, true))
        .ifPresent(record -> Futures.onComplete(
            begin(record, group.log().leadership().term()),
            (done, failure) -> proposing.set(false)));
  }

  private boolean isDue(BeginEpoch record) {
    ClusterImage image = group.machine().image();
    return image.isBootstrapped() && record.isDue(image);
  }

  private CompletableFuture<?> begin(BeginEpoch record, long term) {
    return propose(record, term).thenRun(() -> {
      long first = group.machine().image().epoch().identity().getFirstRevision();
      group.oracle().raise(first);
      LOG.warn(
          "new cluster epoch after a loss of data, the history is compacted: revision={}", first);
    });
  }

  private CompletableFuture<?> propose(PlacementRecord record, long term) {
    return group.log().propose(PlacementCodec.encode(record), term);
  }
}
