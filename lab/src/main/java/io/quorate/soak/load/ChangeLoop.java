package io.quorate.soak.load;

import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.RegionId;
import io.quorate.proto.OperatorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Requests changes of regions, several at a time, until the wanted number has succeeded. Failed,
 * rejected and forgotten changes are counted and replaced by new random ones. Owned by one round.
 * Uses its own threads.
 */
public final class ChangeLoop implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int ENDED_LISTED = 256;

  /**
   * Number and kinds of the changes of a round.
   *
   * @param wanted number of changes that must succeed, or 0 for none
   * @param kinds kinds to select from. A kind that is listed twice is selected twice as often.
   * @param workers maximum number of concurrent changes
   * @param timeout timeout of one change
   * @param pause pause of each worker after a change
   */
  public record Quota(
      int wanted, List<Change> kinds, int workers, Duration timeout, Duration pause) {
    public Quota {
      kinds = List.copyOf(kinds);
    }
  }

  private final Quota quota;
  private final MapLoop map;
  private final RegionChangeGenerator draw;
  private final Disturbances disturbances;
  private final ChannelFactory channels =
      new ChannelFactory(TransportConfig.defaults(), "changes-io");
  private final PlacementClient placement;
  private final RepeatedSteps steps = new RepeatedSteps();
  private final Map<String, Long> counts = new TreeMap<>();
  /**
   * Regions with a running change. A second change of the same region would cancel the first one.
   */
  private final Set<RegionId> taken = ConcurrentHashMap.newKeySet();

  private int done;

  /** Starts the workers. Each change is recorded as a disturbance. */
  public ChangeLoop(
      String pdAddresses,
      Quota quota,
      MapLoop map,
      RegionChangeGenerator draw,
      Disturbances disturbances,
      long seed) {
    this.quota = quota;
    this.map = map;
    this.disturbances = disturbances;
    this.draw = draw;
    this.placement = PlacementClient.connect(
        PlacementClientConfig.defaults(Endpoint.parseList(pdAddresses), 0), channels);
    SplittableRandom seeds = new SplittableRandom(seed);
    for (int number = 0; quota.wanted() > 0 && number < quota.workers(); number++) {
      SplittableRandom random = seeds.split();
      steps.start("changes-" + number, Duration.ZERO, iteration -> change(random));
    }
  }

  private void change(SplittableRandom random) {
    Change kind = quota.kinds().get(random.nextInt(quota.kinds().size()));
    Optional<RegionChangeGenerator.Drawn> drawn =
        isDone() ? Optional.empty() : draw.draw(kind, map.regions(), map.serving(), random);
    if (drawn.isEmpty() || !taken.add(drawn.get().region())) {
      steps.park(POLL_INTERVAL);
      return;
    }
    Runnable end = disturbances.begin();
    try {
      List<OperatorStatus> ordered = order(placement.admin(), drawn.get()).join();
      count(kind, ordered.isEmpty() ? "refused" : await(ordered.get(0)));
    } catch (PlacementException | CompletionException e) {
      count(kind, "refused");
      steps.park(POLL_INTERVAL);
    } finally {
      end.run();
      taken.remove(drawn.get().region());
    }
    steps.park(quota.pause());
  }

  private static CompletableFuture<List<OperatorStatus>> order(
      AdminClient admin, RegionChangeGenerator.Drawn drawn) {
    return switch (drawn.change()) {
      case SPLIT -> admin.split(List.of(drawn.key()), false);
      case MERGE -> admin.merge(drawn.region());
      case TRANSFER -> admin.transferLeader(drawn.region(), drawn.to());
      case MOVE -> admin.movePeer(drawn.region(), drawn.from(), drawn.to());
    };
  }

  /**
   * Waits for the end of the change and returns its result. A new PD leader does not know the
   * change.
   */
  private String await(OperatorStatus ordered) {
    long deadline = System.nanoTime() + quota.timeout().toNanos();
    while (!steps.isStopped() && System.nanoTime() - deadline < 0) {
      steps.park(POLL_INTERVAL);
      try {
        Optional<OperatorStatus> now = placement.admin().listOperators(ENDED_LISTED).join().stream()
            .filter(operator -> operator.getNumber() == ordered.getNumber()
                && operator.getRegionId() == ordered.getRegionId())
            .findFirst();
        if (now.isEmpty()) {
          return "forgotten";
        }
        if (now.get().getState() != OperatorStatus.State.RUNNING) {
          return now.get().getState().name().toLowerCase(Locale.ROOT);
        }
      } catch (PlacementException | CompletionException e) {
        // There is no PD leader at the moment: try again.
        steps.park(POLL_INTERVAL);
      }
    }
    return steps.isStopped() ? "abandoned" : "unended";
  }

  private synchronized void count(Change kind, String how) {
    String name = kind.name().toLowerCase(Locale.ROOT);
    counts.merge("changes_" + name + "_" + how, 1L, Long::sum);
    if (how.equals("success")) {
      done++;
      counts.merge("changes", 1L, Long::sum);
    }
  }

  public synchronized boolean isDone() {
    return done >= quota.wanted();
  }

  /** Returns the number of changes by kind and result. "changes" counts all that succeeded. */
  public synchronized Map<String, Long> counts() {
    return new TreeMap<>(counts);
  }

  /** Stops requesting changes. Running changes continue, but their results are not recorded. */
  public void stop() {
    steps.stop();
  }

  /** Returns the unexpected exceptions of the workers. */
  public List<String> failures() {
    return steps.failures();
  }

  @Override
  public void close() {
    stop();
    placement.close();
    channels.close();
  }
}
