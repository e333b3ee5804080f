package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.GetRequest;
import io.quorate.proto.KeyValue;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Regions are split while clients write and read. Leaders change, replicas crash at any step, and
 * proposals are lost or have an unknown outcome.
 */
class SplitSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final int KEYS = 24;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(100)
  void nothingIsLostOrServedTwiceAcrossSplits(long seed) {
    new Run(seed, false).play();
  }

  @Seeds(200)
  void nothingIsLostOrServedTwiceAcrossSplitsAndMerges(long seed) {
    new Run(seed, true).play();
  }

  /** One run with its keyspace, clients and faults. */
  private static final class Run {
    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegions cluster;
    private final List<Attempt> attempts = new ArrayList<>();
    private final Map<String, Attempt> writers = new HashMap<>();
    private final boolean faultFree;
    private long sequence;
    private boolean over;
    private final boolean merges;
    /**
     * Region map that all clients share. It is as outdated as the last response that corrected it.
     */
    private final Map<Bytes, RegionDescriptor> reported = new TreeMap<>();

    Run(long seed, boolean merges) {
      this.merges = merges;
      scheduler = new SimScheduler(seed);
      faultFree = scheduler.chance(0.25);
      oracle = new SimOracle(scheduler, faultFree ? 0 : 0.03, 4 * MILLISECOND);
      cluster = new SimRegions(
          scheduler,
          oracle,
          faultFree ? SimFaults.none() : SimFaults.bad(),
          DISKS.next(),
          RegionHostConfig.defaults());
    }

    void play() {
      cluster.electMissing();
      cacheRoute(cluster.first);
      scheduler.runFor(SECOND / 10);
      for (int i = 0; i < 8; i++) {
        scheduler.after(scheduler.pick(0, 5 * MILLISECOND), () -> next(60));
      }
      scheduler.after(scheduler.pick(0, SECOND / 10), this::split);
      if (merges) {
        scheduler.after(scheduler.pick(0, SECOND / 10), this::join);
      }
      if (!faultFree) {
        scheduler.after(scheduler.pick(0, SECOND / 10), this::injectFault);
      }
      scheduler.runFor(4 * SECOND);
      over = true;
      scheduler.runFor(4 * SECOND);
      for (int store = 1; store <= cluster.stores(); store++) {
        if (!cluster.isUp(store)) {
          cluster.start(store);
        }
      }
      cluster.electMissing();
      scheduler.runFor(SECOND);
      cluster.electMissing();
      scheduler.runFor(SECOND);
      check();
    }

    private void join() {
      if (over) {
        return;
      }
      List<RegionDescriptor> known = List.copyOf(reported.values());
      cluster.join(known.get(scheduler.random().nextInt(known.size())).id());
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 8), this::join);
    }

    private void split() {
      if (over) {
        return;
      }
      List<RegionDescriptor> known = List.copyOf(reported.values());
      RegionDescriptor target = known.get(scheduler.random().nextInt(known.size()));
      List<Bytes> keys = new ArrayList<>();
      long splits = scheduler.pick(1, 3);
      for (int i = 0; i < splits; i++) {
        keys.add(key());
      }
      keys.sort(Comparator.naturalOrder());
      cluster.split(target.id(), keys);
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 4), this::split);
    }

    private void injectFault() {
      if (over) {
        return;
      }
      long draw = scheduler.pick(0, 9);
      if (draw < 3) {
        List<RegionDescriptor> known = List.copyOf(reported.values());
        cluster.group(known.get(scheduler.random().nextInt(known.size())).id()).electAny();
      } else if (draw < 5) {
        oracle.failOver();
      } else {
        int victim = (int) scheduler.pick(1, cluster.stores());
        boolean all = cluster.isUp(1) && cluster.isUp(2) && cluster.isUp(3);
        if (all) {
          cluster.crash(victim);
          scheduler.after(scheduler.pick(0, SECOND / 2), () -> cluster.start(victim));
        }
      }
      scheduler.after(SECOND / 10, cluster::electMissing);
      scheduler.after(scheduler.pick(MILLISECOND, SECOND / 4), this::injectFault);
    }

    private Bytes key() {
      return cluster.prefix.concat(Bytes.utf8("k" + (10 + scheduler.pick(0, KEYS - 1))));
    }

    private void cacheRoute(RegionDescriptor region) {
      for (RegionDescriptor old : List.copyOf(reported.values())) {
        if (old.range().overlaps(region.range())
            && old.epoch().version() > region.epoch().version()) {
          return;
        }
      }
      reported.values().removeIf(old -> old.range().overlaps(region.range()));
      reported.put(region.range().start(), region);
    }

    private RegionDescriptor find(Bytes key) {
      for (RegionDescriptor region : reported.values()) {
        if (region.range().contains(key)) {
          return region;
        }
      }
      // The map has a gap. Search the newest region on all stores.
      RegionDescriptor best = null;
      for (int store = 1; store <= cluster.stores(); store++) {
        for (RegionDescriptor region : cluster.onDisk(store)) {
          if (region.range().contains(key)
              && (best == null || region.epoch().version() > best.epoch().version())) {
            best = region;
          }
        }
      }
      if (best == null) {
        throw new AssertionError("nobody owns " + key);
      }
      cacheRoute(best);
      return best;
    }

    private void next(int left) {
      if (left == 0 || over) {
        return;
      }
      Bytes key = key();
      RegionDescriptor region = find(key);
      long id = ++sequence;
      Request.Builder body = draw(key, region, id)
          .setRequestId(id)
          .setSequence(id)
          .setRegionId(region.id().value())
          .setEpoch(Wire.epoch(region.epoch()))
          .setTimeoutMs((int) scheduler.pick(20, 1500));
      int leader = cluster.leaderStore(region.id());
      int store =
          leader != 0 && scheduler.chance(0.9) ? leader : (int) scheduler.pick(1, cluster.stores());
      Attempt attempt = new Attempt(body.build(), scheduler.nanos());
      attempts.add(attempt);
      if (attempt.request.hasPut()) {
        writers.put("v" + id, attempt);
      }
      boolean[] gone = {false};
      Runnable once = () -> {
        if (!gone[0]) {
          gone[0] = true;
          scheduler.after(scheduler.pick(0, 20 * MILLISECOND), () -> next(left - 1));
        }
      };
      scheduler.after(
          delay(),
          () -> cluster
              .host(store, region.id())
              .ifPresentOrElse(
                  host -> host.handle(
                      new RegionRequest(attempt.request, "", 0, 77),
                      response -> scheduler.after(delay(), () -> {
                        onResponse(attempt, response);
                        once.run();
                      })),
                  () -> scheduler.after(delay(), () -> {
                    // Update the map as PD would, from the possibly outdated state of any store.
                    cluster
                        .onDisk((int) scheduler.pick(1, cluster.stores()))
                        .forEach(this::cacheRoute);
                    once.run();
                  })));
      scheduler.after(2 * SECOND, once);
    }

    private long delay() {
      return scheduler.pick(1000, 3 * MILLISECOND);
    }

    private void onResponse(Attempt attempt, Response response) {
      assertThat(attempt.response).as("AnsweredOnce").isNull();
      attempt.response = response;
      attempt.end = scheduler.nanos();
      if (response.getRegionError().hasEpochMismatch()) {
        response
            .getRegionError()
            .getEpochMismatch()
            .getCurrentList()
            .forEach(region -> cacheRoute(Wire.region(region)));
      }
    }

    private Request.Builder draw(Bytes key, RegionDescriptor region, long id) {
      long draw = scheduler.pick(0, 9);
      if (draw < 5) {
        return Request.newBuilder()
            .setPut(PutRequest.newBuilder()
                .setKey(key.toByteString())
                .setValue(ByteString.copyFromUtf8("v" + id)));
      }
      if (draw < 7) {
        return Request.newBuilder().setGet(GetRequest.newBuilder().setKey(key.toByteString()));
      }
      KeyRange range = draw == 7 ? KeyRange.single(key) : region.range();
      return Request.newBuilder().setRange(RangeRequest.newBuilder().setRange(Wire.range(range)));
    }

    // ---------------------------------------------------------------- checks

    private void check() {
      for (int store = 1; store <= cluster.stores(); store++) {
        cluster.checkTiling(store);
        assertThat(cluster.onDisk(store)).as("StoresSplitAlike").isEqualTo(cluster.onDisk(1));
        assertThat(cluster.sums(store)).as("ReplicasAreEqual").isEqualTo(cluster.sums(1));
      }
      Map<Bytes, List<Seen>> byKey = new HashMap<>();
      for (Attempt attempt : attempts) {
        if (attempt.isDone()) {
          record(attempt, byKey);
        }
      }
      byKey.forEach(this::revisionsAgreeWithRealTime);
      assertThat(cluster.isMerging()).as("EveryMergeEnds").isFalse();
      if (faultFree && merges) {
        assertThat(cluster.merges).as("Liveness").isPositive();
      }
      if (faultFree) {
        long done = attempts.stream().filter(Attempt::isDone).count();
        assertThat(done).as("Liveness").isGreaterThan(attempts.size() / 2);
        assertThat(cluster.splits).as("Liveness").isPositive();
      }
    }

    /** A state of a key that an attempt wrote or read; revision 0 if the key did not exist. */
    private record Seen(long start, long end, long revision, boolean wrote) {}

    private void record(Attempt attempt, Map<Bytes, List<Seen>> to) {
      Request request = attempt.request;
      Response response = attempt.response();
      if (request.hasPut()) {
        add(to, Bytes.of(request.getPut().getKey()), attempt, response.getRevision(), true);
      } else if (request.hasGet()) {
        KeyValue kv = response.getGet().getKv();
        known(kv);
        add(to, Bytes.of(request.getGet().getKey()), attempt, kv.getModRevision(), false);
      } else {
        Map<Bytes, KeyValue> found = new HashMap<>();
        response.getRange().getKvsList().forEach(kv -> found.put(Bytes.of(kv.getKey()), kv));
        KeyRange range = Wire.range(request.getRange().getRange());
        for (int i = 10; i < 10 + KEYS; i++) {
          Bytes key = cluster.prefix.concat(Bytes.utf8("k" + i));
          if (range.contains(key)) {
            KeyValue kv = found.getOrDefault(key, KeyValue.getDefaultInstance());
            known(kv);
            assertThat(kv.getModRevision()).isLessThanOrEqualTo(response.getRevision());
            add(to, key, attempt, kv.getModRevision(), false);
          }
        }
      }
    }

    private static void add(
        Map<Bytes, List<Seen>> to, Bytes key, Attempt attempt, long revision, boolean wrote) {
      to.computeIfAbsent(key, one -> new ArrayList<>())
          .add(new Seen(attempt.start, attempt.end, revision, wrote));
    }

    /**
     * Checks that a returned value was written by a client, and not by a write that certainly had
     * no effect.
     */
    private void known(KeyValue kv) {
      if (kv.getModRevision() != 0) {
        Attempt writer = writers.get(kv.getValue().toStringUtf8());
        assertThat(writer).as("NothingFromNowhere: %s", kv).isNotNull();
        assertThat(writer != null && writer.isCertainlyNot())
            .as("RefusedNeverTakesEffect: %s", writer)
            .isFalse();
      }
    }

    /**
     * For each key, in whichever region it was: an attempt that starts after the end of another one
     * returns no older revision, and a newer one if it wrote.
     */
    private void revisionsAgreeWithRealTime(Bytes key, List<Seen> seen) {
      List<Seen> byEnd = new ArrayList<>(seen);
      byEnd.sort(Comparator.comparingLong(Seen::end));
      seen.sort(Comparator.comparingLong(Seen::start));
      int at = 0;
      long past = 0;
      for (Seen one : seen) {
        while (at < byEnd.size() && byEnd.get(at).end() < one.start()) {
          past = Math.max(past, byEnd.get(at++).revision());
        }
        assertThat(one.revision())
            .as("KeysAreLinearizable: %s %s", key, one)
            .isGreaterThanOrEqualTo(one.wrote() ? past + 1 : past);
      }
    }
  }
}
