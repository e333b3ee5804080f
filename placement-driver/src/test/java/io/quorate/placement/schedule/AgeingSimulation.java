package io.quorate.placement.schedule;

import static io.quorate.placement.schedule.SimAgeingStores.COMPACTION_NANOS;
import static io.quorate.placement.schedule.SimAgeingStores.MIB;
import static io.quorate.placement.schedule.SimAgeingStores.SLOTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.BootstrapPlan;
import io.quorate.placement.cluster.BootstrapRegion;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.Compact;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.RecordRevisionTime;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.history.TimeMap;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.PlacementCommand;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A cluster with unequal disks under a constant load, like that of Kubernetes. Stores are away for
 * minutes or days, PD restarts, and data come and go. After each event PD must come to rest. In the
 * last third nothing happens, and none of PD's records may grow. {@code -Dageing.days=N} sets the
 * age.
 */
class AgeingSimulation {
  private static final int DAYS = Integer.getInteger("ageing.days", 3);
  private static final Duration BUSY_ROUND = Duration.ofSeconds(5);

  /** No divisor of the compaction's period, so that PD sees every phase of the history. */
  private static final Duration IDLE_ROUND = Duration.ofSeconds(67);

  /** Longer than PD waits before it replaces replicas and merges regions. */
  private static final Duration SETTLING = Duration.ofHours(4);

  private static final int FIRST_REGIONS = 32;
  private static final int BATCH_SLOTS = 24;
  private static final int SAMPLE_BYTES = 4 * Long.BYTES;
  private static final long REVISIONS_PER_COMPACTION = 100_000;

  private enum Event {
    REBOOT,
    ABSENCE,
    PD_RESTART,
    BATCH
  }

  @Seeds(1)
  void placementComesToRestAndNoRecordGrows(long seed) throws IllegalAccessException {
    new Cluster(seed).age(seed);
  }

  private static final class Cluster {
    private final Random random;
    private final SimAgeingStores stores;
    private SimPlacementLeader pd;
    private final int storeCount;
    private long now;
    private long compactions;
    private long operators;
    private double fullestDisk;

    Cluster(long seed) {
      random = new Random(seed);
      List<Long> capacities = new ArrayList<>(Collections.nCopies(3, 30_000 * MIB));
      capacities.add((8_000 + random.nextInt(8_000)) * MIB);
      for (int small = random.nextInt(2); small < 2; small++) {
        capacities.add((1_500 + random.nextInt(1_500)) * MIB);
      }
      storeCount = capacities.size();
      pd = new SimPlacementLeader(ClusterImage.EMPTY, () -> now);
      pd.record(new InitCluster(17, 1));
      for (int store = 1; store <= storeCount; store++) {
        pd.record(new RegisterStore(new StoreDescriptor(
            StoreId.NONE, store, "c:" + store, "p:" + store, Map.of(), StoreDescriptor.State.UP)));
      }
      pd.record(BootstrapPlan.plan(
          IntStream.range(1, FIRST_REGIONS)
              .mapToObj(region -> SimAgeingStores.key(region * SLOTS / FIRST_REGIONS))
              .toList(),
          List.copyOf(pd.image().stores().keySet()).subList(0, 3),
          3,
          0));
      stores = new SimAgeingStores(
          random,
          capacities,
          pd.image().founding().stream().map(BootstrapRegion::descriptor).toList());
    }

    void age(long seed) throws IllegalAccessException {
      settle("the start");
      List<Event> events = new ArrayList<>();
      while (now < Duration.ofDays(DAYS).toNanos() / 3 * 2) {
        if (events.isEmpty()) {
          events.addAll(List.of(Event.values()));
          Collections.shuffle(events, random);
        }
        play(events.remove(0));
      }

      long records = pd.records();
      int imageBytes = PlacementCodec.encodeImage(pd.image()).length;
      int samples = samples();
      assertThat(run(Duration.ofDays(DAYS).dividedBy(3)))
          .as("operators of old age")
          .isEmpty();
      // The times of revisions thin out, and grow with the logarithm of the age.
      int newSamples = Math.max(0, samples() - samples);
      assertThat(newSamples).isLessThan(100);
      // A disk's history has one period more or less, depending on the moment.
      assertThat(pd.records()).isLessThanOrEqualTo(records + storeCount);
      // Numbers become longer, too.
      assertThat(PlacementCodec.encodeImage(pd.image()).length)
          .isLessThanOrEqualTo(imageBytes + newSamples * SAMPLE_BYTES + Integer.BYTES * samples);
      System.out.printf(
          Locale.ROOT,
          "seed %d: %d days, %d operators, %d splits, %d records, fullest disk %.0f %%%n",
          seed,
          Duration.ofNanos(now).toDays(),
          operators,
          stores.splits(),
          records,
          100 * fullestDisk);
    }

    private void play(Event event) {
      int store = 1 + random.nextInt(storeCount);
      switch (event) {
        case REBOOT -> {
          stores.setUp(store, false);
          assertThat(run(Duration.ofMinutes(2 + random.nextInt(20))))
              .as("copies during a reboot")
              .allMatch(operator -> operator.idsWanted() == 0);
          stores.setUp(store, true);
        }
        case ABSENCE -> {
          stores.setUp(store, false);
          settle("the loss of store " + store);
          batch();
          restartPd();
          settle("a restart of PD without store " + store);
          stores.setUp(store, true);
        }
        case PD_RESTART -> restartPd();
        case BATCH -> batch();
      }
      settle(event + " of store " + store);
    }

    /** Writes data for some hours, which splits regions, and deletes them, which merges them. */
    private void batch() {
      int from = random.nextInt(SLOTS - BATCH_SLOTS);
      for (int slot = from; slot < from + BATCH_SLOTS; slot++) {
        stores.setLive(slot, slot + 1, 40 * MIB);
        run(Duration.ofMinutes(5));
        if (random.nextInt(2 * BATCH_SLOTS) == 0) {
          restartPd();
        }
      }
      stores.setLive(from, from + BATCH_SLOTS, random.nextInt(16) * MIB);
    }

    private void restartPd() {
      pd = new SimPlacementLeader(
          PlacementCodec.decodeImage(PlacementCodec.encodeImage(pd.image())), () -> now);
    }

    private void settle(String event) {
      String after = " after " + event + " on day " + Duration.ofNanos(now).toDays();
      run(SETTLING.dividedBy(2));
      stores.deleteSuperseded();
      run(SETTLING.dividedBy(2));
      Duration rest = Duration.ofHours(1 + random.nextInt(Math.min(48, DAYS)));
      assertThat(run(rest)).as("operators" + after).isEmpty();
      assertThat(stores.isWhole()).as("all regions are complete" + after).isTrue();
      assertThat(stores.staleReplicas()).as("stale replicas" + after).isZero();
      assertThat(fullestDisk).as("the fullest disk" + after).isLessThan(1);
    }

    /** Returns the operators that PD has started. */
    private List<Operator> run(Duration time) {
      List<Operator> started = new ArrayList<>();
      Duration round = BUSY_ROUND;
      for (long end = now + time.toNanos(); now < end; ) {
        now += round.toNanos();
        stores.advanceTo(now);
        compact();
        stores.heartbeats(round).forEach(this::onHeartbeat);
        stores.completeCopies();
        started.addAll(pd.round(stores::nextId));
        round = pd.execute(stores) ? BUSY_ROUND : IDLE_ROUND;
      }
      operators += started.size();
      return started;
    }

    private void onHeartbeat(HeartbeatRequest heartbeat) {
      StoreId store = new StoreId(heartbeat.getEnvelope().getFromStore());
      fullestDisk = Math.max(
          fullestDisk,
          (double) heartbeat.getStore().getUsedBytes() / heartbeat.getStore().getCapacityBytes());
      pd.onHeartbeat(heartbeat).stream()
          .filter(PlacementCommand::hasDestroy)
          .forEach(order -> stores.destroy(store, order.getDestroy()));
    }

    private void compact() {
      if (now / COMPACTION_NANOS > compactions) {
        long revision = ++compactions * REVISIONS_PER_COMPACTION;
        long millis = Duration.ofNanos(now).toMillis();
        pd.record(new ExtendRevisions(revision));
        pd.record(new RecordRevisionTime(new TimeMap.Sample(millis, revision, revision, millis)));
        pd.record(new Compact(revision - REVISIONS_PER_COMPACTION + 1, compactions));
      }
    }

    private int samples() {
      return pd.image().history().times().samples().size();
    }
  }
}
