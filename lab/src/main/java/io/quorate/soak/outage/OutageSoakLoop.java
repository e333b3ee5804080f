package io.quorate.soak.outage;

import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.soak.check.History;
import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Op;
import io.quorate.soak.fault.ConnectionSilencer;
import io.quorate.soak.fault.DiskFiller;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.LoadLoop;
import io.quorate.soak.round.Findings;
import io.quorate.soak.time.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs normal clients together with expensive requests, while connections become silent and disks
 * become full. Then it checks the results of the normal clients. Blocks the caller's thread. Load
 * and faults use their own threads.
 */
public final class OutageSoakLoop {
  private static final Duration CLIENT_PAUSE = Duration.ofMillis(200);
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(60);
  /** Time with normal clients only, because newly started processes are slow at first. */
  private static final Duration WARM_UP = Duration.ofSeconds(15);

  private static final int CLIENTS = 2;
  /**
   * More than one thread, so that one slow request does not block the client's load on the region.
   */
  private static final int THREADS_PER_REGION = 2;
  /**
   * Starting the values at the clock time prevents a run from repeating the values of an earlier
   * run.
   */
  private static final long VALUES_PER_MILLI = 1_000_000;

  private static final int KEYS_PER_TXN = 100;
  private static final KeyRange LARGE = KeyRange.prefix(Bytes.utf8("0large/"));

  /**
   * Load and faults of a run.
   *
   * @param length duration of the load
   * @param largeKeys number of keys that the large ranges return
   * @param readers number of clients that read all keys in one range repeatedly
   * @param watchers number of watches over all keys whose events are never read
   * @param stormPause time between two bursts of large puts
   * @param silencePause time between two connections that become silent
   * @param silence time that a connection stays silent
   * @param full time that a disk stays full, and then the time that it has free space
   */
  public record Pace(
      Duration length,
      int largeKeys,
      int readers,
      int watchers,
      Duration stormPause,
      Duration silencePause,
      Duration silence,
      Duration full) {}

  /**
   * Processes, ports and disks of the cluster.
   *
   * @param running processes by name. None of them may exit during the run.
   * @param serverPorts ports of the servers, grouped by service
   * @param disks a directory on the separate file system of each store, by store name
   */
  public record Target(
      Processes processes,
      Map<String, ProcessHandle> running,
      List<List<Integer>> serverPorts,
      Map<String, Path> disks) {}

  private final Target target;
  private final LoadKeys keys;
  private final Pace pace;
  private final Consumer<String> log;

  /**
   * Prepares a run.
   *
   * @param log receives one line per fault
   */
  public OutageSoakLoop(Target target, LoadKeys keys, Pace pace, Consumer<String> log) {
    this.target = target;
    this.keys = keys;
    this.pace = pace;
    this.log = log;
  }

  /** Writes the initial keys, runs load and faults, and checks the results. */
  public OutageReport run(long seed) {
    Random random = new Random(seed);
    Findings found = new Findings();
    List<OutageReport.Client> clients = new ArrayList<>();
    List<long[]> fullDisks;
    fill();
    List<Op> before = LoadLoop.readAll(config(), keys);
    List<LoadLoop> loads = startClients(random);
    try {
      fullDisks = disturb(loads, random, found, clients);
    } finally {
      loads.forEach(LoadLoop::close);
    }
    List<Op> ops = clients.stream().flatMap(client -> client.ops().stream()).toList();
    found.violations().addAll(endedProcesses());
    found
        .violations()
        .addAll(Invariant.broken(new History(ops, before, LoadLoop.readAll(config(), keys))));
    found.violations().addAll(lostLargeKeys());
    return OutageReport.of(seed, clients, keys, fullDisks, found.counts(), found.violations());
  }

  private List<LoadLoop> startClients(Random random) {
    AtomicLong values = new AtomicLong(System.currentTimeMillis() * VALUES_PER_MILLI);
    return IntStream.range(0, CLIENTS)
        .mapToObj(client -> new LoadLoop(
            target.processes().pdAddresses(),
            keys,
            values,
            keys.regions() * THREADS_PER_REGION,
            CLIENT_PAUSE,
            random.nextLong()))
        .toList();
  }

  /** Runs the faults, and adds the results of the clients. Returns the periods with a full disk. */
  private List<long[]> disturb(
      List<LoadLoop> loads, Random random, Findings found, List<OutageReport.Client> clients) {
    long startedAt = System.nanoTime();
    Waits.pause(WARM_UP);
    List<String> stores =
        target.processes().stores().stream().map(target.processes()::address).toList();
    Map<String, DiskFiller> disks = target.disks().entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, disk -> new DiskFiller(disk.getValue())));
    try (ExpensiveLoad expensive = new ExpensiveLoad(stores, pace)) {
      OutageFaults faults = new OutageFaults(
          disks,
          new ConnectionSilencer(target.serverPorts(), new Random(random.nextLong())),
          pace,
          random.nextLong(),
          log);
      // After a process has exited, further results have no value.
      Waits.until(
          () -> !endedProcesses().isEmpty(),
          pace.length().minusNanos(System.nanoTime() - startedAt));
      faults.stop();
      expensive.stop();
      long healed = System.nanoTime();
      found.expect(
          () -> loads.stream().allMatch(load -> load.everyRegionServedSince(healed)),
          RECOVERY_MAX,
          () -> "after the last fault, not every region accepts puts");
      long ended = System.nanoTime();
      for (LoadLoop load : loads) {
        found.violations().addAll(load.unexpected());
        clients.add(new OutageReport.Client(load.stop(), load.outOfSpace(), startedAt, ended));
      }
      found.violations().addAll(expensive.violations());
      found.violations().addAll(faults.failures());
      found.counts().putAll(expensive.counts());
      found.counts().put("connections_silenced", (long) faults.silences());
      found.counts().put("disks_filled", (long) faults.fullDisks().size());
      return faults.fullDisks();
    }
  }

  private List<String> endedProcesses() {
    return target.running().entrySet().stream()
        .filter(process -> !process.getValue().isAlive())
        .map(process -> "process ended: " + process.getKey())
        .sorted()
        .toList();
  }

  private void fill() {
    try (QuorateClient client = QuorateClient.open(config())) {
      IntStream.range(0, (pace.largeKeys() + KEYS_PER_TXN - 1) / KEYS_PER_TXN)
          .parallel()
          .forEach(txn -> put(client, txn * KEYS_PER_TXN));
    }
  }

  private void put(QuorateClient client, int first) {
    TxnOp[] puts = IntStream.range(first, Math.min(first + KEYS_PER_TXN, pace.largeKeys()))
        .mapToObj(key -> TxnOp.put(
            LARGE.start().concat(Bytes.utf8(String.format(Locale.ROOT, "%010d", key))),
            Bytes.utf8("v" + key)))
        .toArray(TxnOp[]::new);
    client.blocking().txn().then(puts).commit();
  }

  private List<String> lostLargeKeys() {
    try (QuorateClient client = QuorateClient.open(config())) {
      long found = client.blocking().count(LARGE);
      return found == pace.largeKeys()
          ? List.of()
          : List.of("lost: only " + found + " of " + pace.largeKeys()
              + " keys of the large ranges exist");
    }
  }

  private ClientConfig config() {
    return ClientConfig.of(target.processes().pdAddresses())
        .withTimeouts(RECOVERY_MAX, Duration.ofSeconds(5));
  }
}
