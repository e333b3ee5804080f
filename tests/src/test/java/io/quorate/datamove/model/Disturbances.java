package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.datamove.Background;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.failure.DiskFailedException;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.OperatorStatus;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.LinkFault;
import io.quorate.store.StoreStartException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;
import org.rocksdb.RocksDBException;

/**
 * Changes the regions of a run's cluster and harms its processes, one at a time. Each method ends
 * with all of them running. Blocks.
 */
final class Disturbances {
  /** Acknowledged requests for which a fault lasts, unless it stops them. */
  private static final int REQUESTS_PER_FAULT = 60;

  private static final Duration MAX_WAIT = Duration.ofSeconds(3);

  private final Run run;
  private final Random random;
  private final Workload workload;
  private final EmbeddedCluster processes;
  private final AdminClient admin;

  /**
   * The operators that have not succeeded yet, by their numbers, which a restarted PD gives out
   * again.
   */
  private final Map<Long, Coverage.Path> running = new ConcurrentHashMap<>();

  Disturbances(Run run, Random random, Workload workload) {
    this.run = run;
    this.random = random;
    this.workload = workload;
    this.processes = run.cluster().processes();
    this.admin = run.cluster().client().placement().admin();
  }

  /** Returns the disturbances that the seed has switched on. */
  List<Background.Task> enabled() {
    Map<Feature, Background.Task> all = new EnumMap<>(Feature.class);
    all.put(Feature.SPLITS, this::split);
    all.put(Feature.MERGES, this::merge);
    all.put(Feature.MOVES, this::move);
    all.put(Feature.PAUSES, this::pause);
    all.put(Feature.ABSENCES, () -> stop(anyStore(), Coverage.Path.STORE_ABSENCE));
    all.put(Feature.CRASHES, () -> stop(anyStore(), Coverage.Path.STORE_CRASH));
    all.put(Feature.PD_RESTARTS, this::restartPd);
    all.put(Feature.LINK_FAULTS, this::harmLinks);
    all.put(Feature.CORRUPT_FILES, () -> {
      if (random.nextBoolean()) {
        // Otherwise a write usually finds the corruption before a get does.
        workload.pause(() -> corruptFiles(anyStore(), /* paused= */ true));
      } else {
        corruptFiles(anyStore(), /* paused= */ false);
      }
    });
    all.put(Feature.FAILING_WRITES, () -> {
      if (random.nextBoolean() && ImmutableFiles.areSupportedIn(run.directory())) {
        failWrites(anyStore());
      } else {
        removeDirectory(anyStore());
      }
    });
    all.keySet().retainAll(run.features());
    return List.copyOf(all.values());
  }

  /** Lets the clients work. */
  void awaitRequests() {
    int enough = run.history().done.size() + REQUESTS_PER_FAULT;
    awaitOrGiveUp(() -> run.history().done.size() >= enough);
  }

  private static boolean awaitOrGiveUp(Callable<Boolean> condition) {
    return awaitOrGiveUp(MAX_WAIT, condition);
  }

  private static boolean awaitOrGiveUp(Duration timeout, Callable<Boolean> condition) {
    try {
      Run.eventually("progress").atMost(timeout).until(condition);
      return true;
    } catch (ConditionTimeoutException e) {
      return false;
    }
  }

  private int anyStore() {
    return 1 + random.nextInt(ModelCluster.STORES);
  }

  private RegionDescriptor anyRegion() {
    List<Located> regions = run.cluster().client().placement().listRegions().join();
    return regions.get(random.nextInt(regions.size())).region();
  }

  void split() {
    operate(
        Coverage.Path.SPLIT,
        admin.split(List.of(Requests.key(random.nextInt(Requests.KEYS))), false));
  }

  void merge() {
    operate(Coverage.Path.MERGE, admin.merge(anyRegion().id()));
  }

  void move() {
    RegionDescriptor region = anyRegion();
    List<StoreId> stores = region.peers().stream().map(Peer::store).toList();
    StoreId holder = stores.get(random.nextInt(stores.size()));
    Optional<StoreId> free = IntStream.rangeClosed(1, ModelCluster.STORES)
        .mapToObj(StoreId::new)
        .filter(store -> !stores.contains(store))
        .findFirst();
    if (random.nextBoolean() && free.isPresent()) {
      operate(Coverage.Path.MOVE, admin.movePeer(region.id(), holder, free.get()));
    } else {
      operate(Coverage.Path.LEADER_TRANSFER, admin.transferLeader(region.id(), holder));
    }
  }

  /** Waits for an operator. One that takes longer runs on beside the next disturbance. */
  private void operate(Coverage.Path path, CompletableFuture<List<OperatorStatus>> started) {
    run.history().log(path.toString());
    List<Long> ids = started.join().stream().map(OperatorStatus::getNumber).toList();
    ids.forEach(id -> running.put(id, path));
    var _ = awaitOrGiveUp(() -> {
      countFinishedOperators();
      return !running.keySet().containsAll(ids);
    });
  }

  /** Counts the paths of the operators that have succeeded since the last call. */
  void countFinishedOperators() {
    if (running.isEmpty()) {
      return;
    }
    for (OperatorStatus operator : admin.listOperators(20).join()) {
      if (operator.getState() == OperatorStatus.State.SUCCESS) {
        Optional.ofNullable(running.remove(operator.getNumber()))
            .ifPresent(run.coverage()::reached);
      }
    }
  }

  /** Pauses the clients until regions sleep. */
  private void pause() throws Exception {
    run.history().log("pause of the clients");
    workload.pause(() -> {
      if (awaitOrGiveUp(run.cluster()::hasSleepingReplicas)) {
        run.coverage().reached(Coverage.Path.SLEEP);
      }
    });
  }

  private void stop(int store, Coverage.Path how) {
    run.cluster().assertHealthy(store);
    run.history().log(how + " of store " + store);
    if (how == Coverage.Path.STORE_CRASH) {
      // A failed database refuses all further writes, and closes without a sync.
      run.cluster()
          .engine(store)
          .database()
          .reportFailure(new RocksDBException("Input/output error"));
    }
    processes.killStore(store);
    awaitRequests();
    processes.startStore(store);
    run.coverage().reached(how);
  }

  /** Harms one to three links at once. */
  private void harmLinks() {
    FaultyNetwork network = run.cluster().network();
    boolean cut = false;
    try {
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        List<String> ends = new ArrayList<>(ModelCluster.NAMES);
        Collections.shuffle(ends, random);
        LinkFault fault =
            List.of(LinkFault.values()).get(random.nextInt(LinkFault.values().length));
        run.history().log(fault + " of the link from " + ends.get(0) + " to " + ends.get(1));
        fault.inject(network, ends.get(0), ends.get(1));
        run.coverage().reached(fault.isCut() ? Coverage.Path.CUT_LINK : Coverage.Path.SLOW_LINK);
        cut |= fault.isCut();
      }
      // A cut is noticed after about four seconds.
      if (cut && awaitOrGiveUp(MAX_WAIT.multipliedBy(2), run.cluster()::relaysCalls)) {
        run.coverage().reached(Coverage.Path.RELAY);
      }
      awaitRequests();
    } finally {
      network.heal();
    }
  }

  private void restartPd() {
    run.history().log("restart of PD");
    running.clear();
    run.cluster().restartPd();
    run.coverage().reached(Coverage.Path.PD_RESTART);
  }

  /** Makes writes to some files of a running store fail, also to those that it has open. */
  private void failWrites(int store) throws Exception {
    run.cluster().assertHealthy(store);
    double share = random.nextDouble(0.3, 1.3);
    List<Path> files = ImmutableFiles.list(run.cluster().database(store)).stream()
        .filter(file -> random.nextDouble() < share)
        .toList();
    run.history()
        .log("failing writes on store " + store + " to "
            + files.stream().map(Path::getFileName).toList());
    try {
      ImmutableFiles.set(files);
      awaitRequests();
      run.cluster().engine(store).database().flush();
    } catch (DiskFailedException e) {
      run.coverage().reached(Coverage.Path.STOP_BY_FAILED_WRITE);
    } finally {
      try {
        processes.killStore(store);
      } finally {
        ImmutableFiles.clear(run.cluster().database(store));
      }
      processes.startStore(store);
    }
  }

  /**
   * Takes the directory of a running store's database away, so that it can neither create nor open
   * a file.
   */
  private void removeDirectory(int store) throws IOException {
    run.cluster().assertHealthy(store);
    run.history().log("missing directory on store " + store);
    Path database = run.cluster().database(store);
    Path away = Files.move(database, run.directory().resolve("away"));
    // Otherwise a snapshot or a spooled response creates the directory again, and RocksDB writes
    // files there.
    Files.createFile(database);
    try {
      awaitRequests();
      run.cluster().engine(store).database().flush();
    } catch (DiskFailedException e) {
      run.coverage().reached(Coverage.Path.STOP_BY_MISSING_DIRECTORY);
    } finally {
      processes.killStore(store);
      Files.delete(database);
      Files.move(away, database);
      processes.startStore(store);
    }
  }

  /**
   * Starts a store with a changed byte in the first block of each data file of one family.
   * Afterwards the files are mended.
   */
  private void corruptFiles(int store, boolean paused) throws IOException {
    run.cluster().assertHealthy(store);
    String family = List.of("heads", "heads", "data", "changes", "lease").get(random.nextInt(5));
    run.history().log("corrupt files of " + family + " on store " + store);
    run.cluster().engine(store).database().flush();
    processes.killStore(store);
    List<Path> files = filesOf(store, family);
    flipFirstBlocks(files);
    try {
      processes.startStore(store);
      transferLeadersTo(store);
      workload.gets(IntStream.range(0, Requests.KEYS).mapToObj(Requests::key).toList());
      if (!paused) {
        awaitRequests();
      }
      if (run.cluster().store(store).failure().isDone()) {
        run.coverage().reached(Coverage.Path.STOP_BY_CORRUPT_FILE);
      }
    } catch (IllegalStateException | StoreStartException refused) {
      assertThat(refused).hasMessageContaining(".sst");
    } finally {
      processes.killStore(store);
      flipFirstBlocks(files);
      processes.startStore(store);
    }
  }

  /** Tries to make the store serve the gets of its regions. */
  private void transferLeadersTo(int store) {
    StoreId to = new StoreId(store);
    var _ = awaitOrGiveUp(() -> {
      List<Located> others = run.cluster().client().placement().listRegions().join().stream()
          .filter(each -> each.region().peerOn(to).isPresent())
          .filter(each -> !each.leader().equals(each.region().peerOn(to)))
          .toList();
      // PD refuses until it has a heartbeat of the store.
      others.forEach(each -> admin
          .transferLeader(each.region().id(), to)
          .exceptionally(refused -> List.of())
          .join());
      return others.isEmpty() || run.cluster().store(store).failure().isDone();
    });
  }

  private List<Path> filesOf(int store, String family) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(run.cluster().database(store), "*.sst")) {
      for (Path file : files) {
        // The end of the property with the family's name.
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("name" + family)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  private static void flipFirstBlocks(List<Path> files) throws IOException {
    for (Path path : files) {
      // RocksDB deletes the files of an interrupted compaction.
      if (Files.exists(path)) {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
          int first = file.read();
          file.seek(0);
          file.write(~first);
        }
      }
    }
  }
}
