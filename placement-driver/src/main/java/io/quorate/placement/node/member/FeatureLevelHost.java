package io.quorate.placement.node.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Protocol;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.FeatureLevelRule;
import io.quorate.placement.cluster.RaiseFeatureLevel;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.Envelope;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.PlacementError;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster's feature level once all processes support a higher one. Stores report theirs
 * with each heartbeat; the leader asks the other placement drivers. Reports are soft state of the
 * leader's term. Owned by the node. Thread-safe; never blocks.
 */
public final class FeatureLevelHost {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelHost.class);
  private static final long ROUND_NANOS = Duration.ofSeconds(1).toNanos();

  /** A process that has been silent for longer may return with an older build. */
  private static final long REPORT_AGE_NANOS = Duration.ofSeconds(10).toNanos();

  private final PlacementGroup group;
  private final RepeatedFailureLog failedProposals =
      new RepeatedFailureLog("raising the feature level failed", LOG::info);
  private final MemberClient client;
  private final LongSupplier nanoTime;
  private final AtomicBoolean raising = new AtomicBoolean();

  @GuardedBy("this")
  private final Map<StoreId, Report> stores = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Report> members = new HashMap<>();

  @GuardedBy("this")
  private long term;

  @GuardedBy("this")
  private long roundAt;

  private record Report(long level, long atNanos) {}

  public FeatureLevelHost(PlacementGroup group, MemberClient client, LongSupplier nanoTime) {
    this.group = group;
    this.client = client;
    this.nanoTime = nanoTime;
    this.roundAt = nanoTime.getAsLong() - ROUND_NANOS;
  }

  /** The level that a sender supports; builds that report none support the first. */
  static long supported(Envelope envelope) {
    return Math.max(Protocol.FEATURE_LEVEL, envelope.getFeatureLevel());
  }

  /** Why a store cannot join: its build cannot read what the others may write. */
  public static Optional<PlacementError> refusalOfOldBuild(Envelope envelope, ClusterImage image) {
    return supported(envelope) >= image.featureLevel()
        ? Optional.empty()
        : Optional.of(PlacementErrors.of(
            PlacementError.Code.INVALID,
            "the cluster has feature level " + image.featureLevel() + ", this store supports "
                + supported(envelope) + ": start it with the version that the other stores run"));
  }

  /** A store sent a heartbeat. */
  public synchronized void onHeartbeat(Envelope envelope) {
    stores.put(
        new StoreId(envelope.getFromStore()),
        new Report(supported(envelope), nanoTime.getAsLong()));
  }

  /** Live stores that do not support the level. */
  public synchronized Set<StoreId> below(long level) {
    Set<StoreId> below = new TreeSet<>();
    levels(stores).forEach((store, supported) -> {
      if (supported < level) {
        below.add(store);
      }
    });
    return below;
  }

  private <K> Map<K, Long> levels(Map<K, Report> reports) {
    long now = nanoTime.getAsLong();
    reports.values().removeIf(report -> now - report.atNanos() > REPORT_AGE_NANOS);
    Map<K, Long> levels = new HashMap<>();
    reports.forEach((process, report) -> levels.put(process, report.level()));
    return levels;
  }

  /**
   * Called often by the leader's loop. Asks the other members once per round, but decides at each
   * call: a new cluster needs its level for the first request.
   */
  public void tick() {
    ClusterImage image = group.image();
    if (image.featureLevel() >= Protocol.FEATURE_LEVEL_MAX) {
      return;
    }
    Map<Long, String> addresses = group.addresses();
    long own = group.log().self().store();
    OptionalLong next;
    boolean roundDue;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      roundDue = now - roundAt >= ROUND_NANOS;
      if (roundDue) {
        roundAt = now;
      }
      long leading = group.log().leadership().term();
      if (term != leading) {
        // What was reported to an earlier leader may be about a process that was replaced since.
        term = leading;
        stores.clear();
        members.clear();
      }
      members.put(own, new Report(Protocol.FEATURE_LEVEL_MAX, now));
      next = FeatureLevelRule.next(
          image, MemberAddresses.ids(group.log().membership()), levels(members), levels(stores));
    }
    if (next.isPresent()) {
      raise(next.getAsLong());
    } else if (roundDue) {
      addresses.forEach((member, address) -> {
        if (member != own) {
          request(member, address);
        }
      });
    }
  }

  private void raise(long level) {
    if (!raising.compareAndSet(false, true)) {
      return;
    }
    group.propose(
        new RaiseFeatureLevel(level),
        error -> {
          raising.set(false);
          failedProposals.failed("level=" + level + " cause=" + error.getMessage());
        },
        done -> {
          raising.set(false);
          LOG.info("feature level raised: level={}", level);
        });
  }

  private void request(long member, String address) {
    Futures.onComplete(
        client.members(address, MembersRequest.getDefaultInstance()), (response, failure) -> {
          if (failure != null) {
            LOG.debug(
                "a placement driver did not report its feature level: pd={}", member, failure);
            return;
          }
          synchronized (this) {
            members.put(
                member, new Report(supported(response.getEnvelope()), nanoTime.getAsLong()));
          }
        });
  }
}
