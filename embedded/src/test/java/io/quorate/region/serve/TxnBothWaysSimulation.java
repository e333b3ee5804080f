package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.Request;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Goal: clients cannot detect the boundaries of regions. Method: the same random etcd transactions
 * with all their options run on keys of one region and on keys of two. One region evaluates them
 * when it applies them. For two regions, the client evaluates them and uses locks. After each
 * transaction, the results, errors and all keys must be equal. Revisions are compared by the
 * transaction that created them, because their values differ. The client knows only a random
 * earlier revision when a transaction starts.
 */
class TxnBothWaysSimulation {
  private static final long SECOND = 1_000_000_000;
  private static final int KEYS = 8;
  private static final int TXNS = 40;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(60)
  void inOneRegionAsOverTwo(long seed) {
    new Run(seed).play();
  }

  @Seeds(8)
  void anOutdatedCompareDecidesNothing(long seed) {
    Bytes tooLarge =
        Bytes.wrap(new byte[Math.toIntExact(TransactionLimits.defaults().maxBytes())]);
    Map<String, Function<Bytes, TxnOp>> operations = Map.of(
        "writes", key -> TxnOp.put(key, Bytes.EMPTY, PutOptions.DEFAULT),
        "writes nothing", key -> TxnOp.delete(KeyRange.single(key), DeleteOptions.DEFAULT),
        "cannot be executed",
            key -> TxnOp.put(key, Bytes.EMPTY, PutOptions.DEFAULT.ignoringLease()),
        "is refused at its commit", key -> TxnOp.put(key, tooLarge, PutOptions.DEFAULT));
    operations.forEach((name, operation) -> assertThat(
            new Run(seed).afterOutdatedCompare(operation))
        .as("a branch that %s", name)
        .isInstanceOfSatisfying(
            TxnResult.class, result -> assertThat(result.succeeded()).isFalse()));
  }

  @Seeds(8)
  void keysAreLockedWhileTheComparesAreReadAndCommittedOnlyIfTheyHold(long seed) {
    Run run = new Run(seed);
    run.splitInTwo();
    run.await(run.overRegions(run.updateOfVersion(0)));
    run.updateWithSlowReads(1, /* holds= */ true, /* prewrites= */ 0);
    run.updateWithSlowReads(2, /* holds= */ true, /* prewrites= */ 0);
    run.updateWithSlowReads(3, /* holds= */ true, /* prewrites= */ 2);
    run.updateWithSlowReads(3, /* holds= */ false, /* prewrites= */ 2);
    run.updateWithSlowReads(3, /* holds= */ false, /* prewrites= */ 0);

    assertThat(run.range(run.two).kvs()).extracting(KeyValue::version).containsExactly(4L, 4L);
  }

  /** One of the two sets of keys, with the revision of each transaction there. */
  private static final class Side {
    final List<Bytes> keys = new ArrayList<>();
    final KeyRange all;
    /** Revision of each transaction, by its number. */
    final List<Long> revisions = new ArrayList<>(List.of(0L));

    Side(Bytes prefix, String first, String second, String end) {
      for (int i = 0; i < KEYS; i++) {
        keys.add(prefix.concat(Bytes.utf8((i < KEYS / 2 ? first : second) + i)));
      }
      all = KeyRange.of(prefix.concat(Bytes.utf8(first)), prefix.concat(Bytes.utf8(end)));
    }

    int number(long revision) {
      int number = revisions.indexOf(revision);
      assertThat(number).as("revision %s of %s", revision, revisions).isGreaterThanOrEqualTo(0);
      return number;
    }
  }

  private static final class Run {
    private final long seed;
    private final SimScheduler scheduler;
    private final SimRegions cluster;
    private final SimWire wire;
    private final SimTxnCalls calls;
    private final TransactionClient transactions;
    private final List<CommitStep> steps = new ArrayList<>();
    private final Side one;
    private final Side two;

    Run(long seed) {
      this.seed = seed;
      scheduler = new SimScheduler(seed);
      SimOracle oracle = new SimOracle(scheduler, 0, 2_000_000);
      cluster = new SimRegions(
          scheduler, oracle, SimFaults.none(), DISKS.next(), RegionHostConfig.defaults());
      wire = new SimWire(cluster, SimWire.Weather.CALM, 1, new SimProcess(scheduler));
      calls = new SimTxnCalls(wire, oracle.port(1), 1);
      transactions = new TransactionClient(
          calls,
          calls.resolver(),
          TransactionLimits.defaults(),
          Duration.ofSeconds(10),
          steps::add);
      one = new Side(cluster.prefix, "b", "c", "d");
      two = new Side(cluster.prefix, "l", "n", "o");
    }

    void play() {
      splitInTwo();
      for (int number = 0; number < TXNS; number++) {
        step(number);
      }
    }

    /**
     * Runs an operation in one region under a compare in the other, which held at the known
     * revision and no longer does.
     */
    Object afterOutdatedCompare(Function<Bytes, TxnOp> operation) {
      splitInTwo();
      Bytes compared = two.keys.get(0);
      Txn put = new Txn(
          List.of(), List.of(TxnOp.put(compared, Bytes.EMPTY, PutOptions.DEFAULT)), List.of());
      long known = ((TxnResult) await(overRegions(put))).revision();
      await(overRegions(put));
      calls.setNewestKnown(known);
      Compare unchanged = new Compare(
          KeyRange.single(compared),
          Compare.Target.MOD_REVISION,
          Compare.Relation.EQUAL,
          known,
          Bytes.EMPTY);
      return await(overRegions(new Txn(
          List.of(unchanged), List.of(operation.apply(two.keys.get(KEYS - 1))), List.of())));
    }

    /** Writes a key of each region, if the first one has this version. */
    Txn updateOfVersion(long version) {
      Bytes first = two.keys.get(0);
      return new Txn(
          List.of(Compare.version(first, Compare.Relation.EQUAL, version)),
          List.of(TxnOp.put(first, Bytes.EMPTY), TxnOp.put(two.keys.get(KEYS - 1), Bytes.EMPTY)),
          List.of());
    }

    /** @param prewrites expected number of them before any read is served */
    void updateWithSlowReads(long version, boolean holds, int prewrites) {
      scheduler.runFor(SECOND);
      calls.setNewestKnown(range(two).revision());
      CompletableFuture<Void> reads = new CompletableFuture<>();
      calls.delayReadsUntil(reads);
      steps.clear();
      CompletableFuture<Object> response = overRegions(updateOfVersion(version));
      scheduler.runFor(SECOND / 2);
      assertThat(steps).filteredOn(CommitStep.Prewrite.class::isInstance).hasSize(prewrites);
      reads.complete(null);
      assertThat(((TxnResult) await(response)).succeeded()).isEqualTo(holds);
    }

    private void splitInTwo() {
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      for (int i = 0; cluster.groups.size() < 2 && i < 50; i++) {
        cluster.split(cluster.first.id(), List.of(cluster.prefix.concat(Bytes.utf8("m"))));
        scheduler.runFor(SECOND / 5);
        cluster.electMissing();
        scheduler.runFor(SECOND / 20);
      }
    }

    private void step(int number) {
      Txn here = new Draw(new Random(seed * 1_000 + number), one).txn(2);
      Txn there = new Draw(new Random(seed * 1_000 + number), two).txn(2);
      calls.setNewestKnown(two.revisions.get(scheduler.random().nextInt(two.revisions.size())));
      Object byRegion = await(inRegion(here));
      Object byClient = await(overRegions(there));
      RangeResult left = range(one);
      RangeResult right = range(two);
      learn(one, left.kvs(), byRegion);
      learn(two, right.kvs(), byClient);
      assertThat(message(byClient, two)).as("%s", here).isEqualTo(message(byRegion, one));
      assertThat(message(right, two)).as("after %s", here).isEqualTo(message(left, one));
    }

    /**
     * Records the revision of the last transaction. At most one new revision is visible, either in
     * the written keys or, if the transaction only deleted keys, in the result.
     */
    private static void learn(Side side, List<KeyValue> state, Object response) {
      long newest = state.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
      if (response instanceof TxnResult result && wrote(result)) {
        assertThat(newest).isLessThanOrEqualTo(result.revision());
        side.revisions.add(result.revision());
      }
    }

    private static boolean wrote(TxnResult result) {
      return result.results().stream()
          .anyMatch(each -> each instanceof PutResult
              || (each instanceof DeleteResult removed && removed.deleted() > 0)
              || (each instanceof TxnResult nested && wrote(nested)));
    }

    private CompletableFuture<Object> inRegion(Txn txn) {
      return wire.request(
              one.keys.get(0), one.all, false, Request.newBuilder().setTxn(Messages.txn(txn)))
          .thenApply(response -> {
            if (response.hasRefusal()) {
              return response.getRefusal().getCode() + " "
                  + response.getRefusal().getMessage();
            }
            return Messages.withReadRevisions(
                Messages.txn(txn), Messages.result(response.getRevision(), response.getTxn()));
          });
    }

    private CompletableFuture<Object> overRegions(Txn txn) {
      return transactions
          .commit(txn, SimTxnCalls.never())
          .<Object>thenApply(result -> result)
          .exceptionally(failure -> {
            Throwable cause = failure;
            while (cause instanceof CompletionException && cause.getCause() != null) {
              cause = cause.getCause();
            }
            if (cause instanceof RefusedException refused) {
              return refused.code() + " " + refused.getMessage();
            }
            throw new CompletionException(cause);
          });
    }

    private RangeResult range(Side side) {
      TxnResult all = (TxnResult) await(overRegions(
          new Txn(List.of(), List.of(TxnOp.range(side.all, RangeOptions.DEFAULT)), List.of())));
      return all.range(0);
    }

    private Object await(CompletableFuture<Object> response) {
      assertThat(scheduler.runUntil(response::isDone, 60 * SECOND)).isTrue();
      return response.join();
    }

    /** Returns the result without names of keys and revisions, which always differ. */
    private static String message(Object response, Side side) {
      return switch (response) {
        case TxnResult result -> result.succeeded() + message(result.results(), side);
        case RangeResult range ->
          "range " + message(range.kvs(), side) + " more " + range.more() + " count "
              + range.count();
        case PutResult put -> "put " + put.previous().map(kv -> message(kv, side));
        case DeleteResult removed ->
          "deleted " + removed.deleted() + message(removed.previous(), side);
        case KeyValue kv ->
          side.keys.indexOf(kv.key()) + "=" + kv.value().toUtf8() + " created by "
              + side.number(kv.createRevision()) + " changed by " + side.number(kv.modRevision())
              + " version " + kv.version() + " lease " + kv.lease();
        default -> String.valueOf(response);
      };
    }

    private static String message(Collection<?> responses, Side side) {
      return responses.stream()
          .map(each -> message(each, side))
          .collect(Collectors.joining(", ", "[", "]"));
    }
  }

  /**
   * Creates a random transaction. The same random numbers create the same transaction for both
   * sides.
   */
  private record Draw(Random random, Side side) {
    private Bytes key() {
      return side.keys.get(random.nextInt(KEYS));
    }

    private long revision() {
      return side.revisions.get(random.nextInt(side.revisions.size()));
    }

    private <T> T any(T[] of) {
      return of[random.nextInt(of.length)];
    }

    private KeyRange range() {
      if (random.nextBoolean()) {
        return KeyRange.single(key());
      }
      Bytes start = key();
      return KeyRange.of(start, random.nextInt(4) == 0 ? side.all.end() : key());
    }

    Txn txn(int depth) {
      List<Compare> compares = new ArrayList<>();
      for (int i = random.nextInt(3); i > 0; i--) {
        compares.add(compare());
      }
      return new Txn(compares, operations(depth), operations(depth));
    }

    private Compare compare() {
      KeyRange range = range();
      Compare.Target target = any(Compare.Target.values());
      Compare.Relation relation = any(Compare.Relation.values());
      boolean revisions =
          target == Compare.Target.MOD_REVISION || target == Compare.Target.CREATE_REVISION;
      long number = revisions ? revision() : random.nextInt(4);
      boolean value = target == Compare.Target.VALUE;
      return new Compare(
          range, target, relation, value ? 0 : number, value ? value() : Bytes.EMPTY);
    }

    private Bytes value() {
      return Bytes.utf8("v" + random.nextInt(3));
    }

    private List<TxnOp> operations(int depth) {
      List<TxnOp> operations = new ArrayList<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        operations.add(
            switch (random.nextInt(depth > 0 ? 6 : 5)) {
              case 0, 1 -> TxnOp.put(key(), value(), put());
              case 2 ->
                TxnOp.delete(
                    range(),
                    random.nextBoolean()
                        ? DeleteOptions.DEFAULT
                        : DeleteOptions.DEFAULT.withPrevious());
              case 3, 4 -> TxnOp.range(range(), options());
              default -> TxnOp.txn(txn(depth - 1));
            });
      }
      return operations;
    }

    private PutOptions put() {
      return switch (random.nextInt(8)) {
        case 0, 1, 2, 3 -> PutOptions.DEFAULT;
        case 4 -> PutOptions.DEFAULT.ignoringLease();
        default -> PutOptions.DEFAULT.withPrevious();
      };
    }

    private RangeOptions options() {
      RangeOptions options = RangeOptions.DEFAULT.withLimit(random.nextInt(3));
      if (random.nextInt(3) == 0) {
        options = options.sortedBy(
            any(SortTarget.values()),
            random.nextBoolean() ? SortOrder.ASCENDING : SortOrder.DESCENDING);
      }
      if (random.nextInt(4) == 0) {
        options = options.filtered(new RevisionFilter(
            random.nextBoolean() ? revision() : 0,
            random.nextBoolean() ? revision() : 0,
            random.nextBoolean() ? revision() : 0,
            random.nextBoolean() ? revision() : 0));
      }
      if (random.nextInt(8) == 0) {
        options = options.at(revision());
      }
      return switch (random.nextInt(4)) {
        case 0 -> options.withKeysOnly();
        case 1 -> options.withCountOnly();
        default -> options;
      };
    }
  }
}
