package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.call.RegionOperation;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.NumberUpdate;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.Request;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import io.quorate.proto.UpdateRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A client adds to counters through the SDK's retries and the stores' checks. Requests and
 * responses are held back for minutes, while garbage collection removes the versions and records
 * that recognize a retry. Attempts meet locks, stores without space, and a user who has just lost
 * the permission. Each write has two bits of its counter, which show how often it was applied.
 */
class RetrySimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final int KEYS = 4;
  private static final int WRITES_PER_KEY = 30;
  private static final long TIMEOUT = 80 * SECOND;
  private static final SimWire.Weather HELD_BACK =
      new SimWire.Weather(0, 0, 0, 0, 3 * MILLISECOND, 100, 0.15);

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(30)
  void writeIsAppliedAsReportedHoweverLateAMessageIs(long seed) {
    new Run(seed, 2 * SECOND, 2 * SECOND).play();
  }

  /** With few changes, an earlier attempt can still succeed after its retry has met a lock. */
  @Seeds(8)
  void writeIsAppliedAsReportedAmongManyLocks(long seed) {
    new Run(seed, 20 * SECOND, SECOND / 2).play();
  }

  private enum Outcome {
    DONE,
    NOT_DONE,
    UNKNOWN
  }

  /** One run with its regions, clients and faults. */
  private static final class Run {
    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegions cluster;
    private final List<Bytes> keys;
    private final SimHistory history;
    private final List<Write> writes = new ArrayList<>();
    private final SimUser user;
    private final SimWire wire;

    /** Another process, which locks the counters and resolves locks. */
    private final SimWire rivalWire;

    private final SimTxnCalls rival;
    private final long maxChangePause;
    private final long maxLockPause;
    private int pending;
    private boolean over;

    Run(long seed, long maxChangePause, long maxLockPause) {
      this.maxChangePause = maxChangePause;
      this.maxLockPause = maxLockPause;
      scheduler = new SimScheduler(seed);
      oracle = new SimOracle(scheduler, 0.02, 2 * MILLISECOND);
      cluster = new SimRegions(
          scheduler, oracle, SimFaults.bad(), DISKS.next(), RegionHostConfig.defaults());
      keys = IntStream.range(0, KEYS)
          .mapToObj(number -> cluster.prefix.concat(Bytes.utf8("k" + number)))
          .toList();
      history = new SimHistory(cluster, keys);
      user = new SimUser(cluster);
      rivalWire = new SimWire(cluster, SimWire.Weather.CALM, 2, new SimProcess(scheduler));
      rival = new SimTxnCalls(rivalWire, oracle.port(1), 2);
      wire = new SimWire(cluster, HELD_BACK, 1, new SimProcess(scheduler));
      wire.user = Optional.of(user);
      wire.noSpace = 0.05;
      wire.lockConflicts = rival;
    }

    void play() {
      cluster.electMissing();
      for (Bytes key : keys) {
        for (int place = 0; place < WRITES_PER_KEY; place++) {
          Write write = new Write(key, place);
          writes.add(write);
          pending++;
          scheduler.after(scheduler.pick(0, 30 * SECOND), write::start);
        }
      }
      disturb();
      lockBriefly();
      revokeBriefly();
      assertThat(scheduler.runUntil(() -> pending == 0, 2 * SimLink.MAX_DELAY)).isTrue();
      scheduler.runFor(SimLink.MAX_DELAY);
      over = true;
      for (int round = 0; round < 3; round++) {
        cluster.electMissing();
        scheduler.runFor(2 * SECOND);
      }
      check();
    }

    private void disturb() {
      if (over) {
        return;
      }
      Bytes key = keys.get(scheduler.random().nextInt(KEYS));
      RegionDescriptor region = cluster.freshest(key);
      switch ((int) scheduler.pick(0, 4)) {
        case 0 -> cluster.split(region.id(), List.of(key));
        case 1 -> cluster.join(region.id());
        case 2 -> cluster.group(region.id()).electAny();
        default -> {
          history.compact(oracle.revision());
          history.clean();
        }
      }
      scheduler.after(SECOND / 5, cluster::electMissing);
      scheduler.after(scheduler.pick(0, pending > 0 ? maxChangePause : 20 * SECOND), this::disturb);
    }

    /** Locks a counter for a transaction that is then rolled back. */
    private void lockBriefly() {
      if (pending == 0) {
        return;
      }
      Bytes key = keys.get(scheduler.random().nextInt(KEYS));
      KeyRange range = KeyRange.single(key);
      PrewriteRequest lock = PrewriteRequest.newBuilder()
          .setTxnId(rival.newId().toByteString())
          .setStartRevision(oracle.revision())
          .setPrimary(key.toByteString())
          .setTtlMs(3000)
          .addSpans(Wire.range(range))
          .addMutations(TxnMutation.newBuilder()
              .setKey(key.toByteString())
              .setBlind(true)
              .setPut(TxnPut.getDefaultInstance()))
          .build();
      RollbackRequest.Builder rollback = RollbackRequest.newBuilder()
          .setTxnId(lock.getTxnId())
          .setStartRevision(lock.getStartRevision())
          .setKey(key.toByteString())
          .addRanges(Wire.range(range));
      send(key, Request.newBuilder().setPrewrite(lock));
      scheduler.after(
          scheduler.pick(0, SECOND), () -> send(key, Request.newBuilder().setRollback(rollback)));
      scheduler.after(scheduler.pick(0, maxLockPause), this::lockBriefly);
    }

    private void send(Bytes key, Request.Builder step) {
      Futures.onComplete(
          rivalWire.request(key, KeyRange.single(key), /* idempotent= */ true, step),
          (response, failure) -> {});
    }

    private void revokeBriefly() {
      user.permit(false);
      scheduler.after(scheduler.pick(0, SECOND / 4), () -> {
        user.permit(true);
        if (pending > 0) {
          scheduler.after(scheduler.pick(0, 2 * SECOND), this::revokeBriefly);
        }
      });
    }

    private void check() {
      for (Write write : writes) {
        Bytes value =
            cluster.open(1, cluster.freshest(write.key).id()).newest(write.key).value();
        long counter = value.isEmpty() ? 0 : Long.parseLong(value.toUtf8());
        assertThat(counter >> (2 * write.place) & 3)
            .as("applications of write %d, reported as %s", writes.indexOf(write), write.outcome)
            .isBetween(
                write.outcome == Outcome.DONE ? 1L : 0L,
                write.outcome == Outcome.NOT_DONE ? 0L : 1L);
      }
      assertThat(history.all())
          .filteredOn(version -> !user.wasPermitted(version.revision()))
          .as("NoWriteOutlivesItsPermission")
          .isEmpty();
      assertThat(writes)
          .filteredOn(write -> write.outcome == Outcome.DONE)
          .as("Liveness")
          .hasSizeGreaterThan(writes.size() / 3);
      assertThat(history.removed).as("versions that were collected").isPositive();
    }

    /** One write with all its attempts. */
    private final class Write {
      private final Bytes key;
      private final int place;
      private Outcome outcome = Outcome.UNKNOWN;

      Write(Bytes key, int place) {
        this.key = key;
        this.place = place;
      }

      void start() {
        wire.reconnect();
        Futures.onComplete(wire.execute(operation(), TIMEOUT), (result, failure) -> {
          pending--;
          if (failure == null) {
            outcome = Outcome.DONE;
          } else if (!(Futures.cause(failure) instanceof OutcomeUnknownException)) {
            outcome = Outcome.NOT_DONE;
          }
        });
      }

      /** Every second write fails on locks, like the commit of a function in one region. */
      private RegionOperation<?> operation() {
        long addend = 1L << (2 * place);
        if (place % 2 == 0) {
          Txn add = new Txn(List.of(), List.of(TxnOp.add(key, addend)), List.of());
          return RegionOperation.Commit.of(add, 0).withoutWaiting();
        }
        return new RegionOperation.Update(
            key,
            UpdateRequest.newBuilder()
                .setKey(key.toByteString())
                .setUpdate(NumberUpdate.newBuilder().setAdd(addend))
                .build());
      }
    }
  }
}
