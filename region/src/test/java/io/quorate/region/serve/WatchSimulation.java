package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Operation;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.TxnRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.SimWatcher.Seen;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.storage.ChangeReader;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.IndexedChange;
import io.quorate.region.storage.RegionStore;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Watchers over regions that are split and merged, change leaders, crash, and lose proposals and
 * requests. Each watcher must receive the history as it can be read by revision: completely, once,
 * in order, and with the previous values.
 */
class WatchSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final int KEYS = 24;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(60)
  void everyWatcherGetsTheHistory(long seed) {
    new Run(seed, false, false).play();
  }

  @Seeds(60)
  void everyWatcherGetsTheHistoryWhereRegionsAreJoined(long seed) {
    new Run(seed, true, false).play();
  }

  @Seeds(60)
  void everyWatcherGetsTheHistoryOrACompactionError(long seed) {
    new Run(seed, seed % 2 == 0, true).play();
  }

  /**
   * Writes are rare, so that most regions are idle when they get a write, a lock, a new leader or a
   * new range.
   */
  @Seeds(60)
  void everyWatcherGetsTheHistoryOfIdleRegions(long seed) {
    new Run(seed, seed % 2 == 0, false).playIdle();
  }

  /** One run with its keyspace, writers, watchers and faults. */
  private static final class Run {
    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegions cluster;
    private final List<SimWatcher> watchers = new ArrayList<>();
    private final boolean faultFree;
    private long sequence;
    private final boolean merges;
    private final boolean forgets;
    private final SimHistory past;
    private final List<SimLockedWrite> transactions = new ArrayList<>();
    private boolean over;

    /**
     * @param merges whether regions are also merged
     * @param forgets whether old versions are removed at the same time
     */
    Run(long seed, boolean merges, boolean forgets) {
      this.merges = merges;
      this.forgets = forgets;
      scheduler = new SimScheduler(seed);
      faultFree = scheduler.chance(0.2);
      oracle = new SimOracle(scheduler, faultFree ? 0 : 0.03, 4 * MILLISECOND);
      cluster = new SimRegions(
          scheduler,
          oracle,
          faultFree ? SimFaults.none() : SimFaults.bad(),
          DISKS.next(),
          RegionHostConfig.defaults());
      past = new SimHistory(
          cluster, IntStream.range(10, 10 + KEYS).mapToObj(this::key).toList());
    }

    void play() {
      cluster.followers = true;
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      for (int i = 0; i < 5; i++) {
        scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> write(80));
      }
      for (int i = 0; i < 6; i++) {
        scheduler.after(scheduler.pick(0, SECOND), this::watch);
      }
      scheduler.after(scheduler.pick(0, SECOND / 10), this::split);
      if (merges) {
        scheduler.after(scheduler.pick(0, SECOND / 10), this::join);
      }
      if (forgets) {
        scheduler.after(scheduler.pick(0, SECOND), this::forget);
      }
      if (!faultFree) {
        scheduler.after(scheduler.pick(0, SECOND / 10), this::injectFault);
      }
      scheduler.after(0, this::tick);
      scheduler.runFor(3 * SECOND);
      finish();
      if (faultFree) {
        checkLiveness();
      }
    }

    void playIdle() {
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      cluster.split(cluster.first.id(), List.of(key(14), key(18), key(22), key(26), key(30)));
      for (int i = 0; i < 2; i++) {
        SimWatcher watcher =
            new SimWatcher(cluster, this::find, cluster.first.range(), 1, false, false);
        watcher.grouped = true;
        watcher.laziness = i * 0.5;
        watchers.add(watcher);
      }
      scheduler.after(0, this::tick);
      scheduler.after(SECOND / 2, this::disturb);
      scheduler.runFor(5 * SECOND);
      finish();
      assertThat(cluster.idleMessages).as("Liveness: regions were idle").isNotEmpty();
      if (faultFree) {
        assertThat(transactions).as("Liveness").anyMatch(SimLockedWrite::isCommitted);
      }
    }

    /** Changes one region. Then writes to it, while watchers keep asking for resolved revisions. */
    private void disturb() {
      if (over) {
        return;
      }
      Bytes key = key();
      RegionDescriptor region = find(key);
      long draw = scheduler.pick(0, 19);
      if (draw < 5) {
        cluster.group(region.id()).electAny();
      } else if (draw < 7) {
        cluster.split(region.id(), List.of(key.concat(Bytes.utf8("~"))));
      } else if (draw < 9 && merges) {
        cluster.join(region.id());
      } else if (draw < 11 && !faultFree) {
        restartAStore();
      } else if (draw < 16) {
        transactions.add(new SimLockedWrite(cluster, key, ++sequence));
        transactions.get(transactions.size() - 1).start();
      }
      scheduler.after(scheduler.pick(0, 60 * MILLISECOND), () -> write(key));
      for (int i = 0; i < 5; i++) {
        scheduler.after(
            scheduler.pick(0, 80 * MILLISECOND), () -> watchers.forEach(SimWatcher::tick));
      }
      scheduler.after(SECOND / 10, cluster::electMissing);
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 5), this::disturb);
    }

    /** Ends the faults, lets the watchers catch up, and checks what they have received. */
    private void finish() {
      over = true;
      watchers.forEach(watcher -> watcher.laziness = 0);
      scheduler.runFor(SECOND);
      for (int store = 1; store <= cluster.stores(); store++) {
        if (!cluster.isUp(store)) {
          cluster.start(store);
        }
      }
      for (int i = 0; i < 8; i++) {
        cluster.electMissing();
        scheduler.runFor(SECOND);
      }
      // Some ReadIndex and oracle requests still fail. A resolved revision may need several
      // attempts, but not infinitely many.
      for (int i = 0; i < 30 && (isBehind() || cluster.isMerging()); i++) {
        cluster.electMissing();
        scheduler.runFor(SECOND);
      }
      check();
    }

    private boolean isBehind() {
      return watchers.stream().anyMatch(watcher -> watcher.frontier() < oracle.revision());
    }

    private void tick() {
      watchers.forEach(SimWatcher::tick);
      scheduler.after(scheduler.pick(10 * MILLISECOND, 60 * MILLISECOND), this::tick);
    }

    private void watch() {
      long draw = scheduler.pick(0, 2);
      KeyRange range = draw == 0
          ? KeyRange.single(key())
          : draw == 1 ? cluster.first.range() : between(key(), key());
      // Start at the beginning, somewhere in the past, or in the future.
      long start = scheduler.pick(1, oracle.revision() + 10);
      SimWatcher watcher = new SimWatcher(
          cluster, this::find, range, start, scheduler.chance(0.5), scheduler.chance(0.5));
      watcher.laziness = scheduler.chance(0.5) ? 0 : 0.8;
      watcher.grouped = scheduler.chance(0.5);
      watchers.add(watcher);
    }

    private static KeyRange between(Bytes left, Bytes right) {
      return left.compareTo(right) < 0
          ? KeyRange.of(left, right)
          : KeyRange.of(right, left.concat(Bytes.utf8("~")));
    }

    private void split() {
      if (over) {
        return;
      }
      RegionDescriptor target = find(key());
      List<Bytes> keys = new ArrayList<>();
      long splits = scheduler.pick(1, 2);
      for (int i = 0; i < splits; i++) {
        keys.add(key());
      }
      keys.sort(Comparator.naturalOrder());
      cluster.split(target.id(), keys);
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 3), this::split);
    }

    private void join() {
      if (over) {
        return;
      }
      cluster.join(find(key()).id());
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 8), this::join);
    }

    private void forget() {
      if (over) {
        return;
      }
      past.compact(scheduler.pick(cluster.compacted, (cluster.compacted + oracle.revision()) / 2));
      past.clean();
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 3), this::forget);
    }

    private void injectFault() {
      if (over) {
        return;
      }
      long draw = scheduler.pick(0, 9);
      if (draw < 4) {
        cluster.group(find(key()).id()).electAny();
      } else if (draw < 6) {
        oracle.failOver();
      } else {
        restartAStore();
      }
      scheduler.after(SECOND / 10, cluster::electMissing);
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 4), this::injectFault);
    }

    private void restartAStore() {
      int victim = (int) scheduler.pick(1, cluster.stores());
      if (cluster.isUp(1) && cluster.isUp(2) && cluster.isUp(3)) {
        cluster.crash(victim);
        scheduler.after(scheduler.pick(0, SECOND / 2), () -> cluster.start(victim));
      }
    }

    private Bytes key() {
      return key((int) scheduler.pick(10, 10 + KEYS - 1));
    }

    private Bytes key(int number) {
      return cluster.prefix.concat(Bytes.utf8("k" + number));
    }

    /** Returns the newest known region that contains the key. */
    private RegionDescriptor find(Bytes key) {
      return cluster.freshest(key);
    }

    private void write(int left) {
      if (left == 0 || over) {
        return;
      }
      write(key());
      scheduler.after(scheduler.pick(0, 40 * MILLISECOND), () -> write(left - 1));
    }

    private void write(Bytes key) {
      long id = ++sequence;
      cluster.send(
          key,
          draw(key, find(key), id).setRequestId(id).setTimeoutMs((int) scheduler.pick(20, 1000)),
          response -> {});
    }

    private Request.Builder draw(Bytes key, RegionDescriptor region, long id) {
      long draw = scheduler.pick(0, 9);
      if (draw < 5) {
        return Request.newBuilder().setPut(put(key, id));
      }
      if (draw < 7) {
        KeyRange range = draw == 5 ? KeyRange.single(key) : region.range();
        return Request.newBuilder()
            .setDeleteRange(DeleteRangeRequest.newBuilder().setRange(Wire.range(range)));
      }
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = 10; i < 10 + KEYS; i++) {
        Bytes one = key(i);
        if (region.range().contains(one) && scheduler.chance(0.4)) {
          txn.addSuccess(Operation.newBuilder().setPut(put(one, id)));
        }
      }
      return Request.newBuilder().setTxn(txn);
    }

    private static PutRequest put(Bytes key, long id) {
      return PutRequest.newBuilder()
          .setKey(key.toByteString())
          .setValue(ByteString.copyFromUtf8("value-" + id + "-of-some-length"))
          .build();
    }

    // ---------------------------------------------------------------- checks

    private void check() {
      List<Seen> history = past.all();
      for (RegionDescriptor region : cluster.onDisk(1)) {
        changeIndexAgreesWithData(cluster.open(1, region.id()));
      }
      for (SimWatcher watcher : watchers) {
        assertThat(watcher.frontier())
            .as("Liveness: resolved up to all that was handed out")
            .isGreaterThanOrEqualTo(oracle.revision());
        List<Seen> expected = history.stream()
            .filter(one -> one.revision() >= watcher.start && watcher.range.contains(one.key()))
            .filter(one -> one.revision() <= watcher.frontier(one.key()))
            .map(one -> asDelivered(one, watcher))
            .toList();
        List<Seen> got = watcher.seen.stream()
            .map(one -> asDelivered(one, watcher))
            .sorted(Comparator.comparingLong(Seen::revision).thenComparingInt(Seen::sub))
            .toList();
        assertThat(got)
            .as("CompleteOrderedOnce %s from %s", watcher.range, watcher.start)
            .isEqualTo(expected);
      }
    }

    private void checkLiveness() {
      assertThat(past.all().size()).as("Liveness").isGreaterThan(200);
      assertThat(cluster.splits).as("Liveness").isPositive();
      assertThat(cluster.merges > 0).as("Liveness: regions joined").isEqualTo(merges);
      if (forgets) {
        letThePastGo();
      }
      assertThat(past.removed > 0).as("Liveness: history went").isEqualTo(forgets);
    }

    /**
     * Compacts the history. With constant splits and merges, this waits until the GC safe points
     * have reached the start of the regions' own change indexes.
     */
    private void letThePastGo() {
      past.compact(oracle.revision());
      scheduler.runFor(SECOND);
      past.clean();
      scheduler.runFor(SECOND);
    }

    /**
     * Returns the event as the watcher must receive it. If the previous version may be removed
     * already, it is omitted.
     */
    private Seen asDelivered(Seen one, SimWatcher watcher) {
      return watcher.previous && one.revision() > cluster.compacted
          ? one
          : new Seen(one.revision(), one.sub(), one.key(), one.delete(), one.value(), Bytes.EMPTY);
    }

    /**
     * Checks that the change index and the versions contain the same changes, if the store's index
     * is complete.
     */
    private static void changeIndexAgreesWithData(RegionStore region) {
      KeyRange range = region.descriptor().range();
      ChangeRevision gcSafePoint = ChangeRevision.endOf(Math.max(0, region.gcSafePoint() - 1));
      List<IndexedChange> recorded = new ArrayList<>();
      var changes = region.changeReader().changes(gcSafePoint, region.lastRevision());
      if (changes.isEmpty()) {
        return;
      }
      try (var scan = changes.get()) {
        for (IndexedChange change = scan.next(); change != null; change = scan.next()) {
          if (range.contains(change.key())) {
            recorded.add(change);
          }
        }
      }
      ChangeReader.FullScan whole =
          region.changeReader().scanAll(range, gcSafePoint, region.lastRevision(), 1_000_000);
      assertThat(whole.all()).isTrue();
      assertThat(recorded).as("NotesAgreeWithData").isEqualTo(whole.changes());
    }
  }
}
