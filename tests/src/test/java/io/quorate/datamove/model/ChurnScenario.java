package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.PutOptions;
import io.quorate.client.QuorateException;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.watch.WatchOptions;
import io.quorate.datamove.Background;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.pauses.Pauses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * A course for late threads: a steady {@link Load}, which watches join all the time. A race needs
 * both of its sides often, and {@link Scenario} has only a few changes and clients per seed. The
 * checks are the same. Used once.
 */
final class ChurnScenario {
  private static final Set<Feature> DRAWN = Set.of(
      Feature.ETCD_API,
      Feature.COUNTERS,
      Feature.APPENDS,
      Feature.TIMES_TO_LIVE,
      Feature.LEASES,
      Feature.DELETIONS,
      Feature.SHORT_TIMEOUTS);

  /**
   * Watches that replace each other.
   *
   * @param open number that are open at a time
   * @param everyMillis pause before the next one joins
   * @param maxBehind most revisions by which one starts in the past
   */
  private record Watchers(int open, int everyMillis, int maxBehind) {}

  /** What runs at the same time. Both together would leave each too little CPU. */
  enum Load {
    /** Regions change all the time, and watches read their past. */
    CHANGES(8, 0, 2, List.of(new Watchers(24, 30, 1_000), new Watchers(16, 300, 1))),

    /** Many small writes, which are applied in batches and followed by live watches. */
    WRITES(2, 24, 0, List.of(new Watchers(16, 300, 1)));

    private final int clients;
    private final int writers;
    private final int operators;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Watchers> watchers;

    Load(int clients, int writers, int operators, List<Watchers> watchers) {
      this.clients = clients;
      this.writers = writers;
      this.operators = operators;
      this.watchers = watchers;
    }
  }

  private final Run run;
  private final ChangeLog log;
  private final Workload workload;
  private volatile boolean running = true;

  private ChurnScenario(Run run, ChangeLog log) {
    this.run = run;
    this.log = log;
    this.workload = new Workload(run, log::revision);
  }

  static void run(long seed, Path directory, Coverage coverage, Load load, Duration duration) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    Set<Feature> features = EnumSet.of(Feature.TRANSACTIONS);
    Feature.draw(seed, random).stream().filter(DRAWN::contains).forEach(features::add);
    Pauses.setEnabled(false);
    try (ModelCluster cluster = new ModelCluster(directory.resolve("cluster"), features, random)) {
      // Otherwise most merges would wait for moves.
      cluster
          .client()
          .placement()
          .admin()
          .pauseScheduler("balance-region-scheduler", Duration.ZERO)
          .join();
      History history = new History();
      long first = touch(cluster);
      history.acknowledged(first);
      Run run = new Run(features, cluster, history, coverage, directory, first);
      try (ChangeLog log = new ChangeLog(cluster.client(), WatchOptions.DEFAULT.from(first + 1))) {
        long last = new ChurnScenario(run, log).play(random, load, duration);
        new HistoryCheck(history, List.of(), log.upTo(last), coverage).run();
      }
    }
  }

  private static long touch(ModelCluster cluster) {
    return cluster
        .client()
        .blocking()
        .put(Bytes.utf8("z"), Bytes.EMPTY, PutOptions.DEFAULT.withTimeout(Run.TIMEOUT))
        .revision();
  }

  /** Returns a revision after all changes. */
  private long play(Random random, Load load, Duration duration) {
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    random
        .longs(load.clients)
        .forEach(
            seed -> threads.add(start(() -> workload.client(new Random(seed), () -> running))));
    LongAdder writes = new LongAdder();
    for (long seed : random.longs(load.writers).toArray()) {
      threads.add(start(() -> writes.add(workload.writer(new Random(seed), () -> running))));
    }
    random
        .longs(load.operators)
        .forEach(seed -> threads.add(start(() -> changeRegions(new Random(seed)))));
    for (Watchers kind : load.watchers) {
      long seed = random.nextLong();
      threads.add(start(() -> watch(kind, new Random(seed))));
    }
    long end = System.nanoTime() + duration.toNanos();
    Set<Coverage.Path> needed =
        load.operators == 0 ? Set.of() : Set.of(Coverage.Path.SPLIT, Coverage.Path.MERGE);
    Pauses.setEnabled(true);
    try {
      Run.eventually("a split and a merge")
          .atMost(duration.plus(Run.TIMEOUT))
          .until(() -> threads.stream().anyMatch(CompletableFuture::isDone)
              || log.hasEnded()
              || (System.nanoTime() - end > 0
                  && Collections.disjoint(run.coverage().missing(), needed)));
    } finally {
      Pauses.setEnabled(false);
      running = false;
      threads.forEach(CompletableFuture::join);
    }
    IntStream.rangeClosed(1, ModelCluster.STORES).forEach(run.cluster()::assertHealthy);
    assertThat(writes.sum()).as("acknowledged writes").isGreaterThanOrEqualTo(load.writers);
    return touch(run.cluster());
  }

  private static CompletableFuture<Void> start(Background.Task task) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            task.run();
          } catch (Exception e) {
            throw new CompletionException(e);
          }
        },
        runnable -> new Thread(runnable).start());
  }

  /** Keeps the regions few, so that each watch is likely to meet a change. */
  private void changeRegions(Random random) throws InterruptedException {
    Disturbances disturbances = new Disturbances(run, random, workload);
    while (running) {
      try {
        disturbances.countFinishedOperators();
        int regions = run.cluster().client().placement().listRegions().join().size();
        if (random.nextInt(12) == 0) {
          disturbances.move();
        } else if (regions > 2 + random.nextInt(3)) {
          disturbances.merge();
        } else {
          disturbances.split();
        }
      } catch (QuorateException | PlacementException | CompletionException e) {
        // The region is busy. The pause limits the load.
        Thread.sleep(50);
      }
    }
  }

  private void watch(Watchers kind, Random random) throws InterruptedException {
    Queue<DrawnWatch> open = new ArrayDeque<>();
    Requests requests = new Requests(random, run.features(), () -> 0);
    while (running) {
      long after = Math.max(run.firstRevision(), log.revision() - random.nextInt(kind.maxBehind()));
      KeyRange range = requests.anyRange();
      DrawnWatch watch = new DrawnWatch(range, after + 1, random);
      watch.open(
          run.cluster().client(),
          random.nextInt(4) == 0 ? WatchOptions.DEFAULT : WatchOptions.DEFAULT.withAnyReplica());
      watch.read();
      open.add(watch);
      if (open.size() > kind.open()) {
        verify(open.remove());
      }
      // Limits the load.
      Thread.sleep(kind.everyMillis());
    }
    open.forEach(this::verify);
  }

  private void verify(DrawnWatch watch) {
    watch.leave();
    watch.assertEquals(log);
    assertThat(watch.end()).isEqualTo("left");
  }
}
