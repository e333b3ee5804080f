package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.GetRequest;
import io.quorate.proto.LeaseGrantRequest;
import io.quorate.proto.LeaseKeepAliveRequest;
import io.quorate.proto.LeaseRegisterRequest;
import io.quorate.proto.LeaseRevokeRequest;
import io.quorate.proto.LeaseStripRequest;
import io.quorate.proto.LeaseTimeToLiveRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import io.quorate.testing.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Leases and their keys in regions that are split and merged, while leaders change, stores crash
 * during revocations, history is compacted, and requests between regions are late, duplicated or
 * lost. Checks that no key is deleted before its lease may expire, and that none is left when its
 * lease has ended.
 */
class LeaseSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;
  private static final int CLIENTS = 6;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(12)
  void keysExpireNeitherEarlyNorNever(long seed) {
    new Run(seed, false).play();
  }

  @Seeds(12)
  void keysExpireNeitherEarlyNorNeverAcrossMerges(long seed) {
    new Run(seed, true).play();
  }

  /** A lease as its client knows it. */
  private static final class Held {
    final long id;
    final long ttl;
    /**
     * Time until which the client may rely on the lease, measured from when it sent the last
     * acknowledged request.
     */
    long countedOn;

    boolean revokeSent;
    /** Whether a client was told that the lease and its keys no longer exist. */
    boolean gone;

    boolean given;
    /**
     * Keys with an acknowledged put under the lease. {@link #tried} also contains those without an
     * acknowledgement.
     */
    final List<Bytes> keys = new ArrayList<>();

    final Set<Bytes> tried = new TreeSet<>();

    Held(long id, long ttl) {
      this.id = id;
      this.ttl = ttl;
    }
  }

  private static final class Run {
    private final SimScheduler scheduler;
    private final SimOracle oracle;
    private final SimRegions cluster;
    private final boolean faultFree;
    private final List<Held> all = new ArrayList<>();
    private final Set<String> reaping = new HashSet<>();
    /** Leases that each store's disk has contained. */
    private final List<Set<Long>> seen = List.of(new HashSet<>(), new HashSet<>(), new HashSet<>());

    private long sequence;
    private int number;
    private final boolean merges;
    private final SimHistory past;
    private boolean over;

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
      past = new SimHistory(cluster, List.of());
    }

    void play() {
      cluster.followers = true;
      cluster.ownerClient = this::register;
      cluster.leases = LeaseConfig.defaults().withCheckpointEvery(Duration.ofSeconds(2));
      for (int store = 1; store <= 3; store++) {
        cluster.crash(store);
        cluster.start(store);
      }
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      for (int i = 0; i < CLIENTS; i++) {
        scheduler.after(scheduler.pick(0, SECOND), this::lease);
      }
      scheduler.after(SECOND / 10, this::split);
      if (merges) {
        scheduler.after(SECOND, this::join);
      }
      scheduler.after(SECOND / 10, this::reap);
      scheduler.after(SECOND / 10, this::poll);
      scheduler.after(SECOND / 10, this::read);
      if (scheduler.chance(0.5)) {
        scheduler.after(SECOND, this::forget);
      }
      if (!faultFree) {
        scheduler.after(SECOND / 2, this::injectFault);
      }
      scheduler.runFor(20 * SECOND);
      over = true;
      // A revocation starts again whenever one of its many steps is lost.
      for (int i = 0; i < 24 || (i < 120 && !cluster.leasesOnDisk(1).isEmpty()); i++) {
        for (int store = 1; store <= 3; store++) {
          if (!cluster.isUp(store)) {
            cluster.start(store);
          }
        }
        cluster.electMissing();
        scheduler.runFor(SECOND);
      }
      check();
    }

    // ---------------------------------------------------------------- clients

    private void lease() {
      if (over) {
        return;
      }
      long id = ByteBuffer.allocate(Long.BYTES)
          .put(cluster.prefix.unsafeArray())
          .putShort((short) scheduler.pick(0, 65535))
          .putShort((short) ++number)
          .getLong(0);
      Held held = new Held(id, scheduler.pick(2, 5));
      long sent = scheduler.nanos();
      request(
          Request.newBuilder()
              .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(id).setTtl(held.ttl)),
          LeaseRecord.key(id),
          sent + 3 * SECOND,
          response -> {
            if (response != null && response.hasLease()) {
              held.given = true;
              held.countedOn = sent + held.ttl * SECOND;
              all.add(held);
              put(held);
              keepAlive(held, (int) scheduler.pick(0, 12));
            } else {
              scheduler.after(SECOND / 2, this::lease);
            }
          });
    }

    private void put(Held held) {
      if (over || held.revokeSent || scheduler.nanos() >= held.countedOn) {
        return;
      }
      Bytes key = cluster.prefix.concat(Bytes.wrap(ByteBuffer.allocate(12)
          .putShort((short) scheduler.pick(0, 65535))
          .putLong(held.id)
          .putShort((short) held.tried.size())
          .array()));
      held.tried.add(key);
      request(
          Request.newBuilder()
              .setPut(PutRequest.newBuilder()
                  .setKey(key.toByteString())
                  .setValue(ByteString.copyFromUtf8("v"))
                  .setLease(held.id)),
          key,
          scheduler.nanos() + SECOND,
          response -> {
            if (response != null && response.hasPut()) {
              held.keys.add(key);
            }
          });
      scheduler.after(scheduler.pick(10 * MILLISECOND, SECOND / 4), () -> put(held));
    }

    private void keepAlive(Held held, int times) {
      if (times == 0 || over) {
        if (scheduler.chance(0.5) && !over) {
          revoke(held);
        }
        scheduler.after(scheduler.pick(0, SECOND), this::lease);
        return;
      }
      long sent = scheduler.nanos();
      request(
          Request.newBuilder()
              .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().addIds(held.id)),
          LeaseRecord.key(held.id),
          sent + SECOND,
          response -> {
            if (response != null
                && response.hasLeaseKeepAlive()
                && response.getLeaseKeepAlive().getTtls(0) > 0) {
              held.countedOn = Math.max(held.countedOn, sent + held.ttl * SECOND);
            }
            scheduler.after(
                scheduler.pick(0, held.ttl * SECOND / 3), () -> keepAlive(held, times - 1));
          });
    }

    private void revoke(Held held) {
      held.revokeSent = true;
      request(
          Request.newBuilder().setLeaseRevoke(LeaseRevokeRequest.newBuilder().setId(held.id)),
          LeaseRecord.key(held.id),
          scheduler.nanos() + 2 * SECOND,
          response -> held.gone |= response != null && response.hasLease());
    }

    /**
     * Reads a key. It must exist as long as its client may rely on the lease, and must not exist
     * after the revocation.
     */
    private void read() {
      if (over) {
        return;
      }
      scheduler.after(scheduler.pick(0, 20 * MILLISECOND), this::read);
      if (all.isEmpty()) {
        return;
      }
      Held held = all.get(all.size() - 1 - scheduler.random().nextInt(Math.min(8, all.size())));
      if (held.keys.isEmpty()) {
        return;
      }
      if (scheduler.chance(0.2)) {
        requestRemainingTtl(held);
      }
      Bytes key = held.keys.get(scheduler.random().nextInt(held.keys.size()));
      boolean goneBefore = held.gone;
      request(
          Request.newBuilder().setGet(GetRequest.newBuilder().setKey(key.toByteString())),
          key,
          scheduler.nanos() + SECOND,
          response -> {
            if (response == null || !response.hasGet()) {
              return;
            }
            if (response.getGet().hasKv()) {
              assertThat(goneBefore)
                  .as("GoneWithItsKeys: %s of %s", key, held.id)
                  .isFalse();
            } else {
              assertThat(held.revokeSent || scheduler.nanos() >= held.countedOn)
                  .as("NeverEarly: %s of %s", key, held.id)
                  .isTrue();
            }
          });
    }

    private void requestRemainingTtl(Held held) {
      request(
          Request.newBuilder()
              .setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(held.id)),
          LeaseRecord.key(held.id),
          scheduler.nanos() + SECOND,
          response -> {
            if (response != null && response.getLeaseTimeToLive().getTtl() < 0) {
              assertThat(held.revokeSent || scheduler.nanos() >= held.countedOn)
                  .as("NeverEarly: lease %s", held.id)
                  .isTrue();
              held.gone = true;
            }
          });
    }

    /**
     * Checks that no disk shows the end of a lease before the time until which its client may rely
     * on it.
     */
    private void poll() {
      if (over) {
        return;
      }
      scheduler.after(SECOND / 4, this::poll);
      for (int store = 1; store <= 3; store++) {
        Set<Long> live = new HashSet<>();
        for (LeaseRecord lease : cluster.leasesOnDisk(store)) {
          if (!lease.revoking()) {
            live.add(lease.id());
          }
        }
        Set<Long> had = seen.get(store - 1);
        for (Held held : all) {
          if (had.contains(held.id) && !live.contains(held.id)) {
            assertThat(held.revokeSent || scheduler.nanos() >= held.countedOn)
                .as("NeverEarly: lease %s on store %s", held.id, store)
                .isTrue();
          }
        }
        had.addAll(live);
      }
    }

    // ---------------------------------------------------------------- requests between stores

    private CompletableFuture<Optional<LeaseOwnerClient.Registered>> register(
        long lease, KeyRange range) {
      CompletableFuture<Optional<LeaseOwnerClient.Registered>> done = new CompletableFuture<>();
      request(
          Request.newBuilder()
              .setLeaseRegister(
                  LeaseRegisterRequest.newBuilder().setId(lease).setRange(Wire.range(range))),
          LeaseRecord.key(lease),
          scheduler.nanos() + SECOND,
          response -> {
            if (response == null) {
              done.completeExceptionally(new IllegalStateException("no answer"));
            } else if (response.hasRefusal()) {
              done.complete(Optional.empty());
            } else {
              done.complete(Optional.of(new LeaseOwnerClient.Registered(
                  response.getLease().getGrantRevision(),
                  response.getRevision(),
                  Wire.range(response.getLease().getRanges(0)))));
            }
          });
      return done;
    }

    private void reap() {
      for (int store = 1; store <= 3; store++) {
        for (RegionHost host : cluster.hosts(store)) {
          for (LeaseRecord lease : host.revoking().stream()
              .flatMap(one -> host.storedLease(one.id()).stream())
              .filter(LeaseRecord::revoking)
              .toList()) {
            String name = store + "/" + lease.id() + "/" + lease.grantRevision();
            if (reaping.add(name)) {
              deleteKeys(lease, 0, lease.ranges().ranges().get(0).start(), done -> {
                if (done) {
                  host.finishRevoke(lease.id(), lease.grantRevision());
                }
                scheduler.after(SECOND / 4, () -> reaping.remove(name));
              });
            }
          }
        }
      }
      scheduler.after(SECOND / 10, this::reap);
    }

    private void deleteKeys(LeaseRecord lease, int range, Bytes at, Consumer<Boolean> done) {
      request(
          Request.newBuilder()
              .setLeaseStrip(LeaseStripRequest.newBuilder()
                  .setAt(at.toByteString())
                  .setId(lease.id())
                  .setGrantRevision(lease.grantRevision())),
          at,
          scheduler.nanos() + SECOND,
          response -> {
            if (response == null || !response.hasLease()) {
              done.accept(false);
              return;
            }
            Bytes next = Wire.range(response.getLease().getRanges(0)).end();
            KeyRange requestedRange = lease.ranges().ranges().get(range);
            if (KeyRange.compareEnds(next, requestedRange.end()) < 0) {
              deleteKeys(lease, range, next, done);
            } else if (range + 1 < lease.ranges().ranges().size()) {
              deleteKeys(
                  lease, range + 1, lease.ranges().ranges().get(range + 1).start(), done);
            } else {
              done.accept(true);
            }
          });
    }

    // ---------------------------------------------------------------- sending to a region

    /**
     * Sends the request until the data answers it or the time has ended; the response is null then.
     * Sometimes sends it twice or late.
     */
    private void request(
        Request.Builder body, Bytes key, long until, Consumer<@Nullable Response> done) {
      if (scheduler.nanos() >= until) {
        done.accept(null);
        return;
      }
      RegionDescriptor region = owner(key);
      int leader = cluster.leaderStore(region.id());
      int store = leader != 0 && scheduler.chance(0.9) ? leader : (int) scheduler.pick(1, 3);
      Request request = body.setRequestId(++sequence)
          .setRegionId(region.id().value())
          .setEpoch(Wire.epoch(region.epoch()))
          .setTimeoutMs((int) scheduler.pick(100, 1500))
          .build();
      boolean[] received = {false};
      Consumer<@Nullable Response> once = response -> {
        if (!received[0]) {
          received[0] = true;
          if (response == null || response.hasRegionError()) {
            scheduler.after(
                scheduler.pick(0, 30 * MILLISECOND), () -> request(body, key, until, done));
          } else {
            done.accept(response);
          }
        }
      };
      // A late put may name a lease that its client has given up. Then only the lease's end is
      // checked.
      int times = !faultFree && !request.hasLeaseGrant() && scheduler.chance(0.1) ? 2 : 1;
      for (int i = 0; i < times; i++) {
        scheduler.after(
            delay() + i * scheduler.pick(0, SECOND),
            () -> cluster
                .host(store, region.id())
                .ifPresentOrElse(
                    host -> host.handle(
                        new RegionRequest(request, "", 0, 77),
                        response -> scheduler.after(delay(), () -> once.accept(response))),
                    () -> once.accept(null)));
      }
      scheduler.after(2 * SECOND, () -> once.accept(null));
    }

    private long delay() {
      return scheduler.pick(1000, 3 * MILLISECOND);
    }

    private RegionDescriptor owner(Bytes key) {
      return cluster.freshest(key);
    }

    // ---------------------------------------------------------------- faults

    private void split() {
      if (over || cluster.splits - cluster.merges >= 10) {
        return;
      }
      Bytes key = anyKey();
      cluster.split(owner(key).id(), List.of(key));
      scheduler.after(scheduler.pick(SECOND / 10, 3 * SECOND), this::split);
    }

    private void join() {
      if (over) {
        return;
      }
      cluster.join(owner(anyKey()).id());
      scheduler.after(scheduler.pick(SECOND / 10, SECOND), this::join);
    }

    private Bytes anyKey() {
      return cluster.prefix.concat(Bytes.wrap(ByteBuffer.allocate(Short.BYTES)
          .putShort((short) scheduler.pick(1, 65535))
          .array()));
    }

    /** Compacts the history. The end records of leases may then be deleted, too. */
    private void forget() {
      if (over) {
        return;
      }
      past.compact(scheduler.pick(cluster.compacted, oracle.revision()));
      past.clean();
      scheduler.after(scheduler.pick(10 * MILLISECOND, SECOND), this::forget);
    }

    private void injectFault() {
      if (over) {
        return;
      }
      long draw = scheduler.pick(0, 12);
      if (draw > 9) {
        cluster.transferLeader(owner(anyKey()).id());
      } else if (draw < 4) {
        cluster.group(owner(anyKey()).id()).electAny();
      } else if (draw < 5) {
        oracle.failOver();
      } else {
        int victim = (int) scheduler.pick(1, 3);
        if (cluster.isUp(1) && cluster.isUp(2) && cluster.isUp(3)) {
          cluster.crash(victim);
          // The disk may have lost grants.
          seen.get(victim - 1).clear();
          scheduler.after(scheduler.pick(0, SECOND), () -> {
            if (!cluster.isUp(victim)) {
              cluster.start(victim);
            }
          });
        }
      }
      scheduler.after(SECOND / 10, cluster::electMissing);
      scheduler.after(scheduler.pick(10 * MILLISECOND, 2 * SECOND), this::injectFault);
    }

    // ---------------------------------------------------------------- checks

    private void check() {
      for (int store = 1; store <= 3; store++) {
        cluster.checkTiling(store);
        assertThat(cluster.sums(store)).as("ReplicasAreEqual").isEqualTo(cluster.sums(1));
        assertThat(cluster.leasesOnDisk(store)).as("AllEnd on store %s", store).isEmpty();
      }
      int keys = all.stream().mapToInt(held -> held.keys.size()).sum();
      List<Bytes> tried = all.stream().flatMap(held -> held.tried.stream()).toList();
      assertThat(cluster.live(1, tried)).as("NoKeyIsLeft").isEmpty();
      assertThat(all).as("leases").isNotEmpty();
      if (faultFree) {
        assertThat(keys).as("keys under leases").isGreaterThan(20);
        assertThat(cluster.merges > 0).as("Liveness: regions joined").isEqualTo(merges);
      }
    }
  }
}
