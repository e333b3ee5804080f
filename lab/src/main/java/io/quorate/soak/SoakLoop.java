package io.quorate.soak;

import io.quorate.client.ClientConfig;
import io.quorate.soak.check.History;
import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Op;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.ChangeLoop;
import io.quorate.soak.load.DirectReadLoop;
import io.quorate.soak.load.DirectRevisionLoop;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.load.LoadLoop;
import io.quorate.soak.load.RegionChangeGenerator;
import io.quorate.soak.load.TxnKeys;
import io.quorate.soak.load.TxnLoop;
import io.quorate.soak.round.Findings;
import io.quorate.soak.round.Round;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs rounds of load and faults on one cluster. Each round is checked as a history that starts
 * with the final state of the previous round. Blocks the caller's thread. The load uses its own
 * threads.
 */
public final class SoakLoop {
  /**
   * Duration of a stalled disk or a bad link, and the time within which every region must accept
   * puts again meanwhile.
   */
  private static final Duration STALL = Duration.ofSeconds(15);

  private static final Duration STALL_SILENCE_MAX = Duration.ofSeconds(10);

  /**
   * Number of values reserved for the oracle requests of a round, between the values of its puts.
   */
  private static final long REQUESTS_MAX = 100_000_000;

  /**
   * Load and timing of a round.
   *
   * @param threads number of threads that create load
   * @param pause pause of each thread between two requests, also for direct requests to stores and
   *     placement drivers
   * @param calm time without faults before the first fault and after each fault
   * @param down time that killed processes stay down and paused processes stay paused
   * @param recoveryMax maximum time until all regions serve requests again
   */
  public record Pace(
      int threads, Duration pause, Duration calm, Duration down, Duration recoveryMax) {
    /**
     * Creates a pace without pauses: each thread sends its next request directly after the
     * response.
     */
    public Pace(int threads, Duration calm, Duration down, Duration recoveryMax) {
      this(threads, Duration.ZERO, calm, down, recoveryMax);
    }
  }

  /**
   * Changes of regions during a round.
   *
   * @param wanted number of changes that must succeed, or 0 for none
   * @param kinds kinds to select from. A kind that is listed twice is selected twice as often.
   * @param workers maximum number of concurrent changes
   * @param timeout timeout for all changes after the last fault, and for the recovery of the
   *     cluster
   */
  public record Changes(int wanted, List<Change> kinds, int workers, Duration timeout) {
    public static final Changes NONE = new Changes(0, List.of(), 0, Duration.ZERO);

    public Changes {
      kinds = List.copyOf(kinds);
    }

    ChangeLoop.Quota quota() {
      return new ChangeLoop.Quota(wanted, kinds, workers, Duration.ofSeconds(60), Duration.ZERO);
    }
  }

  /**
   * Transactions over many regions in addition to the load.
   *
   * @param regions number of regions for the transactions, in addition to those of the load; 0 for
   *     no transactions
   * @param threads number of threads whose client runs for the whole round
   * @param mortals number of threads whose clients are closed at random times
   */
  public record Transactions(int regions, int threads, int mortals) {
    public static final Transactions NONE = new Transactions(0, 0, 0);

    Optional<TxnKeys> keys() {
      return regions == 0 ? Optional.empty() : Optional.of(new TxnKeys(regions));
    }

    /** Returns the split keys of the transactions' regions. */
    public List<String> splitKeys() {
      return keys().map(TxnKeys::splitKeys).orElse(List.of());
    }
  }

  private final Processes processes;
  private final LoadKeys keys;
  private final Pace pace;
  private final Changes changes;
  private final Transactions transactions;
  private final AtomicLong nextValue;
  private final List<Op> unsettled = new ArrayList<>();
  private List<Op> before;

  /**
   * Reads the current content of the cluster, which must be available.
   *
   * @param firstValue first value to put. It must be greater than all values of earlier runs.
   */
  public SoakLoop(Processes processes, LoadKeys keys, Pace pace, long firstValue) {
    this(processes, keys, pace, Changes.NONE, Transactions.NONE, firstValue);
  }

  /**
   * Like the constructor above, with transactions and with changes of regions. After each round
   * with changes, all replicas are compared.
   */
  public SoakLoop(
      Processes processes,
      LoadKeys keys,
      Pace pace,
      Changes changes,
      Transactions transactions,
      long firstValue) {
    this.processes = processes;
    this.keys = keys;
    this.pace = pace;
    this.changes = changes;
    this.transactions = transactions;
    this.nextValue = new AtomicLong(firstValue);
    this.before = check();
  }

  /**
   * Runs one round with these faults, one after the other. The seed determines the affected
   * processes.
   */
  public RoundReport round(long seed, List<Fault> faults) {
    List<Period> periods = new ArrayList<>();
    Findings findings = new Findings();
    List<String> violations = findings.violations();
    long startedAt = System.nanoTime();
    Seen seen;
    Random random = new Random(seed);
    String pds = processes.pdAddresses();
    long txnSeed = random.nextLong() & Long.MAX_VALUE;
    RegionChangeGenerator draw = new RegionChangeGenerator(keys, transactions.keys(), txnSeed);
    try (TxnLoop txns = transact(txnSeed);
        Round round =
            new Round(processes, seed, changes.quota(), draw, pace.recoveryMax(), findings);
        DirectReadLoop reads = new DirectReadLoop(
            pds, keys, round.map(), pace.pause(), changes.wanted() > 0, random.nextLong());
        DirectRevisionLoop oracle =
            new DirectRevisionLoop(pds, pace.pause(), nextValue.getAndAdd(REQUESTS_MAX));
        LoadLoop load =
            new LoadLoop(pds, keys, nextValue, pace.threads(), pace.pause(), random.nextLong())) {
      Clients clients = new Clients(load, reads, oracle);
      Waits.pause(pace.calm());
      for (Fault fault : faults) {
        long struckAt = System.nanoTime();
        round.inject(
            fault,
            mustBeBypassed(fault) ? STALL : pace.down(),
            struck -> periods.add(recover(clients, fault, struck, struckAt, findings)));
        Waits.pause(pace.calm());
      }
      ChangeLoop moves = round.changes();
      findings.expect(
          moves::isDone, changes.timeout(), () -> "ChangesGetDone: only " + moves.counts());
      moves.stop();
      if (txns != null) {
        txns.stop(findings.counts(), violations);
      }
      List<Op> ops = load.stop();
      seen = new Seen(
          ops, reads.stop(violations), oracle.stop(violations), reads.held(), load.failedReads());
      violations.addAll(load.unexpected());
    }
    Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
    if (changes.wanted() > 0) {
      SumsLoop.Sums sums = new SumsLoop(processes, changes.timeout()).run();
      findings.counts().put("regions_compared", sums.regions());
      violations.addAll(sums.wrong());
    }
    violations.addAll(evaluate(seen));
    List<RoundReport.Injection> strikes =
        periods.stream().map(period -> period.toInjection(seen.ops(), keys)).toList();
    violations.addAll(stallsThatStoppedWrites(strikes));
    return report(seed, took, seen, findings.counts(), strikes, violations);
  }

  private static boolean mustBeBypassed(Fault fault) {
    return fault.stallsDisk() || (fault.ofLink().isPresent() && !fault.holdsClients());
  }

  private static List<String> stallsThatStoppedWrites(List<RoundReport.Injection> strikes) {
    return strikes.stream()
        .filter(injection -> mustBeBypassed(injection.fault())
            && injection.silence().compareTo(STALL_SILENCE_MAX) > 0)
        .map(injection -> injection.fault() + " of " + injection.struck()
            + ": a region accepted no put for " + injection.silence())
        .toList();
  }

  private @Nullable TxnLoop transact(long seed) {
    return transactions
        .keys()
        .map(txnKeys -> new TxnLoop(
            processes.pdAddresses(),
            txnKeys,
            transactions.threads(),
            transactions.mortals(),
            nextValue,
            seed))
        .orElse(null);
  }

  /** Results of the clients of a round. */
  private record Seen(
      List<Op> ops, List<Op> direct, List<Op> requests, long heldReads, long failedReads) {}

  /**
   * Times of a fault, in monotonic nanoseconds: injected, reverted, leaders known, and puts
   * accepted everywhere.
   */
  private record Period(
      Fault fault, List<String> struck, long struckAt, long healedAt, long startedAt, long wellAt) {
    RoundReport.Injection toInjection(List<Op> ops, LoadKeys keys) {
      return new RoundReport.Injection(
          fault,
          struck,
          Silence.longest(ops, keys, struckAt, wellAt),
          Duration.ofNanos(startedAt - healedAt),
          Duration.ofNanos(wellAt - startedAt));
    }
  }

  private static RoundReport report(
      long seed,
      Duration took,
      Seen seen,
      Map<String, Long> changed,
      List<RoundReport.Injection> strikes,
      List<String> violations) {
    List<Op> ops = seen.ops();
    return new RoundReport(
        seed,
        took,
        count(ops, Op.Kind.PUT, Op.Outcome.OK),
        count(ops, Op.Kind.PUT, Op.Outcome.UNKNOWN),
        count(ops, Op.Kind.PUT, Op.Outcome.REFUSED),
        ops.stream().filter(op -> op.isRead() && op.snapshot() == 0).count(),
        ops.stream().filter(op -> op.isRead() && op.snapshot() > 0).count(),
        seen.direct().size(),
        seen.requests().size(),
        seen.heldReads(),
        seen.failedReads(),
        changed,
        strikes,
        violations);
  }

  /** Clients that run during a round. */
  private record Clients(LoadLoop load, DirectReadLoop reads, DirectRevisionLoop revisionLoop) {
    boolean inTouch(Processes processes, List<String> names, long since) {
      return names.stream()
          .allMatch(name -> (!processes.pds().contains(name)
                  || revisionLoop.inTouchSince(processes.address(name), since))
              && (!processes.stores().contains(name)
                  || reads.inTouchSince(processes.address(name), since)));
    }
  }

  private Period recover(
      Clients clients, Fault fault, List<String> struck, long struckAt, Findings findings) {
    long healedAt = System.nanoTime();
    clients.reads.setHurried(true);
    findings.expect(
        () -> clients.inTouch(processes, struck, healedAt),
        pace.recoveryMax(),
        () -> fault + " of " + struck + ": not all of them found a leader again");
    clients.reads.setHurried(false);
    long startedAt = System.nanoTime();
    findings.expect(
        () -> clients.load.everyRegionServedSince(healedAt),
        pace.recoveryMax(),
        () -> fault + " of " + struck + ": not every region accepts puts again");
    return new Period(fault, struck, struckAt, healedAt, startedAt, System.nanoTime());
  }

  private List<String> evaluate(Seen seen) {
    List<Op> all = new ArrayList<>(seen.ops());
    all.addAll(seen.direct());
    all.addAll(seen.requests());
    all.addAll(unsettled);
    List<Op> last = check();
    History history = new History(all, before, last);
    unsettled.clear();
    unsettled.addAll(history.unsettled());
    before = last;
    return Invariant.broken(history);
  }

  /** Reads all keys in one range over all regions. */
  private List<Op> check() {
    ClientConfig config = ClientConfig.of(processes.pdAddresses())
        .withTimeouts(pace.recoveryMax(), Duration.ofMillis(1500));
    return LoadLoop.readAll(config, keys);
  }

  private static long count(List<Op> ops, Op.Kind kind, Op.Outcome outcome) {
    return ops.stream()
        .filter(op -> op.kind() == kind && op.outcome() == outcome)
        .count();
  }

  /** Selects the faults of a round with the seed. */
  public static List<Fault> faults(long seed, int count, List<Fault> kinds) {
    Random random = new Random(seed);
    List<Fault> faults = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      faults.add(kinds.get(random.nextInt(kinds.size())));
    }
    return faults;
  }
}
