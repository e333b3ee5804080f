package io.quorate.region.serve;

import static io.quorate.region.serve.SimLeases.MILLISECOND;
import static io.quorate.region.serve.SimLeases.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.txn.Transaction;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.raft.sim.SimFaults;
import io.quorate.region.serve.SimLeases.Client;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Goal: every request ends within a bound, whatever the others do. Method: clients of every kind
 * repeat their requests on few keys of three regions without a pause. The regions, the
 * coordinators, the lock resolver and the cleanup of leases are the real ones, on simulated time.
 */
class ProgressSimulation {
  /** An uncontended transaction over two regions takes about 30 ms. */
  private static final long BOUND = SECOND;

  /** Half of the time for which an unused turn holds up the others. */
  private static final long NO_STALL = SECOND / 5;

  /** The locks of a dead client last 3 s. A new leader may have started this time again. */
  private static final long RECOVERY = 4 * SECOND;

  private static final SimWire.Weather NETWORK =
      new SimWire.Weather(0, 0, 0, 0, 4 * MILLISECOND, 1500, 0);

  private static final int ACCOUNTS = 4;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(2)
  void everyKindOfRequestEndsBesideAllOthers(long seed) {
    Run run = new Run(seed);
    run.addAll();
    run.requireProgress(3 * BOUND, BOUND);
  }

  @Seeds(2)
  void everyKindOfRequestEndsAfterTheLastFault(long seed) {
    Run run = new Run(seed);
    run.addAll();
    int survivors = run.actors.size();
    run.addAll();
    for (Run.Actor victim : run.actors.subList(survivors, run.actors.size())) {
      run.sim.scheduler.runFor(run.sim.scheduler.pick(0, 60 * MILLISECOND));
      victim.client.process.die();
      if (run.sim.scheduler.chance(0.2)) {
        Bytes key = run.sim.key("" + (char) ('a' + run.sim.scheduler.pick(0, 3)));
        run.sim.cluster.group(run.sim.cluster.freshest(key).id()).electAny();
      }
    }
    run.actors.subList(survivors, run.actors.size()).clear();
    run.sim.cluster.electMissing();
    run.sim.scheduler.runFor(RECOVERY);
    run.requireProgress(2 * BOUND, BOUND);
  }

  @Seeds(2)
  void requestsForARangeOfOneRegionPassWritersThatNeverConflict(long seed) {
    Run run = new Run(seed);
    run.addOrders(seed % 2 == 0 ? 16 : 48);
    run.sim.scheduler.runFor(SECOND / 5);
    run.addRequestsForAllOrders();
    run.requireProgress(2 * BOUND, BOUND);
  }

  @Seeds(2)
  void revocationsAndTransactionsDoNotWaitForEachOther(long seed) {
    Run run = new Run(seed);
    run.addGroup();
    run.requireProgress(3 * BOUND, BOUND);
  }

  @Seeds(2)
  void aStandbyThatAlwaysFailsDoesNotStopTheLeader(long seed) {
    Run run = new Run(seed);
    run.addLeader();
    run.requireProgress(2 * SECOND, NO_STALL);
    long alone = run.tally("fenced write").done;
    run.addStandby(seed % 2 == 0);
    run.requireProgress(2 * SECOND, NO_STALL);
    assertThat(run.tally("fenced write").done).isGreaterThan(alone * 8 / 10);
  }

  /**
   * A standby whose poll races with a lock gets one turn. So a write takes at most its refused
   * attempt, that turn, and its next attempt. The oracle sends no slow messages here: they alone
   * triple the time of a write, and would hide a second turn.
   */
  @Seeds(2)
  void aStandbyDelaysAWriteOfTheLeaderAtMostOnce(long seed) {
    Tally alone = fencedWrites(seed, /* standby= */ false);
    Tally beside = fencedWrites(seed, /* standby= */ true);
    assertThat(beside.slowest).isLessThan(3 * alone.slowest);
    assertThat(beside.done).isGreaterThan(alone.done * 8 / 10);
  }

  @Seeds(2)
  void additionsBesideALogWaitOnlyForOtherKindsOfRequests(long seed) {
    Run logs = new Run(seed);
    logs.addEntries(/* counted= */ false);
    logs.requireProgress(SECOND, BOUND);
    Run run = new Run(seed);
    run.addEntries(/* counted= */ true);
    run.requireProgress(SECOND, BOUND);
    long alone = logs.tally("entry").done;
    run.requireProgress(SECOND, NO_STALL);
    assertThat(run.tally("entry").done).isGreaterThan(alone * 7 / 10);

    int adders = run.actors.size();
    run.addRequestsForTheCounter();
    run.requireProgress(2 * BOUND, BOUND);

    List<Run.Actor> others = run.actors.subList(adders, run.actors.size());
    others.forEach(actor -> actor.client.process.die());
    others.clear();
    run.sim.scheduler.runFor(RECOVERY);
    run.requireProgress(SECOND, NO_STALL);
    assertThat(run.tally("entry").done).isGreaterThan(alone * 7 / 10);
  }

  private static Tally fencedWrites(long seed, boolean standby) {
    Run run = new Run(seed);
    run.sim.oracle.slow = 0;
    run.addLeader();
    if (standby) {
      run.addStandby(seed % 2 == 0);
    }
    run.requireProgress(2 * SECOND, 100 * MILLISECOND);
    return run.tally("fenced write");
  }

  /** The requests of one kind since the start of a measurement. */
  private static final class Tally {
    long done;
    long slowest;
    final List<String> failures = new ArrayList<>();

    @Override
    public String toString() {
      return done + " in at most " + slowest / MILLISECOND + " ms" + failures;
    }
  }

  /** Region a has an index, b the orders, the members and the lock, c the results. */
  private static final class Run {
    final SimLeases sim;
    final List<Actor> actors = new ArrayList<>();
    private final KeyRange orders;
    private final Bytes lock;
    private final List<Long> wrongSums = new ArrayList<>();
    private Map<String, Tally> tallies = new TreeMap<>();
    private long measuredFrom;
    private int leases;

    Run(long seed) {
      sim = new SimLeases(seed, SimFaults.none(), DISKS);
      sim.start(List.of("b", "c"), NETWORK, () -> 0);
      orders = KeyRange.prefix(sim.key("b/orders/"));
      lock = sim.key("b/lock");
      sim.await(sim.client(NETWORK).put(lock, 0));
    }

    /** A client that repeats one request. */
    final class Actor {
      final Client client = sim.client(NETWORK);
      final String kind;
      final Function<Client, CompletableFuture<?>> request;
      long began;

      Actor(String kind, Function<Client, CompletableFuture<?>> request) {
        this.kind = kind;
        this.request = request;
      }

      void next() {
        began = sim.scheduler.nanos();
        Futures.onComplete(request.apply(client), (result, failure) -> {
          Tally tally = tally();
          if (failure == null) {
            tally.done++;
          } else if (began >= measuredFrom) {
            tally.failures.add(String.valueOf(failure));
          }
          client.process.after(MILLISECOND / 10, this::next);
        });
      }

      /** Counts the time of the current request. */
      Tally tally() {
        Tally tally = Run.this.tally(kind);
        tally.slowest =
            Math.max(tally.slowest, sim.scheduler.nanos() - Math.max(began, measuredFrom));
        return tally;
      }
    }

    Tally tally(String kind) {
      return tallies.computeIfAbsent(kind, any -> new Tally());
    }

    private void add(String kind, Function<Client, CompletableFuture<?>> request) {
      Actor actor = new Actor(kind, request);
      actors.add(actor);
      actor.began = sim.scheduler.nanos();
      sim.scheduler.after(sim.scheduler.pick(0, 20 * MILLISECOND), actor::next);
    }

    void requireProgress(long duration, long bound) {
      tallies = new TreeMap<>();
      measuredFrom = sim.scheduler.nanos();
      sim.scheduler.runFor(duration);
      actors.forEach(Actor::tally);
      assertThat(wrongSums).as("sums of the accounts").isEmpty();
      assertThat(tallies).as("EveryRequestEnds").allSatisfy((kind, tally) -> {
        assertThat(tally.slowest).as("%s: %s", kind, tally).isLessThan(bound);
        assertThat(tally.failures).as(kind).isEmpty();
      });
    }

    void addAll() {
      addOrders(6);
      addRequestsForAllOrders();
      addGroup();
      addLeader();
      addStandby(/* leased= */ true);
      addAccounts();
      KeyRange all = KeyRange.of(sim.key("a/index/"), orders.end());
      add("put of the lock", client -> client.put(lock, 0));
      add("get", client -> client.exists(sim.key("b/orders/0/0")));
      add("append", client -> commit(client, TxnOp.append(sim.key("c/log/"), lock), put("a/last")));
      add("hot key", client -> commit(client, put("a/last"), put("b/orders/0/0")));
      add("range over regions", client -> commit(client, TxnOp.range(all, RangeOptions.DEFAULT)));
      add(
          "deletion over regions",
          client -> commit(
              client,
              TxnOp.delete(orders, DeleteOptions.DEFAULT),
              TxnOp.delete(KeyRange.prefix(sim.key("a/index/")), DeleteOptions.DEFAULT)));
    }

    /** Each client has keys of its own. */
    void addOrders(int clients) {
      for (int i = 0; i < clients; i++) {
        String own = i + "/";
        add("order", client -> {
          String name = own + sim.scheduler.pick(0, 2);
          return commit(client, put("a/index/" + name), put("b/orders/" + name));
        });
      }
    }

    void addRequestsForAllOrders() {
      Compare exists =
          new Compare(orders, Compare.Target.VERSION, Compare.Relation.GREATER, 0, Bytes.EMPTY);
      Txn compares = new Txn(List.of(exists), List.of(put("b/open")), List.of(put("b/closed")));
      add("comparison of a range", client -> inOneRegion(client, compares));
      add("deletion of a range", client -> client.delete(orders));
      add("function that reads a range", client -> transact(client, tx -> tx.range(orders)));
      add(
          "write of many keys",
          client -> commit(
              client,
              IntStream.range(0, 48)
                  .mapToObj(i -> put(i == 0 ? "c/many" : "b/orders/" + i + "/0"))
                  .toArray(TxnOp[]::new)));
    }

    /** Members come and go by their leases, and transactions assign work to them. */
    void addGroup() {
      KeyRange members = KeyRange.prefix(sim.key("b/group/"));
      for (int i = 0; i < 3; i++) {
        Bytes work = sim.key("c/work/" + i);
        add(
            "assignment",
            client -> transact(
                client,
                tx -> tx.range(members)
                    .thenAccept(
                        found -> tx.put(work, Bytes.utf8("" + found.kvs().size())))));
      }
      add("member", client -> {
        long lease = sim.id('a', ++leases);
        return client
            .leases
            .grant(600, lease)
            .thenCompose(granted -> client.put(sim.key("b/group/" + lease), lease))
            .thenCompose(joined -> client.leases.revoke(lease));
      });
    }

    void addEntries(boolean counted) {
      for (int i = 0; i < 8; i++) {
        Bytes own = sim.key("b/orders/" + i);
        add(
            "entry",
            client -> transact(client, tx -> {
              tx.put(own, Bytes.EMPTY);
              tx.append(sim.key("c/log/"), own);
              if (counted) {
                tx.add(sim.key("a/count"), 1);
              }
              return CompletableFuture.allOf();
            }));
      }
    }

    void addRequestsForTheCounter() {
      Bytes counter = sim.key("a/count");
      Txn reset = new Txn(List.of(), List.of(TxnOp.put(counter, Bytes.utf8("0"))), List.of());
      add("get of the counter", client -> client.exists(counter));
      add("put of the counter", client -> inOneRegion(client, reset));
      add(
          "function that reads the counter",
          client -> transact(
              client,
              tx -> tx.get(counter)
                  .thenAccept(
                      found -> tx.put(sim.key("b/total"), Bytes.utf8("" + balance(found))))));
    }

    void addLeader() {
      for (int i = 0; i < 4; i++) {
        Txn fenced =
            new Txn(List.of(Compare.exists(lock)), List.of(put("c/fenced/" + i)), List.of());
        add("fenced write", client -> client.transactions.commit(fenced, SimTxnCalls.never()));
      }
    }

    void addStandby(boolean leased) {
      long lease = leased ? sim.id('a', ++leases) : 0;
      if (leased) {
        sim.await(sim.client(NETWORK).leases.grant(600, lease));
      }
      TxnOp create = TxnOp.put(lock, lock, PutOptions.DEFAULT.withLease(lease));
      Txn ifAbsent = new Txn(List.of(Compare.absent(lock)), List.of(create), List.of());
      add("standby", client -> inOneRegion(client, ifAbsent));
    }

    private void addAccounts() {
      for (int i = 0; i < 3; i++) {
        add("transfer", client -> {
          int from = sim.scheduler.random().nextInt(ACCOUNTS);
          int to = (from + 1 + sim.scheduler.random().nextInt(ACCOUNTS - 1)) % ACCOUNTS;
          return transact(
              client, tx -> CompletableFuture.allOf(move(tx, from, -1), move(tx, to, 1)));
        });
      }
      add(
          "audit",
          client -> transact(client, tx -> {
            CompletableFuture<Long> sum = CompletableFuture.completedFuture(0L);
            for (int i = 0; i < ACCOUNTS; i++) {
              sum = sum.thenCombine(tx.get(account(i)).thenApply(Run::balance), Long::sum);
            }
            return sum.thenAccept(total -> {
              if (total != 0) {
                wrongSums.add(total);
              }
            });
          }));
    }

    private Bytes account(int number) {
      return sim.key((number % 2 == 0 ? "a" : "c") + "/account/" + number);
    }

    private CompletableFuture<Void> move(Transaction tx, int number, int amount) {
      return tx.get(account(number))
          .thenAccept(found -> tx.put(account(number), Bytes.utf8("" + (balance(found) + amount))));
    }

    private static long balance(Optional<KeyValue> account) {
      return account.map(kv -> Long.parseLong(kv.value().toUtf8())).orElse(0L);
    }

    private TxnOp put(String key) {
      return TxnOp.put(sim.key(key), Bytes.EMPTY);
    }

    private static CompletableFuture<?> commit(Client client, TxnOp... operations) {
      return client.transactions.commit(
          new Txn(List.of(), List.of(operations), List.of()), SimTxnCalls.never());
    }

    private static CompletableFuture<?> transact(
        Client client, Function<Transaction, CompletableFuture<?>> body) {
      return client.transactions.transact(
          tx -> body.apply(tx).thenApply(result -> true), SimTxnCalls.never());
    }

    private static CompletableFuture<?> inOneRegion(Client client, Txn txn) {
      return client.calls.execute(RegionOperation.Commit.of(txn, 0));
    }
  }
}
