package io.quorate.soak.watch;

import io.grpc.ManagedChannel;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.TxnOp;
import io.quorate.client.watch.WatchLimits;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.ChangeLoop;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.RegionChangeGenerator;
import io.quorate.soak.load.RepeatedSteps;
import io.quorate.soak.outage.ExpensiveLoad;
import io.quorate.soak.round.Findings;
import io.quorate.soak.round.Round;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs rounds of writers and resuming watchers with faults and changes of regions. At the end of
 * each round, the events of each watcher are compared with the stored history. Blocks the caller's
 * thread. The writers use their own threads.
 */
public final class WatchSoakLoop {
  private static final Duration FAILURE_PAUSE = Duration.ofMillis(50);
  private static final int CLIENTS = 3;
  /**
   * Watch buffer of one client. It is so small that slow watchers overflow it, and the events must
   * be sent again.
   */
  private static final long SMALL_BUFFER_BYTES = 64 << 10;

  private static final Duration CHANGE_PAUSE = Duration.ofMillis(300);
  private static final int CHANGES_MAX = 1_000_000;
  private static final int TXN_KEYS_MAX = 6;
  private static final Duration PROGRESS_PAUSE = Duration.ofMillis(50);

  /** Watches on the second stream of etcd's API. The first stream has one. */
  private static final int WATCHES_PER_STREAM = 6;

  /**
   * Load and faults of a round.
   *
   * @param writers number of writing threads
   * @param watchers number of watchers in addition to the watcher of all keys
   * @param length total duration of the writes
   * @param faults faults, distributed over this time
   * @param down duration of each fault
   * @param changes kinds of region changes, which run continuously one after the other; empty for
   *     none
   * @param timeout timeout until all watchers have received all events
   */
  public record Pace(
      int writers,
      int watchers,
      Duration length,
      List<Fault> faults,
      Duration down,
      List<Change> changes,
      Duration timeout) {
    public Pace {
      faults = List.copyOf(faults);
      changes = List.copyOf(changes);
    }
  }

  private final Processes processes;
  private final LoadKeys keys;

  public WatchSoakLoop(Processes processes, LoadKeys keys) {
    this.processes = processes;
    this.keys = keys;
  }

  public Findings round(long seed, Pace pace) {
    Random random = new Random(seed);
    AtomicLong resumes = new AtomicLong();
    Findings findings = new Findings();
    List<QuorateClient> clients = new ArrayList<>();
    List<Watcher> watchers = new ArrayList<>();
    List<ManagedChannel> stores = processes.stores().stream()
        .map(processes::address)
        .map(ExpensiveLoad::open)
        .toList();
    RepeatedSteps progress = new RepeatedSteps();
    try {
      for (int i = 0; i <= CLIENTS; i++) {
        ClientConfig config = ClientConfig.of(processes.pdAddresses());
        clients.add(QuorateClient.open(i == 0 ? config.withWatch(smallBuffer()) : config));
      }
      QuorateClient writer = clients.get(CLIENTS);
      long start = newest(writer, pace.timeout()) + 1;
      watch(clients.subList(0, CLIENTS), start, pace, resumes, watchers, random);
      List<EtcdWatchers> streams = List.of(
          watchByEtcd(stores, 1, start, watchers, random),
          watchByEtcd(stores, WATCHES_PER_STREAM, start, watchers, random));
      progress.start(
          "progress-requests",
          PROGRESS_PAUSE,
          iteration -> watchers.forEach(Watcher::requestProgress));
      write(writer, seed, pace, findings);
      long end = newest(writer, pace.timeout());
      findings.expect(
          () -> behind(watchers, end).isEmpty(),
          pace.timeout(),
          () ->
              "WatchGoesOn: " + behind(watchers, end) + " did not receive all events up to " + end);
      findings.violations().addAll(progress.failures());
      findings.counts().put("resumes", resumes.get());
      findings
          .counts()
          .put(
              "progress_notifications",
              streams.stream().mapToLong(EtcdWatchers::notifications).sum());
      evaluate(writer, watchers, start, end, findings);
      return findings;
    } finally {
      progress.stop();
      watchers.forEach(Watcher::close);
      stores.forEach(ManagedChannel::shutdownNow);
      clients.forEach(QuorateClient::close);
    }
  }

  /**
   * Returns the newest revision. Retries, because placement drivers may still be down or paused.
   */
  private static long newest(QuorateClient client, Duration timeout) {
    return Waits.retry(() -> client.snapshot().join().revision(), timeout);
  }

  private void watch(
      List<QuorateClient> clients,
      long start,
      Pace pace,
      AtomicLong resumes,
      List<Watcher> watchers,
      Random random) {
    for (int i = 0; i <= pace.watchers(); i++) {
      KeyRange range = range(i, random);

      WatchOptions options =
          i % 4 == 3 ? WatchOptions.DEFAULT.withAnyReplica() : WatchOptions.DEFAULT;
      ResumingWatcher watcher = new ResumingWatcher(
          clients,
          range,
          options,
          new WatchedRecord("watcher " + i + " of " + range, start),
          resumes,
          /* lazy= */ i % 5 == 4,
          random.nextLong());
      watchers.add(watcher);
      watcher.open();
    }
  }

  /** Returns all keys, one key or a prefix, in turn. */
  private KeyRange range(int watcher, Random random) {
    Bytes key = keys.bytes(random.nextInt(keys.count()));
    return watcher % 3 == 0
        ? keys.whole()
        : watcher % 3 == 1 ? KeyRange.single(key) : KeyRange.prefix(key.slice(0, 1));
  }

  private EtcdWatchers watchByEtcd(
      List<ManagedChannel> stores, int watches, long start, List<Watcher> watchers, Random random) {
    EtcdWatchers stream = new EtcdWatchers(stores);
    for (int i = 0; i < watches; i++) {
      KeyRange range = range(i, random);
      watchers.add(stream.add(
          range,
          new WatchedRecord("etcd watcher " + i + " of " + watches + " for " + range, start)));
    }
    return stream;
  }

  /** Number of writes by result. */
  private record Written(AtomicLong writes, AtomicLong transactions, AtomicLong unknown) {
    void into(Map<String, Long> counts) {
      counts.put("writes", writes.get());
      counts.put("transactions", transactions.get());
      counts.put("writes_not_acknowledged", unknown.get());
    }
  }

  private static WatchLimits smallBuffer() {
    WatchLimits usual = WatchLimits.defaults();
    return new WatchLimits(
        SMALL_BUFFER_BYTES, usual.revisionBytes(), usual.updateEvents(), usual.silence());
  }

  private void write(QuorateClient client, long seed, Pace pace, Findings findings) {
    long end = System.nanoTime() + pace.length().toNanos();
    Written writes = new Written(new AtomicLong(), new AtomicLong(), new AtomicLong());
    RepeatedSteps writers = new RepeatedSteps();
    for (int i = 0; i < pace.writers(); i++) {
      Random own = new Random(seed * 31 + i);
      writers.start("soak-writer-" + i, Duration.ZERO, iteration -> write(client, own, writes));
    }
    ChangeLoop.Quota quota = new ChangeLoop.Quota(
        pace.changes().isEmpty() ? 0 : CHANGES_MAX,
        pace.changes(),
        1,
        pace.timeout(),
        CHANGE_PAUSE);
    try (Round round = new Round(
        processes, seed, quota, RegionChangeGenerator.of(keys), pace.timeout(), findings)) {
      for (Fault fault : pace.faults()) {
        Waits.pause(pace.length().dividedBy(pace.faults().size() + 1));
        round.inject(fault, pace.down(), struck -> {});
      }
      Waits.pause(Duration.ofNanos(end - System.nanoTime()));
    } finally {
      writers.stop();
    }
    writes.into(findings.counts());
    findings.counts().put("faults", (long) pace.faults().size());
    findings.violations().addAll(writers.failures());
  }

  private void write(QuorateClient client, Random random, Written writes) {
    int number = random.nextInt(keys.count());
    Bytes key = keys.bytes(number);
    Bytes value = Bytes.utf8(Long.toHexString(random.nextLong()));
    try {
      int draw = random.nextInt(20);
      if (draw < 2) {
        client.blocking().delete(key);
      } else if (draw == 2) {
        // Neighbouring keys are in the same region, unless it was split between them.
        transact(client, List.of(number, (number + 1) % keys.count()), value);
        writes.transactions.incrementAndGet();
      } else if (draw == 3) {
        transact(client, anywhere(random), value);
        writes.transactions.incrementAndGet();
      } else {
        client.blocking().put(key, value);
      }
      writes.writes.incrementAndGet();
    } catch (QuorateException e) {
      // The outcome does not matter: the check compares the events with the stored history.
      writes.unknown.incrementAndGet();
      Waits.pause(FAILURE_PAUSE);
    }
  }

  private List<Integer> anywhere(Random random) {
    return random
        .ints(2 + random.nextInt(TXN_KEYS_MAX - 1), 0, keys.count())
        .distinct()
        .boxed()
        .toList();
  }

  private void transact(QuorateClient client, List<Integer> numbers, Bytes value) {
    TxnOp[] puts =
        numbers.stream().map(number -> TxnOp.put(keys.bytes(number), value)).toArray(TxnOp[]::new);
    client.blocking().txn().then(puts).commit();
  }

  private static List<String> behind(List<Watcher> watchers, long end) {
    return watchers.stream()
        .map(Watcher::record)
        .filter(record -> record.frontier() < end)
        .map(record -> record.name() + " at " + record.frontier())
        .toList();
  }

  private static void evaluate(
      QuorateClient client, List<Watcher> watchers, long start, long end, Findings findings) {
    List<String> violations = findings.violations();
    WatchHistoryCheck check = new WatchHistoryCheck(client);
    List<WatchedRecord.Received> all = watchers.get(0).record().received();
    try {
      check.againstReads(all, start, end);
    } catch (CompletionException e) {
      violations.add("could not read the history: " + e.getCause());
    }
    long events = 0;
    for (Watcher watcher : watchers) {
      check.alike(all, watcher.record(), watcher.range(), start, end);
      violations.addAll(watcher.record().violations());
      events += watcher.record().received().size();
      String failure = watcher.failure();
      if (failure != null) {
        violations.add("WatchGoesOn: " + failure);
      }
    }
    violations.addAll(check.violations());
    findings.counts().put("events", events);
    findings.counts().put("events_of_one", (long) all.size());
    findings.counts().put("history_reads", check.reads());
  }
}
