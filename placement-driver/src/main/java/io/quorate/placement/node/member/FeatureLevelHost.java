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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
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

  /** The requests to the other members before the first regions; null before them. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> founders;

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
    forgetEarlierTerm();
    stores.put(
        new StoreId(envelope.getFromStore()),
        new Report(supported(envelope), nanoTime.getAsLong()));
  }

  /** What was reported to an earlier leader may be about a process that was replaced since. */
  @GuardedBy("this")
  private void forgetEarlierTerm() {
    long current = group.log().leadership().term();
    if (term != current) {
      term = current;
      stores.clear();
      members.clear();
      founders = null;
    }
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
   * call.
   */
  public void tick() {
    ClusterImage image = group.image();
    if (image.featureLevel() >= Protocol.FEATURE_LEVEL_MAX) {
      return;
    }
    long own = group.log().self().store();
    OptionalLong next;
    boolean roundDue;
    synchronized (this) {
      long now = nanoTime.getAsLong();
      roundDue = now - roundAt >= ROUND_NANOS;
      if (roundDue) {
        roundAt = now;
      }
      forgetEarlierTerm();
      members.put(own, new Report(Protocol.FEATURE_LEVEL_MAX, now));
      next = FeatureLevelRule.next(
          image, MemberAddresses.ids(group.log().membership()), levels(members), levels(stores));
    }
    if (next.isPresent()) {
      raise(next.getAsLong(), () -> {});
    } else if (roundDue) {
      Futures.ignore(requestAll());
    }
  }

  /**
   * Gives a new cluster the level of its founders, so that it serves no request at a lower one. A
   * placement driver that does not respond keeps the level low, as in an upgrade. Called by the
   * leader's loop after {@link #tick}.
   *
   * @param onProgress runs when a further call may return true
   * @return whether the first regions may be created
   */
  public boolean settleBeforeBootstrap(Runnable onProgress) {
    ClusterImage image = group.image();
    if (image.featureLevel() >= Protocol.FEATURE_LEVEL_MAX) {
      return true;
    }
    OptionalLong next;
    synchronized (this) {
      if (founders == null) {
        founders = requestAll();
        Futures.ignore(founders.thenRun(onProgress));
      }
      if (!founders.isDone()) {
        return false;
      }
      next = FeatureLevelRule.ofFounders(
          image, MemberAddresses.ids(group.log().membership()), levels(members), levels(stores));
    }
    next.ifPresent(level -> raise(level, onProgress));
    return next.isEmpty();
  }

  /** Completes when each other member has reported its level or failed. */
  private CompletableFuture<Void> requestAll() {
    long own = group.log().self().store();
    return CompletableFuture.allOf(group.addresses().entrySet().stream()
        .filter(member -> member.getKey() != own)
        .map(member -> request(member.getKey(), member.getValue()))
        .toArray(CompletableFuture<?>[]::new));
  }

  private void raise(long level, Runnable onRaised) {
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
          onRaised.run();
        });
  }

  private CompletableFuture<Void> request(long member, String address) {
    return client
        .members(address, MembersRequest.getDefaultInstance())
        .thenAccept(response -> onReport(member, response.getEnvelope()))
        .exceptionally(failure -> {
          LOG.debug("a placement driver did not report its feature level: pd={}", member, failure);
          onSilence(member);
          return null;
        });
  }

  /** A member that has stopped may return with an older build, and would miss the new level. */
  private synchronized void onSilence(long member) {
    members.remove(member);
  }

  private synchronized void onReport(long member, Envelope envelope) {
    members.put(member, new Report(supported(envelope), nanoTime.getAsLong()));
  }
}
