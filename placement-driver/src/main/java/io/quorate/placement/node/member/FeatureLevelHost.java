package io.quorate.placement.node.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.Protocol;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.FeatureLevelRule;
import io.quorate.placement.cluster.RaiseFeatureLevel;
import io.quorate.placement.cluster.UpgradeRule;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.proto.Envelope;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementError;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
  private final Consumer<String> onFailure;
  private final AtomicBoolean raising = new AtomicBoolean();

  @GuardedBy("this")
  private final Map<StoreId, Report> stores = new HashMap<>();

  @GuardedBy("this")
  private final Map<Long, Report> members = new HashMap<>();

  @GuardedBy("this")
  private long term;

  @GuardedBy("this")
  private long termBeganNanos;

  /** The stores that wait for {@link Protocol#FEATURE_LEVEL_MIN} before they open their data. */
  @GuardedBy("this")
  private final Set<StoreId> waiting = new HashSet<>();

  @GuardedBy("this")
  private long roundAt;

  /** The requests to the other members before the first regions; null before them. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> founders;

  private record Report(long level, long atNanos) {}

  /** @param onFailure stops this PD */
  public FeatureLevelHost(
      PlacementGroup group,
      MemberClient client,
      LongSupplier nanoTime,
      Consumer<String> onFailure) {
    this.onFailure = onFailure;
    this.group = group;
    this.client = client;
    this.nanoTime = nanoTime;
    this.roundAt = nanoTime.getAsLong() - ROUND_NANOS;
  }

  /** Why a store cannot join: its build cannot read what the others may write. */
  public static Optional<PlacementError> refusalOfOldBuild(Envelope envelope, ClusterImage image) {
    return envelope.getFeatureLevel() >= image.featureLevel()
        ? Optional.empty()
        : Optional.of(PlacementErrors.of(
            PlacementError.Code.INVALID,
            "the cluster has feature level " + image.featureLevel() + ", this store supports "
                + envelope.getFeatureLevel()
                + ": start it with the version that the other stores run"));
  }

  /** A store sent a heartbeat. */
  public synchronized void onHeartbeat(Envelope envelope) {
    forgetEarlierTerm();
    stores.put(
        new StoreId(envelope.getFromStore()),
        new Report(envelope.getFeatureLevel(), nanoTime.getAsLong()));
  }

  /** A store runs although its cluster may not be upgraded yet. */
  public void onRefusedHeartbeat(Envelope envelope) {
    if (isOfStoreBeforeUpgrade(envelope)
        && envelope.getClusterId() == group.image().clusterId()) {
      onHeartbeat(envelope);
    }
  }

  /** A store that starts repeats this request until its cluster is upgraded. */
  public void onMembersRequest(Envelope envelope) {
    if (isOfStoreBeforeUpgrade(envelope)
        && envelope.getFeatureLevel() >= Protocol.FEATURE_LEVEL_MIN) {
      synchronized (this) {
        forgetEarlierTerm();
        waiting.add(new StoreId(envelope.getFromStore()));
      }
    }
  }

  private boolean isOfStoreBeforeUpgrade(Envelope envelope) {
    ClusterImage image = group.image();
    return image.featureLevel() < Protocol.FEATURE_LEVEL_MIN
        && image.stores().containsKey(new StoreId(envelope.getFromStore()));
  }

  /** What was reported to an earlier leader may be about a process that was replaced since. */
  @GuardedBy("this")
  private void forgetEarlierTerm() {
    long current = group.log().leadership().term();
    if (term != current) {
      term = current;
      stores.clear();
      members.clear();
      waiting.clear();
      termBeganNanos = nanoTime.getAsLong();
      founders = null;
    }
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
    Optional<String> refusal = Optional.empty();
    synchronized (this) {
      long now = nanoTime.getAsLong();
      roundDue = now - roundAt >= ROUND_NANOS;
      if (roundDue) {
        roundAt = now;
      }
      forgetEarlierTerm();
      members.put(own, new Report(Protocol.FEATURE_LEVEL_MAX, now));
      Set<Long> all = MemberAddresses.ids(group.log().membership());
      if (image.featureLevel() >= Protocol.FEATURE_LEVEL_MIN) {
        next = FeatureLevelRule.next(image, all, levels(members), levels(stores));
      } else {
        UpgradeRule rule = new UpgradeRule(image, all, levels(members), levels(stores), waiting);
        refusal = rule.refusal();
        next = image.isFounded() && rule.mayRaise(now - termBeganNanos)
            ? OptionalLong.of(Protocol.FEATURE_LEVEL_MIN)
            : OptionalLong.empty();
      }
    }
    refusal.ifPresent(onFailure);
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
        .thenAccept(response -> onReport(member, response))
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

  private synchronized void onReport(long member, MembersResponse response) {
    // A server whose PD does not run yet responds too, without a term.
    if (response.getTerm() != 0) {
      members.put(
          member, new Report(response.getEnvelope().getFeatureLevel(), nanoTime.getAsLong()));
    }
  }
}
