package io.quorate.soak.load;

import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteOptions;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.history.SeenTxn;
import io.quorate.history.SeenTxn.Outcome;
import io.quorate.history.SeenTxn.Step;
import io.quorate.history.StrictSerializability;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Runs clients with transactions over many regions. Some clients are closed or paused during a
 * transaction. Afterwards the results of all transactions are checked. Owned by one round. Uses its
 * own threads.
 */
public final class TxnLoop implements AutoCloseable {
  private static final Duration REQUEST = Duration.ofSeconds(10);
  private static final Duration BEGIN = Duration.ofMinutes(2);
  private static final Duration ATTEMPT = Duration.ofMillis(1500);
  /** Maximum lifetime of a client that is closed at a random time. */
  private static final Duration LIFE = Duration.ofSeconds(8);

  /**
   * Lock TTL of clients that may be closed. It is shorter than the pause of a store and than the
   * pause of the client.
   */
  private static final Duration SHORT_TTL = Duration.ofSeconds(1);

  private static final Duration STANDSTILL = Duration.ofMillis(1800);
  private static final double DIES = 0.02;
  private static final double STANDS_STILL = 0.002;

  /**
   * Maximum time that the locks of a closed client may exist: their TTL and some seconds of
   * tolerance.
   */
  private static final Duration LOCKS_MAX = Duration.ofSeconds(5);

  private static final int LOCKS_SHOWN = 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration SNAPSHOT_PAUSE = Duration.ofMillis(500);

  /** Maximum number of transactions per round. Their results are kept in memory until the check. */
  private static final int ROUND_MAX = 100_000;

  private final String pds;
  private final TxnKeys keys;
  private final TxnGenerator draw;
  private final AtomicLong ids = new AtomicLong();
  private final QuorateClient client;
  private final TxnSnapshots snapshots;
  private final RepeatedSteps threads = new RepeatedSteps();
  private final List<TxnRecord> records = new ArrayList<>();
  private final Map<String, Long> ends = new ConcurrentHashMap<>();

  /**
   * Starts the threads.
   *
   * @param threadCount number of threads whose client runs for the whole round
   * @param crashingClients number of threads whose clients are closed at random times and replaced
   * @param nextValue provides values that were never appended before
   */
  public TxnLoop(
      String pds,
      TxnKeys keys,
      int threadCount,
      int crashingClients,
      AtomicLong nextValue,
      long seed) {
    this.pds = pds;
    this.keys = keys;
    this.draw = new TxnGenerator(keys, seed & Long.MAX_VALUE, nextValue);
    this.client = QuorateClient.open(config());
    this.snapshots = new TxnSnapshots(client, keys, draw);
    try {
      begin();
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
    SplittableRandom seeds = new SplittableRandom(seed);
    for (int number = 0; number < threadCount; number++) {
      SplittableRandom random = seeds.split();
      start("txn-" + number, record -> step(client, record, random));
    }
    for (int number = 0; number < crashingClients; number++) {
      SplittableRandom random = seeds.split();
      start("txn-mortal-" + number, record -> life(record, random));
    }
    start("txn-snapshots", record -> {
      snapshots.check(record);
      threads.park(SNAPSHOT_PAUSE);
    });
  }

  private ClientConfig config() {
    return ClientConfig.of(pds).withTimeouts(REQUEST, ATTEMPT);
  }

  /**
   * Deletes the lists of earlier rounds. Creates the accounts and duties, which are kept for all
   * rounds, if they are missing.
   */
  private void begin() {
    // Use a long timeout: all processes may have started just now.
    try (QuorateClient patient =
        QuorateClient.open(ClientConfig.of(pds).withTimeouts(BEGIN, ATTEMPT))) {
      for (KeyRange range : keys.lists()) {
        patient.blocking().deleteRange(range, DeleteOptions.DEFAULT);
      }
      patient.blocking().transact(tx -> {
        draw.beginWith(tx);
        return true;
      });
    }
  }

  private void start(String name, Consumer<TxnRecord> loop) {
    TxnRecord record = new TxnRecord(ids);
    records.add(record);
    threads.start(name, Duration.ZERO, iteration -> {
      if (ids.get() >= ROUND_MAX) {
        threads.park(POLL_INTERVAL);
        return;
      }
      try {
        loop.accept(record);
      } catch (TxnGenerator.WrongState e) {
        record.violated("TransactionsSeeWholeStates: " + e.getMessage());
      } catch (RuntimeException e) {
        record.violated("NothingUnexpected: " + name + ": " + e);
      }
    });
  }

  private void step(QuorateClient with, TxnRecord record, SplittableRandom random) {
    int choice = random.nextInt(20);
    if (choice < 9) {
      run(with, record, "list", draw.lists(random));
    } else if (choice < 11) {
      run(with, record, "range", draw.ranges(random));
    } else if (choice < 13) {
      swap(with, record, draw.swap(random));
    } else if (choice < 18) {
      run(with, record, "transfer", draw.transfer(random));
    } else {
      run(with, record, "duty", draw.duty(random));
    }
  }

  /**
   * Runs one transaction. Each execution of its body is recorded as a separate transaction. All
   * executions except the last one are certainly aborted.
   */
  private void run(QuorateClient with, TxnRecord record, String kind, TxnGenerator.Body body) {
    List<List<Step>> runs = new ArrayList<>();
    // Measured outside the body, because the transaction's snapshot is older than the first line of
    // the body.
    long startedAt = System.nanoTime();
    Outcome outcome;
    try {
      with.blocking().transact(tx -> {
        if (!runs.isEmpty()) {
          record.ended(runs.get(runs.size() - 1), Outcome.ABORTED, startedAt);
          record.count("again");
        }
        List<Step> steps = new ArrayList<>();
        runs.add(steps);
        body.run(tx, steps);
        return true;
      });
      outcome = Outcome.COMMITTED;
    } catch (OutcomeUnknownException e) {
      outcome = Outcome.UNKNOWN;
    } catch (QuorateException e) {
      outcome = Outcome.ABORTED;
    }
    count(record, kind, outcome);
    if (!runs.isEmpty()) {
      record.ended(runs.get(runs.size() - 1), outcome, startedAt);
    }
  }

  private void swap(QuorateClient with, TxnRecord record, TxnGenerator.Swap swap) {
    List<Step> steps = new ArrayList<>();
    long startedAt = System.nanoTime();
    Outcome outcome;
    try {
      swap.run(with.blocking(), steps);
      outcome = Outcome.COMMITTED;
    } catch (OutcomeUnknownException e) {
      outcome = Outcome.UNKNOWN;
    } catch (QuorateException e) {
      outcome = Outcome.ABORTED;
    }
    count(record, "swap", outcome);
    record.ended(steps, outcome, startedAt);
  }

  private static void count(TxnRecord record, String kind, Outcome outcome) {
    String end = outcome.name().toLowerCase(Locale.ROOT);
    record.count(end);
    record.count(kind + "_" + end);
  }

  /**
   * Runs transactions with a client that is closed at a random time, whatever it is doing. Before
   * that, its coordinators may stop before any commit step, or pause there for longer than the lock
   * TTL.
   */
  private void life(TxnRecord record, SplittableRandom random) {
    QuorateClient crashing = QuorateClient.open(config()
        .withTransactions(TransactionLimits.defaults().withLockTtl(SHORT_TTL))
        .withCommitSteps(this::continues));
    long life = random.nextLong(LIFE.toNanos());
    Thread killer = DaemonThreads.unstarted(
        () -> {
          LockSupport.parkNanos(life);
          crashing.close();
        },
        "txn-killer");
    killer.start();
    long end = System.nanoTime() + life;
    while (!threads.isStopped() && System.nanoTime() - end < 0) {
      step(crashing, record, random);
    }
    record.count("clients_ended");
    try {
      killer.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns whether the coordinator executes the next commit step. Runs on an I/O thread of the
   * client, so a pause here stops the whole client.
   */
  private boolean continues(CommitStep step) {
    String name = step.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    double draw = ThreadLocalRandom.current().nextDouble();
    if (draw < DIES) {
      ends.merge("txn_died_before_" + name, 1L, Long::sum);
      return false;
    }
    if (draw < DIES + STANDS_STILL) {
      ends.merge("txn_stood_still_before_" + name, 1L, Long::sum);
      LockSupport.parkNanos(STANDSTILL.toNanos());
    }
    return true;
  }

  /**
   * Stops the threads after their current transactions, waits until all locks are removed, reads
   * all keys again, and checks the history.
   *
   * @param counts receives the counters by name
   * @param violations receives descriptions of the violations
   */
  public void stop(Map<String, Long> counts, List<String> violations) {
    threads.stop();
    counts.put("txn_locks_gone_ms_longest", awaitNoLocks(violations).toMillis());
    TxnRecord last = new TxnRecord(ids);
    records.add(last);
    snapshots.last(last);
    List<SeenTxn> all = new ArrayList<>();
    for (TxnRecord record : records) {
      all.addAll(record.seen());
      violations.addAll(record.violations());
      record.counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
    }
    counts.putAll(ends);
    long startedAt = System.nanoTime();
    StrictSerializability.anomalies(all)
        .forEach(what -> violations.add("TransactionsAreStrictlySerializable: " + what));
    counts.put("txn_judged", (long) all.size());
    counts.put("txn_judged_ms", Duration.ofNanos(System.nanoTime() - startedAt).toMillis());
  }

  /**
   * Waits until the locks of closed clients are removed. This must happen automatically after their
   * TTL.
   */
  private Duration awaitNoLocks(List<String> violations) {
    long startedAt = System.nanoTime();
    List<ForeignLock> locks = List.of();
    while (System.nanoTime() - startedAt < LOCKS_MAX.toNanos()) {
      try {
        locks = client.locks(keys.whole(), LOCKS_SHOWN).join();
        if (locks.isEmpty()) {
          return Duration.ofNanos(System.nanoTime() - startedAt);
        }
      } catch (CompletionException e) {
        violations.add("LocksCanBeListed: " + e.getCause());
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    violations.add("NoLockStays: locks left after " + LOCKS_MAX + ": " + locks);
    return LOCKS_MAX;
  }

  @Override
  public void close() {
    threads.cancel();
    client.close();
  }
}
