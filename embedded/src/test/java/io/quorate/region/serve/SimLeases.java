package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.DeleteResult;
import io.quorate.client.PutResult;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeasePeers;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.PutRequest;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import io.quorate.store.background.LeaseReaper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/** Simulated regions whose stores run the real cleanup of leases and locks, and their clients. */
final class SimLeases {
  static final long MILLISECOND = 1_000_000;
  static final long SECOND = 1000 * MILLISECOND;

  final SimScheduler scheduler;
  final SimOracle oracle;
  final SimRegions cluster;
  private long clients;

  SimLeases(long seed, SimFaults faults, SimDisks disks) {
    scheduler = new SimScheduler(seed);
    oracle = new SimOracle(scheduler, 0, 2 * MILLISECOND);
    cluster = new SimRegions(scheduler, oracle, faults, disks.next(), RegionHostConfig.defaults());
  }

  /** Splits the regions at the keys, and starts the cleanup of each store. */
  void start(List<String> borders, SimWire.Weather weather, LongSupplier lateness) {
    for (String border : borders) {
      for (int i = 0; !cluster.freshest(key(border)).range().start().equals(key(border)); i++) {
        assertThat(i).as("attempts to split").isLessThan(100);
        cluster.electMissing();
        scheduler.runFor(SECOND / 10);
        cluster.split(cluster.freshest(key(border)).id(), List.of(key(border)));
        scheduler.runFor(SECOND / 10);
      }
    }
    cluster.electMissing();
    // With a common connection, one stall would stop all puts.
    cluster.ownerClient = (lease, range) -> new Client(weather, lateness)
        .peers
        .register(lease, range, SimLeaseCalls.NEVER)
        .thenApply(found -> found.map(known -> new LeaseOwnerClient.Registered(
            known.grantRevision(), known.ownerRevision(), known.range())));
    for (int store = 1; store <= cluster.stores(); store++) {
      new Cleanup(store, weather, lateness).scan();
    }
  }

  Bytes key(String name) {
    return cluster.prefix.concat(Bytes.utf8(name));
  }

  /** Returns a lease id that is owned by the region of the letter. */
  long id(char region, int number) {
    return ByteBuffer.allocate(Long.BYTES)
        .put(cluster.prefix.unsafeArray())
        .putInt(region << 24 | number)
        .getLong(0);
  }

  /** Runs the simulation until the future has completed. */
  <T> T await(CompletableFuture<T> future) {
    assertThat(scheduler.runUntil(future::isDone, 30 * SECOND)).isTrue();
    return future.join();
  }

  Client client(SimWire.Weather weather, LongSupplier lateness) {
    return new Client(weather, lateness);
  }

  Client client(SimWire.Weather weather) {
    return new Client(weather, () -> 0);
  }

  /** The SDK's leases and transactions in one process. */
  final class Client {
    final SimProcess process = new SimProcess(scheduler);
    final SimTxnCalls txnCalls;
    final SimLeaseCalls calls;
    final TransactionClient transactions;
    final LeaseClient leases;
    final LeasePeers peers;

    private Client(SimWire.Weather weather, LongSupplier lateness) {
      SimWire wire = new SimWire(cluster, weather, ++clients, process);
      txnCalls = new SimTxnCalls(wire, oracle.port(1), clients);
      calls = new SimLeaseCalls(wire, txnCalls, lateness);
      transactions = new TransactionClient(
          txnCalls,
          txnCalls.resolver(),
          TransactionLimits.defaults(),
          Duration.ofSeconds(10),
          step -> true);
      leases = new LeaseClient(calls);
      peers = new LeasePeers(calls, leases, transactions);
    }

    CompletableFuture<PutResult> put(PutRequest.Builder put) {
      return calls.execute(new RegionOperation.Put(Bytes.of(put.getKey()), put.build()));
    }

    CompletableFuture<PutResult> put(Bytes key, long lease) {
      return put(PutRequest.newBuilder().setKey(key.toByteString()).setLease(lease));
    }

    CompletableFuture<DeleteResult> delete(Bytes key) {
      return delete(KeyRange.single(key));
    }

    CompletableFuture<DeleteResult> delete(KeyRange ofOneRegion) {
      DeleteRangeRequest delete =
          DeleteRangeRequest.newBuilder().setRange(Wire.range(ofOneRegion)).build();
      return calls.execute(new RegionOperation.Delete(ofOneRegion, delete, 0));
    }

    CompletableFuture<Boolean> exists(Bytes key) {
      return calls.execute(RegionOperation.Get.of(key)).thenApply(Optional::isPresent);
    }
  }

  /** The background work of one life of a store. */
  private final class Cleanup implements LeaseReaper.Store {
    private final int store;
    private final int life;
    private final SimWire.Weather weather;
    private final LongSupplier lateness;
    private final Client client;
    private final LeaseReaper reaper;
    private final Set<TransactionId> resolving = new HashSet<>();

    Cleanup(int store, SimWire.Weather weather, LongSupplier lateness) {
      this.store = store;
      this.life = cluster.life(store);
      this.weather = weather;
      this.lateness = lateness;
      this.client = new Client(weather, lateness);
      this.reaper = new LeaseReaper(this, new SimTimers(client.process), SimLeaseCalls.NEVER);
    }

    void scan() {
      if (cluster.life(store) != life) {
        client.process.die();
        scheduler.after(SECOND / 10, () -> new Cleanup(store, weather, lateness).scan());
        return;
      }
      reaper.scan();
      for (RegionHost host : leaders()) {
        host.txns().overdue(Integer.MAX_VALUE).forEach(txn -> {
          TransactionId id = new TransactionId(txn.txn().toBytes(), txn.start(), txn.primary());
          if (resolving.add(id)) {
            Futures.onComplete(
                client.txnCalls.resolver().clear(id, txn.ranges(), txn.old(), SimTxnCalls.never()),
                (cleared, failure) -> resolving.remove(id));
          }
        });
      }
      scheduler.after(SECOND / 10, this::scan);
    }

    @Override
    public Collection<RegionHost> leaders() {
      return cluster.hosts(store);
    }

    @Override
    public boolean isDropped(int namespace) {
      return false;
    }

    @Override
    public LeasePeers peers(int namespace) {
      return client.peers;
    }

    @Override
    public long now() {
      return scheduler.nanos();
    }

    @Override
    public void wake() {
      client.process.after(MILLISECOND, reaper::scan);
    }
  }
}
