package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.PutRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.storage.StoreFamilies;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * Goal: many clients that transfer money among few keys complete more transactions than one client,
 * with fair shares and few failed attempts. Method: the client's coordinators and the regions'
 * hosts run on simulated time. Only waiting takes simulated time, so the results are the same on
 * every machine.
 */
class ContentionSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final int REGIONS_MAX = 8;

  private final List<RaftDatabase> databases = new ArrayList<>();

  @BeforeEach
  void open(@TempDir Path directory) throws RocksDBException {
    for (int store = 1; store <= 3; store++) {
      databases.add(RaftDatabase.open(
          directory.resolve(String.valueOf(store)),
          StoreFamilies.all(),
          RaftDatabaseConfig.defaults()));
    }
  }

  @AfterEach
  void close() {
    databases.forEach(RaftDatabase::close);
  }

  @Test
  void manyAmongFewKeysGetMoreDoneThanOneAlone() {
    Result alone = new Run(databases, 1, 16).play();
    Result many = new Run(databases, 64, 16).play();
    assertThat(many.done()).as("%s beside %s", many, alone).isGreaterThan(2 * alone.done());
    assertThat(many.attempts()).as("%s", many).isLessThan(3.5);
    assertThat(many.leastShare()).as("%s", many).isGreaterThan(0.3);
  }

  @Test
  void whereAllWantTheSameKeysTheyGoOneAfterTheOther() {
    Result alone = new Run(databases, 1, 2).play();
    // Single seconds differ by a quarter.
    List<Result> many =
        Stream.generate(() -> new Run(databases, 64, 2).play()).limit(3).toList();
    assertThat(many.stream().mapToLong(Result::done).sum() / many.size())
        .as("%s beside %s", many, alone)
        .isGreaterThan(alone.done() / 2);
    assertThat(many).allMatch(one -> one.leastShare() > 0.3);
  }

  /** With a lock on the common key, they would commit no more than one client alone. */
  @Test
  void writersOfOneCommonKeyShareLogEntries() {
    Result alone = new Run(databases, 1, 2).playCommonKey(1, /* functions= */ false);
    for (boolean functions : List.of(true, false)) {
      Run run = new Run(databases, 6, 2);
      Result many = run.playCommonKey(functions ? 1 : 3, functions);
      assertThat(many.done()).as("%s beside %s", many, alone).isGreaterThan(5 * alone.done() / 2);
      assertThat(run.rollbacks).as("%s", many).isLessThan(many.done() / 4);
      assertThat(many.leastShare()).as("%s", many).isGreaterThan(0.3);
    }
  }

  @Test
  void aDeletionOverRegionsSucceedsBesidePlainWritesWhichGoOn() {
    new Run(databases, 0, 16).deleteBesideWriters();
  }

  @Test
  void transfersGoOnBesideAPlainWriterOfTheirKey() {
    Run run = new Run(databases, 8, 2);
    run.disturbed = true;
    Result result = run.play();
    assertThat(result.done()).as("%s", result).isGreaterThan(40);
    assertThat(result.leastShare()).as("%s", result).isGreaterThan(0.3);
  }

  /**
   * Result of one simulated second.
   *
   * @param attempts mean number of attempts per transaction
   * @param leastShare smallest number of transactions of a client, relative to the mean
   */
  record Result(int clients, int keys, long done, double attempts, double leastShare) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d clients among %d keys: %d a second, %.2f attempts, least served %.2f",
          clients,
          keys,
          done,
          attempts,
          leastShare);
    }
  }

  /** Clients that each start their next transfer after the previous one. */
  static final class Run {
    private final SimScheduler scheduler = new SimScheduler(7);
    private final SimOracle oracle = new SimOracle(scheduler, 0, MILLISECOND / 5);
    private final SimRegions cluster;
    private final int keys;
    private final long[] done;
    private long attempts;
    private long rollbacks;
    private boolean over;
    private boolean disturbed;

    Run(List<RaftDatabase> databases, int clients, int keys) {
      this.keys = keys;
      this.done = new long[clients];
      this.cluster = new SimRegions(
          scheduler,
          oracle,
          new SimFaults(0, 0, 0, MILLISECOND / 10, MILLISECOND * 3 / 10),
          databases,
          RegionHostConfig.defaults());
    }

    Result play() {
      split(Math.min(REGIONS_MAX, keys));
      if (disturbed) {
        write(wire(done.length), 0, new long[keys]);
      }
      for (int number = 0; number < done.length; number++) {
        begin(number);
      }
      return measure();
    }

    /**
     * Each client puts an item in the first region and a common key in the second.
     *
     * @param processes number of transaction clients that the clients share
     * @param functions whether they use {@code transact} instead of etcd's transactions
     */
    Result playCommonKey(int processes, boolean functions) {
      split(2);
      List<TransactionClient> shared =
          IntStream.range(0, processes).mapToObj(this::client).toList();
      for (int number = 0; number < done.length; number++) {
        putWithCommonKey(shared.get(number % processes), number, functions);
      }
      return measure();
    }

    private void putWithCommonKey(TransactionClient transactions, int number, boolean function) {
      Bytes item = key(0).concat(Bytes.utf8("/" + number + "/" + done[number]));
      Txn txn =
          new Txn(List.of(), List.of(TxnOp.put(item, item), TxnOp.put(key(1), item)), List.of());
      CompletableFuture<?> committed = function
          ? transactions.transact(
              tx -> {
                tx.put(item, item);
                tx.put(key(1), item);
                return CompletableFuture.completedFuture(true);
              },
              SimTxnCalls.never())
          : transactions.commit(txn, SimTxnCalls.never());
      Futures.ignore(committed.thenRun(() -> {
        if (!over) {
          done[number]++;
          scheduler.execute(() -> putWithCommonKey(transactions, number, function));
        }
      }));
    }

    private Result measure() {
      scheduler.runFor(1000 * MILLISECOND);
      over = true;
      long all = Arrays.stream(done).sum();
      double least = (double) Arrays.stream(done).min().orElse(0) * done.length / all;
      Result result = new Result(done.length, keys, all, (double) attempts / all, least);
      scheduler.runFor(5000 * MILLISECOND);
      return result;
    }

    private void split(int regions) {
      cluster.electMissing();
      scheduler.runFor(100 * MILLISECOND);
      List<Bytes> splitKeys = new ArrayList<>();
      for (int region = 1; region < regions; region++) {
        splitKeys.add(key(region * keys / regions));
      }
      while (cluster.groups.size() < regions) {
        cluster.split(cluster.first.id(), splitKeys);
        scheduler.runFor(200 * MILLISECOND);
        cluster.electMissing();
        scheduler.runFor(50 * MILLISECOND);
      }
    }

    private Bytes key(int number) {
      return cluster.prefix.concat(Bytes.utf8(String.format(Locale.ROOT, "%04d", number)));
    }

    void deleteBesideWriters() {
      split(2);
      long[] written = new long[keys];
      for (int number = 0; number < keys; number++) {
        SimWire wire = wire(number);
        wire.lockConflicts = new SimTxnCalls(wire, oracle.port(1), number + 1);
        write(wire, number, written);
      }
      TransactionClient transactions = client(keys);
      Txn delete = new Txn(
          List.of(),
          List.of(TxnOp.delete(KeyRange.of(key(0), key(keys)), DeleteOptions.DEFAULT)),
          List.of());
      for (int round = 0; round < 20; round++) {
        Arrays.fill(written, 0);
        assertThat(scheduler.runUntil(
                () -> Arrays.stream(written).allMatch(count -> count > 1), 100 * MILLISECOND))
            .as("all writers go on")
            .isTrue();
        CompletableFuture<TxnResult> deleted = transactions.commit(delete, SimTxnCalls.never());
        assertThat(scheduler.runUntil(deleted::isDone, 100 * MILLISECOND))
            .as("deletion %s ends", round)
            .isTrue();
        assertThat(((DeleteResult) deleted.join().results().get(0)).deleted()).isEqualTo(keys);
      }
      over = true;
    }

    private void write(SimWire wire, int number, long[] written) {
      PutRequest put = PutRequest.newBuilder()
          .setKey(key(number).toByteString())
          .setValue(ByteString.copyFromUtf8("0"))
          .build();
      Futures.ignore(wire.execute(new RegionOperation.Put(key(number), put)).thenRun(() -> {
        written[number]++;
        if (!over) {
          scheduler.execute(() -> write(wire, number, written));
        }
      }));
    }

    private SimWire wire(int number) {
      return new SimWire(cluster, SimWire.Weather.FINE, number + 1, new SimProcess(scheduler));
    }

    private TransactionClient client(int number) {
      SimTxnCalls calls = new SimTxnCalls(wire(number), oracle.port(1), number + 1);
      return new TransactionClient(
          calls, calls.resolver(), TransactionLimits.defaults(), Duration.ofSeconds(10), step -> {
            rollbacks += step instanceof CommitStep.RollBack ? 1 : 0;
            return true;
          });
    }

    private void begin(int number) {
      TransactionClient transactions = client(number);
      scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> next(transactions, number));
    }

    private void next(TransactionClient transactions, int number) {
      if (over) {
        return;
      }
      int from = scheduler.random().nextInt(keys);
      int to = (from + 1 + scheduler.random().nextInt(keys - 1)) % keys;
      Futures.ignore(transactions
          .transact(tx -> transfer(tx, key(from), key(to)), SimTxnCalls.never())
          .thenAccept(committed -> {
            if (!over) {
              done[number]++;
              attempts += committed.attempts();
            }
            scheduler.execute(() -> next(transactions, number));
          }));
    }

    private static CompletableFuture<Boolean> transfer(Transaction tx, Bytes from, Bytes to) {
      return tx.get(from).thenCombine(tx.get(to), (source, target) -> {
        tx.put(from, Bytes.utf8(Long.toString(number(source) - 1)));
        tx.put(to, Bytes.utf8(Long.toString(number(target) + 1)));
        return true;
      });
    }

    private static long number(Optional<KeyValue> counter) {
      return counter.map(kv -> Long.parseLong(kv.value().toUtf8())).orElse(0L);
    }
  }
}
