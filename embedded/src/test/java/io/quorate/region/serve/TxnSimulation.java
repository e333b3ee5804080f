package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.concurrent.Futures;
import io.quorate.history.SeenTxn;
import io.quorate.history.SeenTxn.Append;
import io.quorate.history.SeenTxn.Outcome;
import io.quorate.history.SeenTxn.Read;
import io.quorate.history.SeenTxn.Step;
import io.quorate.history.StrictSerializability;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.Request;
import io.quorate.proto.ScanLocksRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.txn.TxnLoop;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs small transactions over two or three regions. The client's coordinators and lock resolvers
 * and the regions' hosts and state machines use simulated time, logs, oracle and connections.
 * Messages are lost, delayed, duplicated and reordered. Clients die at any step or pause for longer
 * than their lock TTL. Leaders change, stores crash, and regions are split and merged. At the end,
 * the history must be strictly serializable, and no lock may be left. After the last fault, new
 * transactions must commit within a bound.
 */
class TxnSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;

  /**
   * Time from the end of the last fault in which new transactions commit. The last late message may
   * lock a key for a dead client, and the transactions need a second after that lock has expired.
   */
  private static final long RECOVERY =
      SimWire.LATE_NANOS + TransactionLimits.defaults().lockTtl().toNanos() + SECOND;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  /** Two concurrent transactions without faults. Only the order of the messages is random. */
  @Seeds(100)
  void twoConflictingTransactionsWithoutFaults(long seed) {
    new Run(seed, 2, 1, false, false).play();
  }

  /** Three concurrent transactions with faults. */
  @Seeds(100)
  void threeTransactionsOnABadDay(long seed) {
    new Run(seed, 3, 1, true, false).play();
  }

  /** More transactions with faults, while regions are split and merged. */
  @Seeds(40)
  void manyTransactionsWhileRegionsChange(long seed) {
    new Run(seed, 4, 4, true, true).play();
  }

  /**
   * The same with a read of the whole range, after whose conflicts transactions reserve their keys.
   */
  @Seeds(20)
  void transactionsThatReserveRanges(long seed) {
    Run run = new Run(seed, 4, 4, true, true);
    run.scans = true;
    run.play();
  }

  /** The same with a blind put of one common key, which becomes a last agent after a conflict. */
  @Seeds(20)
  void transactionsThatWriteOneCommonKey(long seed) {
    Run run = new Run(seed, 4, 4, true, true);
    run.common = true;
    run.play();
  }

  /**
   * Any message or client is held back for longer than every timeout, while the stores resolve
   * locks, delete records and collect garbage.
   */
  @Seeds(30)
  void outcomesHoldHoweverLateAMessageIs(long seed) {
    Run run = new Run(seed, 4, 6, true, seed % 2 == 0);
    run.late = true;
    run.common = seed % 3 == 0;
    run.play();
  }

  @Test
  void lastAgentsCommitWithoutFaults() {
    Run run = new Run(1, 6, 6, false, false);
    run.common = true;
    run.play();
    assertThat(run.lastAgents).isGreaterThan(6);
  }

  /** The same with a second common key and a log, which splits separate from the first key. */
  @Seeds(20)
  void transactionsThatWriteTwoCommonKeysAndALog(long seed) {
    Run run = new Run(seed, 4, 6, seed % 2 == 0, true);
    run.common = true;
    run.logs = true;
    run.play();
  }

  @Test
  void lastAgentsCarryAllHotWritesOfTheirRegion() {
    Run run = new Run(1, 6, 6, false, false);
    run.common = true;
    run.logs = true;
    run.play();
    assertThat(run.widestLastAgent).isEqualTo(3);
  }

  /**
   * Regression: the right region of an aborted merge stayed frozen forever. It received the result
   * only after the left region had been merged into a third one.
   */
  @Test
  void absorbingRegionReportsTheMergeOutcomesOfTheLeftRegion() {
    new Run(9602, 4, 4, true, true).play();
  }

  /** One run with its regions, clients and faults. */
  private static final class Run {
    private static final List<String> KEYS = List.of("b", "c", "y", "z");
    private static final String COMMON = "x";
    private static final String SECOND_COMMON = "y5";
    private static final String LOG = "y6/";
    private static final double ORACLE_LOSS = 0.02;
    private static final SimWire.Weather LATE_CLEANUP =
        new SimWire.Weather(0, 0.15, 0.05, 0, 3 * MILLISECOND, 30, 0.05);

    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegions cluster;
    private final boolean bad;
    private final boolean changesRegions;
    private final int clients;
    private final int each;
    private final List<SeenTxn> history = new ArrayList<>();
    private final List<SimWire> wires = new ArrayList<>();
    private long nextTxn;
    private long nextValue;
    private int busy;
    private boolean over;
    private boolean scans;

    /** Whether the run waits for the last late messages, and so begins nothing new. */
    private boolean draining;

    /** Whether each transaction also puts its first appended value under a common key. */
    private boolean common;

    /** Whether it also puts that value under a second common key, and appends it to a log. */
    private boolean logs;

    /** Whether messages and clients are held back for minutes, beside the stores' cleanup. */
    private boolean late;

    private final ReportedOutcomes outcomes = new ReportedOutcomes();
    private int lastAgents;
    private int widestLastAgent;

    Run(long seed, int clients, int each, boolean bad, boolean changesRegions) {
      this.clients = clients;
      this.each = each;
      this.bad = bad;
      this.changesRegions = changesRegions;
      scheduler = new SimScheduler(seed);
      oracle = new SimOracle(scheduler, bad ? ORACLE_LOSS : 0, 2 * MILLISECOND);
      cluster = new SimRegions(
          scheduler,
          oracle,
          bad ? SimFaults.bad() : SimFaults.none(),
          DISKS.next(),
          RegionHostConfig.defaults());
    }

    private Bytes key(String name) {
      return cluster.prefix.concat(Bytes.utf8(name));
    }

    void play() {
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      splitInTwo();
      for (int number = 1; number <= clients; number++) {
        Client client = new Client(number, bad);
        busy++;
        scheduler.after(scheduler.pick(0, 20 * MILLISECOND), () -> client.next(each));
      }
      if (bad) {
        scheduler.after(scheduler.pick(0, SECOND / 4), this::injectFault);
      }
      if (changesRegions) {
        scheduler.after(scheduler.pick(0, SECOND / 4), this::reshape);
      }
      if (late) {
        for (int store = 1; store <= cluster.stores(); store++) {
          new Reaper(store).scan();
        }
      }
      scheduler.runUntil(() -> busy == 0, 20 * SECOND);
      if (bad && !late) {
        requireProgressAfterFaults();
      }
      heal();
      if (late) {
        outliveLateMessages();
        requireProgressAfterFaults();
      } else {
        // The final reads are at different revisions, so a slow client must not commit between
        // them.
        scheduler.runUntil(() -> busy == 0, 20 * SECOND);
      }
      settle();
      queryAllOutcomes();
      evaluate();
    }

    private void splitInTwo() {
      for (int i = 0; cluster.groups.size() < 2 && i < 50; i++) {
        cluster.split(cluster.first.id(), List.of(key("m")));
        scheduler.runFor(SECOND / 5);
        cluster.electMissing();
        scheduler.runFor(SECOND / 20);
      }
      assertThat(cluster.groups).hasSizeGreaterThanOrEqualTo(2);
    }

    private void injectFault() {
      if (over) {
        return;
      }
      int draw = (int) scheduler.pick(0, 9);
      if (draw < 4) {
        var groups = List.copyOf(cluster.groups.values());
        groups.get(scheduler.random().nextInt(groups.size())).electAny();
      } else if (draw < 6) {
        oracle.failOver();
      } else {
        int victim = (int) scheduler.pick(1, cluster.stores());
        boolean allUp = true;
        for (int store = 1; store <= cluster.stores(); store++) {
          allUp &= cluster.isUp(store);
        }
        if (allUp) {
          cluster.crash(victim);
          scheduler.after(scheduler.pick(0, SECOND), () -> {
            if (!cluster.isUp(victim)) {
              cluster.start(victim);
            }
          });
          scheduler.after(SECOND / 10, cluster::electMissing);
        }
      }
      scheduler.after(scheduler.pick(SECOND / 50, SECOND / 2), this::injectFault);
    }

    private void reshape() {
      if (over) {
        return;
      }
      String at = KEYS.get(scheduler.random().nextInt(KEYS.size()));
      RegionDescriptor region = cluster.freshest(key(at));
      if (scheduler.chance(0.5)) {
        cluster.split(region.id(), List.of(key(at + (scheduler.chance(0.5) ? "" : "0"))));
      } else {
        cluster.join(region.id());
      }
      scheduler.after(scheduler.pick(SECOND / 20, SECOND / 2), this::reshape);
    }

    private void heal() {
      over = true;
      for (int round = 0; round < 6; round++) {
        scheduler.runFor(SECOND);
        startStoresAndLeaders();
      }
    }

    private void startStoresAndLeaders() {
      for (int store = 1; store <= cluster.stores(); store++) {
        if (!cluster.isUp(store)) {
          cluster.start(store);
        }
      }
      cluster.electMissing();
    }

    /**
     * Ends all faults. Two new clients then append to all keys, and so meet whatever the faults
     * have left. The logs and the oracle have their faults again in the checks that follow.
     */
    private void requireProgressAfterFaults() {
      over = true;
      wires.forEach(wire -> wire.weather = SimWire.Weather.CALM);
      cluster.setFaults(SimFaults.none());
      cluster.reliableMessages = true;
      oracle.lost = 0;
      List<Client> fresh = List.of(new Client(901, false), new Client(902, false));
      for (Client client : fresh) {
        busy++;
        client.appendsToAll = true;
        client.next(1);
      }
      long end = scheduler.nanos() + RECOVERY;
      while (scheduler.nanos() < end && !fresh.stream().allMatch(client -> client.gone)) {
        startStoresAndLeaders();
        scheduler.runFor(SECOND / 20);
      }
      assertThat(fresh.stream().map(client -> client.last))
          .as("CommitsAfterTheLastFault")
          .containsOnly(Outcome.COMMITTED);
      cluster.setFaults(SimFaults.bad());
      cluster.reliableMessages = false;
      oracle.lost = ORACLE_LOSS;
    }

    /** Runs until all clients have ended and their last messages have arrived. */
    private void outliveLateMessages() {
      // The versions of the common key are compared at the end.
      if (!common) {
        collectGarbage(new SimHistory(cluster, List.of()));
      }
      scheduler.runFor(SimLink.MAX_DELAY);
      draining = true;
      scheduler.runFor(SimLink.MAX_DELAY);
    }

    private void collectGarbage(SimHistory versions) {
      scheduler.after(scheduler.pick(SECOND, SimLink.MAX_DELAY), () -> {
        if (!draining) {
          versions.compact(oracle.revision());
          versions.clean();
          collectGarbage(versions);
        }
      });
    }

    private void queryAllOutcomes() {
      Client observer = new Client(1002, false);
      for (TransactionId id : outcomes.started()) {
        CompletableFuture<?> status = observer.calls.resolver().status(id, SimTxnCalls.never());
        assertThat(scheduler.runUntil(status::isDone, 30 * SECOND)).isTrue();
      }
    }

    /** Does the work of a store's {@code LockReaperLoop}, over a connection with late messages. */
    private final class Reaper {
      private final int store;
      private final LockResolver resolver;
      private final Set<TransactionId> running = new HashSet<>();

      Reaper(int store) {
        this.store = store;
        SimWire wire = new SimWire(cluster, LATE_CLEANUP, 2000L + store, new SimProcess(scheduler));
        wire.observe(outcomes::observe);
        this.resolver = new SimTxnCalls(wire, oracle.port(1), 2000L + store).resolver();
      }

      void scan() {
        cluster.hosts(store).forEach(host -> host.txns().overdue(64).forEach(this::clear));
        if (!draining) {
          scheduler.after(SECOND / 4, this::scan);
        }
      }

      private void clear(TxnLoop.Overdue txn) {
        TransactionId id = new TransactionId(txn.txn().toBytes(), txn.start(), txn.primary());
        if (running.add(id)) {
          Futures.onComplete(
              resolver.clear(id, txn.ranges(), txn.old(), SimTxnCalls.never()),
              (cleared, failure) -> running.remove(id));
        }
      }
    }

    /** Removes the locks of dead clients after their TTL, like the stores' background loops. */
    private void settle() {
      Client sweeper = new Client(1000, false);
      scheduler.runFor(TransactionLimits.defaults().lockTtl().toNanos());
      List<ForeignLock> locks = List.of();
      for (int round = 0; round < 20; round++) {
        locks = sweeper.locks();
        if (locks.isEmpty()) {
          return;
        }
        for (ForeignLock lock : locks) {
          Futures.ignore(sweeper
              .calls
              .resolver()
              .clear(lock.owner(), List.of(lock.range()), lock.isOld(), SimTxnCalls.never()));
        }
        scheduler.runFor(2 * SECOND);
        cluster.electMissing();
      }
      throw new AssertionError("locks stand for ever: " + locks);
    }

    private void evaluate() {
      Client reader = new Client(1001, false);
      boolean[] done = {false};
      // The simulation may also lose the oracle requests of this read.
      for (int tries = 0; tries < 20 && !done[0]; tries++) {
        boolean[] ended = {false};
        Futures.onComplete(reader.readAll(), (all, failure) -> {
          done[0] = failure == null;
          ended[0] = true;
        });
        scheduler.runUntil(() -> ended[0], 30 * SECOND);
      }
      assertThat(done[0]).as("the last look").isTrue();
      assertThat(StrictSerializability.anomalies(history)).isEmpty();
      if (common) {
        assertThat(versions(reader, COMMON))
            .as("each transaction wrote the common key once, at the revision of its other keys")
            .isEqualTo(firstAppends(reader));
      }
      if (logs) {
        assertThat(versions(reader, COMMON))
            .isEqualTo(versions(reader, SECOND_COMMON))
            .isEqualTo(logEntries(reader));
      }
      assertThat(history.stream().filter(txn -> txn.outcome() == Outcome.COMMITTED))
          .as("%s", history)
          .hasSizeGreaterThanOrEqualTo((bad ? 2 : clients * each) + 1);
      // Retry: some replicas may not yet have applied late entries. Real differences remain.
      for (int round = 0; round < 5; round++) {
        scheduler.runFor(2 * SECOND);
        if (cluster.sums(2).equals(cluster.sums(1)) && cluster.sums(3).equals(cluster.sums(1))) {
          return;
        }
      }
      for (int store = 2; store <= cluster.stores(); store++) {
        assertThat(cluster.sums(store)).as("ReplicasAreEqual").isEqualTo(cluster.sums(1));
      }
    }

    /** Returns the revisions at which the committed transactions appended their first values. */
    private Map<Long, Long> firstAppends(Client reader) {
      Map<Long, Long> all = new HashMap<>();
      KEYS.forEach(name -> all.putAll(versions(reader, name)));
      Map<Long, Long> first = new HashMap<>();
      all.forEach((value, revision) -> first.merge(revision, value, Math::min));
      all.keySet().retainAll(first.values());
      return all;
    }

    /** Returns the revision of each entry of the log, by its value. */
    private Map<Long, Long> logEntries(Client reader) {
      CompletableFuture<RangeResult> read = reader.calls.range(
          KeyRange.prefix(key(LOG)), RangeOptions.DEFAULT, false, SimTxnCalls.never());
      assertThat(scheduler.runUntil(read::isDone, 30 * SECOND)).isTrue();
      return read.join().kvs().stream()
          .collect(Collectors.toMap(kv -> values(Optional.of(kv)).get(0), KeyValue::modRevision));
    }

    /** Returns the revision of each version of a key, by its last value. */
    private Map<Long, Long> versions(Client reader, String name) {
      Map<Long, Long> revisions = new HashMap<>();
      for (long at = 0; ; ) {
        CompletableFuture<RangeResult> read = reader.calls.range(
            KeyRange.single(key(name)), RangeOptions.DEFAULT.at(at), false, SimTxnCalls.never());
        assertThat(scheduler.runUntil(read::isDone, 30 * SECOND)).isTrue();
        Optional<KeyValue> version = read.join().kvs().stream().findFirst();
        if (version.isEmpty()) {
          return revisions;
        }
        List<Long> values = values(version);
        at = version.get().modRevision() - 1;
        assertThat(revisions.put(values.get(values.size() - 1), at + 1)).isNull();
      }
    }

    /** One client process, which runs transactions one after the other and may die at any time. */
    private final class Client {
      private final SimTxnCalls calls;
      private final TransactionClient transactions;
      private final SimWire wire;
      private final SimProcess process = new SimProcess(scheduler);
      private boolean gone;
      private boolean appendsToAll;

      /** Outcome of the last transaction that has ended. */
      private Outcome last = Outcome.UNKNOWN;

      Client(int number, boolean crashing) {
        SimWire.Weather weather = bad && crashing
            ? new SimWire.Weather(0.05, 0.15, 0.05, 0.05, 3 * MILLISECOND, 30, late ? 0.03 : 0)
            : SimWire.Weather.CALM;
        wire = new SimWire(cluster, weather, number, process);
        wire.observe(outcomes::observe);
        wires.add(wire);
        calls = new SimTxnCalls(wire, oracle.port(1), number);
        transactions = new TransactionClient(
            calls, calls.resolver(), TransactionLimits.defaults(), Duration.ofSeconds(10), step -> {
              if (step instanceof CommitStep.CommitPrimary commit && commit.revision() == 0) {
                lastAgents++;
                widestLastAgent =
                    Math.max(widestLastAgent, commit.part().writes().size());
              }
              return true;
            });
        if (crashing && late) {
          long still = scheduler.pick(0, SimLink.MAX_DELAY);
          scheduler.after(scheduler.pick(0, 20 * SECOND), () -> process.standStill(still));
          scheduler.after(SimLink.MAX_DELAY + 20 * SECOND, process::die);
        } else if (crashing && scheduler.chance(0.5)) {
          // Most clients die within the few round trips of a transaction.
          long life = scheduler.pick(0, scheduler.chance(0.8) ? 60 * MILLISECOND : 2 * SECOND);
          scheduler.after(life, process::die);
        } else if (crashing && scheduler.chance(0.3)) {
          // Pause the process for longer than its lock TTL, then continue as if nothing had
          // happened.
          long still =
              TransactionLimits.defaults().lockTtl().toNanos() + scheduler.pick(0, 2 * SECOND);
          scheduler.after(scheduler.pick(0, 60 * MILLISECOND), () -> process.standStill(still));
        }
      }

      void next(int left) {
        if (left == 0) {
          leave();
          return;
        }
        long id = ++nextTxn;
        List<List<Step>> runs = new ArrayList<>();
        long[] started = {scheduler.nanos()};
        int place = history.size();
        history.add(new SeenTxn(id, List.of(), Outcome.ABORTED, 0, 0));
        List<Integer> drawn = appendsToAll ? List.of(4, 5, 6, 7) : draw();
        Futures.onComplete(
            transactions.transact(
                tx -> {
                  List<Step> steps = new ArrayList<>();
                  runs.add(steps);
                  // The transaction may be committed from here on, whatever happens to this
                  // process.
                  history.set(
                      place, new SeenTxn(id, List.of(), Outcome.ABORTED, started[0], started[0]));
                  return scan(tx, steps)
                      .thenCompose(read -> body(tx, drawn, 0, steps))
                      .thenApply(done -> {
                        putCommonKey(tx, steps);
                        history.set(
                            place,
                            new SeenTxn(id, steps, Outcome.UNKNOWN, started[0], SeenTxn.NEVER));
                        return done;
                      });
                },
                SimTxnCalls.never()),
            (committed, failure) -> {
              if (!process.isAlive()) {
                return;
              }
              List<Step> steps = runs.isEmpty() ? List.of() : runs.get(runs.size() - 1);
              Outcome outcome = failure == null
                  ? Outcome.COMMITTED
                  : isUnknown(failure) ? Outcome.UNKNOWN : Outcome.ABORTED;
              last = outcome;
              history.set(
                  place,
                  new SeenTxn(
                      id,
                      steps,
                      outcome,
                      started[0],
                      outcome == Outcome.UNKNOWN ? SeenTxn.NEVER : scheduler.nanos()));
              scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> next(left - 1));
            });
        if (left == each) {
          // Dead clients are not waited for.
          watchOver();
        }
      }

      private void putCommonKey(Transaction tx, List<Step> steps) {
        for (Step step : steps) {
          if (common && step instanceof Append append) {
            tx.put(key(COMMON), text(List.of(append.value())));
            if (logs) {
              tx.append(key(LOG), text(List.of(append.value())));
              tx.put(key(SECOND_COMMON), text(List.of(append.value())));
            }
            return;
          }
        }
      }

      private void leave() {
        if (!gone) {
          gone = true;
          busy--;
        }
      }

      private void watchOver() {
        scheduler.after(SECOND / 10, () -> {
          if (!process.isAlive()) {
            leave();
          } else if (!over) {
            watchOver();
          }
        });
      }

      private static boolean isUnknown(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
          cause = cause.getCause();
        }
        return cause instanceof OutcomeUnknownException;
      }

      private CompletableFuture<Void> scan(Transaction tx, List<Step> steps) {
        return !scans
            ? CompletableFuture.allOf()
            : tx.range(KeyRange.of(key("b"), key("zz")), RangeOptions.DEFAULT)
                .thenAccept(found -> KEYS.forEach(name -> steps.add(new Read(
                    name,
                    values(found.kvs().stream()
                        .filter(kv -> kv.key().equals(key(name)))
                        .findFirst())))));
      }

      /**
       * Selects two to four steps. Each contains the number of the key and whether to append to it.
       */
      private List<Integer> draw() {
        List<Integer> steps = new ArrayList<>();
        for (int i = (int) scheduler.pick(2, 4); i > 0; i--) {
          steps.add((int) scheduler.pick(0, 2L * KEYS.size() - 1));
        }
        // Two appends to one key would be one version.
        return common ? steps.stream().distinct().limit(2).toList() : steps;
      }

      private CompletableFuture<Boolean> body(
          Transaction tx, List<Integer> drawn, int at, List<Step> steps) {
        if (at == drawn.size()) {
          return CompletableFuture.completedFuture(true);
        }
        String name = KEYS.get(drawn.get(at) % KEYS.size());
        return tx.get(key(name)).thenCompose(found -> {
          List<Long> values = new ArrayList<>(values(found));
          steps.add(new Read(name, values));
          if (drawn.get(at) >= KEYS.size()) {
            values.add(++nextValue);
            tx.put(key(name), text(values));
            steps.add(new Append(name, nextValue));
          }
          return body(tx, drawn, at + 1, steps);
        });
      }

      /** Runs a transaction that reads all keys. */
      CompletableFuture<Boolean> readAll() {
        long startedAt = scheduler.nanos();
        List<Step> steps = new ArrayList<>();
        return transactions
            .transact(tx -> body(tx, List.of(0, 1, 2, 3), 0, steps), SimTxnCalls.never())
            .thenApply(done -> history.add(
                new SeenTxn(++nextTxn, steps, Outcome.COMMITTED, startedAt, scheduler.nanos())));
      }

      /** Returns all existing locks. */
      List<ForeignLock> locks() {
        List<ForeignLock> found = new ArrayList<>();
        Bytes at = cluster.first.range().start();
        while (!at.equals(cluster.first.range().end())) {
          RegionDescriptor region = cluster.freshest(at);
          boolean[] done = {false};
          Futures.onComplete(
              wire.request(
                  at,
                  region.range(),
                  true,
                  Request.newBuilder()
                      .setScanLocks(ScanLocksRequest.newBuilder()
                          .setRange(Wire.range(region.range()))
                          .setLimit(1000))),
              (response, failure) -> {
                assertThat(failure).isNull();
                assertThat(response.hasScanLocks()).as("%s", response).isTrue();
                response.getScanLocks().getLocksList().stream()
                    .map(ForeignLock::of)
                    .forEach(found::add);
                done[0] = true;
              });
          assertThat(scheduler.runUntil(() -> done[0], 30 * SECOND))
              .as("locks of")
              .isTrue();
          at = region.range().end();
        }
        return found;
      }
    }

    private static List<Long> values(Optional<KeyValue> list) {
      return list.map(kv ->
              Arrays.stream(kv.value().toUtf8().split(",")).map(Long::parseLong).toList())
          .orElse(List.of());
    }

    private static Bytes text(List<Long> values) {
      return Bytes.utf8(values.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
  }
}
