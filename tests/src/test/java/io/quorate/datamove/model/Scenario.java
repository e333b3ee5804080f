package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.watch.WatchOptions;
import io.quorate.datamove.Background;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.history.GcLoop;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionCounters;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The course of one seed: fill a cluster, disturb it under load, let it recover, and compare every
 * view with the model. Used once.
 */
final class Scenario {
  private static final int CLIENTS = 4;
  private static final int ROUNDS = 7;
  private static final String WATCH_BARRIER = "model-watch";

  private final Run run;
  private final Random random;
  private final Workload workload;
  private final RangeChecks ranges;
  private final BlockingClient client;
  private final ChangeLog log;
  private final Copies copies;
  private final EqualWatches watches;
  private final Optional<Neighbours> neighbours;
  private long compacted;

  private Scenario(Run run, Random random, ChangeLog log, Copies copies, EqualWatches watches) {
    this.watches = watches;
    this.run = run;
    this.random = random;
    this.workload = new Workload(run, log::revision);
    this.ranges = new RangeChecks(run, Run.TIMEOUT);
    this.client = run.cluster().client().blocking();
    this.log = log;
    this.copies = copies;
    this.neighbours =
        run.has(Feature.NAMESPACES) ? Optional.of(new Neighbours(run)) : Optional.empty();
    this.compacted = run.firstRevision();
  }

  private static Random random(long seed) {
    // The first numbers of Random are alike for neighbouring seeds.
    return new Random(new SplittableRandom(seed).nextLong());
  }

  /** Returns what the run of a seed switches on. */
  static Set<Feature> features(long seed) {
    return Feature.draw(seed, random(seed));
  }

  static void run(long seed, Path directory, Coverage coverage) {
    Random random = random(seed);
    Set<Feature> features = Feature.draw(seed, random);
    Origin origin = List.of(Origin.values()).get(random.nextInt(Origin.values().length));
    History history = new History();
    try (ModelCluster cluster = new ModelCluster(directory.resolve("cluster"), features, random)) {
      QuorateClient client = cluster.client();
      if (random.nextBoolean()) {
        // Garbage collection then meets the whole history in one pass.
        hold(client, "model", 0);
      }
      WatchOptions watch = WatchOptions.DEFAULT;
      if (features.contains(Feature.RETENTION)) {
        // The watch that gives the model its order must not miss a change.
        SetUpBarrier.hold(client, WATCH_BARRIER);
        watch = watch.withBelowCompacted();
      }
      List<KeyValue> initial = origin.fill(client, directory, random, coverage);
      long first = client.blocking().put(Bytes.utf8("z"), Bytes.EMPTY).revision();
      history.acknowledged(first);
      Run run = new Run(features, cluster, history, coverage, directory, first);
      try (ChangeLog log = new ChangeLog(client, watch.from(first + 1));
          Copies copies = new Copies(run);
          EqualWatches watches = new EqualWatches(run, log, random(~seed))) {
        long last = new Scenario(run, random, log, copies, watches).play();
        new HistoryCheck(history, initial, log.upTo(last), coverage).run();
      }
    } catch (Exception | AssertionError e) {
      String reason = e.toString().replaceAll("(.)\\1{20,}", "$1…");
      throw new AssertionError(
          "seed " + seed + " (repeat with -Dseed=" + seed + "): "
              + reason.substring(0, Math.min(reason.length(), 4_000)) + "\n" + origin + ", "
              + features + "\n" + String.join("\n", history.events),
          e);
    }
  }

  private static void hold(QuorateClient client, String name, long revision) {
    client
        .placement()
        .history()
        .hold(name, "model", revision, Duration.ofHours(1))
        .join();
  }

  /** Returns a revision after all changes. */
  private long play() throws Exception {
    workload.putQuietKeys();
    disturbUnderLoad();
    if (run.has(Feature.RETENTION)) {
      long automatic = run.cluster().endShortRetention();
      if (automatic > compacted) {
        compacted = automatic;
        run.coverage().reached(Coverage.Path.AUTOMATIC_COMPACTION);
      }
    }
    recover();
    underLoad(() -> ranges.followEndpoints(random, new Requests(random, run.features(), () -> 0)));
    watches.verify(putWatchedKey());
    if (neighbours.isPresent()) {
      neighbours.get().assertLeasesOutliveClone(workload, random);
    }
    awaitExpiries();
    new EveryOperation(run, workload).run();
    long end = touch();
    observeViews(end);
    copies.observe(end, random);
    copies.end();
    collectGarbage(end);
    observeViews(end);
    neighbours.ifPresent(Neighbours::assertUnchanged);
    compareCounters();
    new LoneRestart(run, ranges, 1 + random.nextInt(ModelCluster.STORES)).check(putWatchedKey());
    watchWithSmallAccounts();
    long last = touch();
    IntStream.rangeClosed(1, ModelCluster.STORES).forEach(run.cluster()::assertHealthy);
    return last;
  }

  private void disturbUnderLoad() throws Exception {
    Disturbances disturbances = new Disturbances(run, random, workload);
    List<Background.Task> actions = new ArrayList<>(disturbances.enabled());
    if (run.has(Feature.LARGE_VALUES)) {
      actions.add(() -> workload.reachLimits(random));
    }
    if (run.has(Feature.IMPORTS)) {
      actions.add(() -> workload.importRange(random));
    }
    if (run.has(Feature.BACKUP)) {
      actions.add(copies::backUp);
    }
    underLoad(() -> {
      for (int round = 0; round < ROUNDS; round++) {
        watches.change();
        disturbances.awaitRequests();
        attempt(disturbances::countFinishedOperators);
        if (run.has(Feature.COMPACTIONS)) {
          attempt(() -> compact(log.revision() - random.nextInt(2) * 100L));
        }
        if (run.has(Feature.RETENTION) && log.revision() > 0) {
          attempt(() -> hold(run.cluster().client(), WATCH_BARRIER, log.revision()));
        }
        if (round % 3 == 1 && neighbours.isPresent()) {
          attempt(
              random.nextBoolean()
                  ? neighbours.get()::disturb
                  : () -> neighbours.get().cloneAndDrop(random));
        }
        if (!actions.isEmpty()) {
          attempt(actions.get(random.nextInt(actions.size())));
        }
      }
    });
  }

  /** Runs a task while the clients act. */
  private void underLoad(Background.Task task) throws Exception {
    AtomicBoolean running = new AtomicBoolean(true);
    List<CompletableFuture<Void>> clients = random
        .longs(CLIENTS)
        .mapToObj(seed -> CompletableFuture.runAsync(
            () -> workload.client(new Random(seed), running::get),
            loop -> new Thread(loop).start()))
        .toList();
    try {
      task.run();
    } finally {
      running.set(false);
      clients.forEach(CompletableFuture::join);
    }
  }

  /** Runs last, since the watches of the copies could end, too. */
  private void watchWithSmallAccounts() throws Exception {
    Disturbances disturbances = new Disturbances(run, random, workload);
    watches.change();
    watches.exceedAccounts(touch());
    for (Background.Task action :
        List.<Background.Task>of(disturbances::split, disturbances::move)) {
      putWatchedKey();
      watches.change();
      attempt(action);
    }
    watches.verify(putWatchedKey());
  }

  /** Returns a revision that is at most that of the put, and above all earlier changes. */
  private long putWatchedKey() {
    long before = touch();
    Request put =
        Request.of(new Request.Put(Requests.key(0), Bytes.utf8("watched at " + before), 0, 0));
    assertThat(workload.send(new SdkDriver(client), put, Run.TIMEOUT)).isTrue();
    return before + 1;
  }

  /** Runs an action that an earlier disturbance may make fail. */
  private void attempt(Background.Task action) throws Exception {
    try {
      action.run();
    } catch (QuorateException | BackupException | PlacementException | CompletionException e) {
      run.history().log("failed: " + e.getMessage());
    }
  }

  private void compact(long revision) {
    if (revision > compacted) {
      compacted = revision;
      run.history().log("compaction at " + revision);
      client.compact(revision);
    }
  }

  /** Checks that every kind of request succeeds again. */
  private void recover() {
    run.cluster().processes().awaitReady(Run.TIMEOUT);
    Requests requests = new Requests(random, run.features(), () -> 0);
    for (int i = 0; i < 20; i++) {
      Request request = requests.next();
      assertThat(workload.send(new SdkDriver(client), request, Run.TIMEOUT))
          .as("%s after the disturbances", request)
          .isTrue();
    }
  }

  /** Returns when no key changes by itself any more. */
  private void awaitExpiries() {
    for (long lease : run.history().endingLeases) {
      // A revocation may not have arrived.
      run.cluster().client().leases().revoke(lease).exceptionally(ended -> null).join();
    }
    Run.eventually("keys expire")
        .ignoreException(UnavailableException.class)
        .until(() -> client.range(KeyRange.prefix(Bytes.utf8("k/"))).kvs().stream()
            .noneMatch(
                kv -> kv.ttlMillis() > 0 || run.history().endingLeases.contains(kv.lease())));
  }

  private long touch() {
    long revision = client
        .put(Bytes.utf8("z"), Bytes.EMPTY, PutOptions.DEFAULT.withTimeout(Run.TIMEOUT))
        .revision();
    run.history().acknowledged(revision);
    return revision;
  }

  private void observeViews(long end) {
    log.upTo(end);
    workload.gets(IntStream.range(0, Requests.KEYS).mapToObj(Requests::key).toList());
    workload.readPast(Requests.ALL, end);
    workload.readPast(Requests.ALL, compacted);
    client.leases().list().forEach(workload::listLease);
    long count = client.count(Requests.ALL);
    run.history()
        .observe(
            "count",
            model -> assertThat(count).isEqualTo(model.range(Requests.ALL, end).size()));
    try (ChangeLog again = new ChangeLog(
        run.cluster().client(), WatchOptions.DEFAULT.from(compacted).withAnyReplica())) {
      Differences.assertNone(again.between(compacted, end), log.between(compacted, end));
    }
    for (int store = 1; store <= ModelCluster.STORES; store++) {
      observeReplicas(store, end);
    }
  }

  /** Reads each replica of a store by itself: by a scan, and key by key through its index. */
  private void observeReplicas(int store, long end) {
    BlockingClient near = run.cluster().clientNear(store).blocking();
    RangeOptions local = RangeOptions.DEFAULT.withStale().at(end).withTimeout(Run.TIMEOUT);
    Stream.concat(
            Stream.of(Requests.ALL),
            IntStream.range(0, Requests.KEYS).mapToObj(key -> KeyRange.single(Requests.key(key))))
        .forEach(range ->
            workload.observe("read from store " + store, range, end, near.range(range, local)));
  }

  /** Compares the counters of every replica with a scan, while nothing changes them. */
  private void compareCounters() {
    for (int store = 1; store <= ModelCluster.STORES; store++) {
      StoreEngine engine = run.cluster().engine(store);
      Run.eventually("the counters on store " + store).untilAsserted(() -> {
        for (RegionHost replica : engine.regions()) {
          KeySizeHistogram scan = replica.measure(Long.MAX_VALUE);
          assertThat(replica.counters())
              .as("%s", replica.descriptor())
              .hasValue(new RegionCounters(
                  scan.keys(), scan.bytes(), scan.versions(), scan.storedBytes()));
        }
      });
    }
  }

  private void collectGarbage(long end) {
    compact(end);
    for (int store = 1; store <= ModelCluster.STORES; store++) {
      GcLoop gc = run.cluster().engine(store).history();
      Run.eventually("garbage collection on store " + store)
          .until(() -> (neighbours.isPresent()
                  ? gc.settledTargets().getOrDefault(1, 0L)
                  : gc.progress().settled())
              >= end);
      if (gc.progress().removed() > 0) {
        run.coverage().reached(Coverage.Path.COLLECTED_VERSIONS);
      }
    }
  }
}
