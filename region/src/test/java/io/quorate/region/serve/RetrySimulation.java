package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.NumberUpdate;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.UpdateRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.storage.FeatureLevels;
import io.quorate.region.wire.RetryRefusals;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients add to counters, and retry with idempotency keys. Requests and responses are held back
 * for minutes, while garbage collection removes the versions and records that recognize a retry.
 * Stores refuse some attempts before they reach a region. Each write has two bits of its counter,
 * which show how often it was applied.
 */
class RetrySimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final int KEYS = 4;
  private static final int WRITES_PER_KEY = 30;
  private static final int MAX_ATTEMPTS = 12;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(30)
  void writeIsAppliedAsReportedHoweverLateAMessageIs(long seed) {
    new Run(seed).play();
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
    private long newestKnown = 1;
    private int pending;
    private boolean over;

    Run(long seed) {
      scheduler = new SimScheduler(seed);
      oracle = new SimOracle(scheduler, 0.02, 2 * MILLISECOND);
      oracle.featureLevel = FeatureLevels.of(seed, Protocol.KEY_OPERATIONS);
      cluster = new SimRegions(
          scheduler, oracle, SimFaults.bad(), DISKS.next(), RegionHostConfig.defaults());
      keys = IntStream.range(0, KEYS)
          .mapToObj(number -> cluster.prefix.concat(Bytes.utf8("k" + number)))
          .toList();
      history = new SimHistory(cluster, List.of());
    }

    void play() {
      cluster.electMissing();
      for (Bytes key : keys) {
        for (int place = 0; place < WRITES_PER_KEY; place++) {
          Write write = new Write(key, place);
          writes.add(write);
          pending++;
          scheduler.after(scheduler.pick(0, 30 * SECOND), write::attempt);
        }
      }
      disturb();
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
      scheduler.after(scheduler.pick(0, pending > 0 ? 2 * SECOND : 20 * SECOND), this::disturb);
    }

    private void check() {
      for (Write write : writes) {
        Bytes value =
            cluster.open(1, cluster.freshest(write.key).id()).newest(write.key).value();
        long counter = value.isEmpty() ? 0 : Long.parseLong(value.toUtf8());
        assertThat(counter >> (2 * write.place) & 3)
            .as("applications of write %d, reported as %s", write.sequence, write.outcome)
            .isBetween(
                write.outcome == Outcome.DONE ? 1L : 0L,
                write.outcome == Outcome.NOT_DONE ? 0L : 1L);
      }
      assertThat(writes)
          .filteredOn(write -> write.outcome == Outcome.DONE)
          .as("Liveness")
          .hasSizeGreaterThan(writes.size() / 3);
      assertThat(history.removed).as("versions that were collected").isPositive();
    }

    /** One write with all its attempts, as the SDK sends them. */
    private final class Write {
      private final Bytes key;
      private final int place;
      private final long sequence = writes.size() + 1L;
      private final SimLink toStore = new SimLink(scheduler, 0.15);
      private final SimLink fromStore = new SimLink(scheduler, 0.15);
      private Outcome outcome = Outcome.NOT_DONE;
      private long after;
      private int attempts;

      Write(Bytes key, int place) {
        this.key = key;
        this.place = place;
      }

      void attempt() {
        if (attempts == MAX_ATTEMPTS) {
          pending--;
          return;
        }
        int number = ++attempts;
        RegionDescriptor region = cluster.freshest(key);
        Request request = request(region);
        boolean[] ended = {false};
        Consumer<Response> sink = response -> send(fromStore, () -> {
          if (!ended[0]) {
            ended[0] = true;
            onResponse(RetryRefusals.resolve(request, response));
          }
        });
        send(toStore, () -> serve(region, request, sink));
        scheduler.after(number * SECOND, () -> {
          if (!ended[0]) {
            ended[0] = true;
            outcome = Outcome.UNKNOWN;
            attempt();
          }
        });
      }

      private Request request(RegionDescriptor region) {
        boolean repeated = outcome == Outcome.UNKNOWN;
        after = repeated ? after : newestKnown;
        return Request.newBuilder()
            .setRegionId(region.id().value())
            .setEpoch(Wire.epoch(region.epoch()))
            .setTimeoutMs(1000)
            .setSequence(sequence)
            .setNewestKnown(after)
            .setRepeated(repeated)
            .setUpdate(UpdateRequest.newBuilder()
                .setKey(key.toByteString())
                .setUpdate(NumberUpdate.newBuilder().setAdd(1L << (2 * place))))
            .build();
      }

      private void send(SimLink link, Runnable message) {
        scheduler.after(scheduler.pick(1000, 3 * MILLISECOND) + link.nextDelay(), message);
      }

      private void serve(RegionDescriptor region, Request request, Consumer<Response> sink) {
        if (scheduler.chance(0.1)) {
          sink.accept(Response.newBuilder()
              .setRefusal(Refusal.newBuilder().setCode(RefusalCode.PERMISSION_DENIED))
              .build());
        } else {
          cluster
              .host(Math.max(1, cluster.leaderStore(region.id())), region.id())
              .ifPresent(host -> host.handle(new RegionRequest(request, "", 0, 77), sink));
        }
      }

      private void onResponse(Response response) {
        newestKnown = Math.max(newestKnown, response.getRevision());
        if (!response.hasRegionError()) {
          outcome = response.hasRefusal() ? Outcome.NOT_DONE : Outcome.DONE;
          pending--;
          return;
        }
        if (response.getRegionError().hasIndeterminate()) {
          outcome = Outcome.UNKNOWN;
        }
        scheduler.after(scheduler.pick(0, SECOND / 2), this::attempt);
      }
    }
  }
}
