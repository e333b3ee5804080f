package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimGroup;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionHostConfig;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Counts the work for one event of a watch on all regions of three simulated stores. */
class IdleRegionsTest {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1000 * MILLISECOND;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  /**
   * The work until an event may be released.
   *
   * @param rounds ReadIndex rounds of all regions
   * @param storeMessages sizes of the messages between stores
   * @param responses to the client
   */
  private record Cost(int rounds, List<Integer> storeMessages, int responses) {}

  @Test
  void theCostOfAnEventDoesNotDependOnTheNumberOfIdleRegions() {
    Cost few = new Watched(6).event("1");
    Cost many = new Watched(60).event("1");
    assertThat(many).isEqualTo(few);
    assertThat(many.rounds()).isZero();
    assertThat(many.storeMessages())
        .as("a request of each store, and its response")
        .hasSize(6);
    assertThat(many.responses()).as("the event, and one of each store").isEqualTo(4);
  }

  @Test
  void anElectionEndsThePeriodOfItsRegionOnly() {
    Watched watched = new Watched(30);
    watched.elect(7, 3);
    watched.run(SECOND / 8);
    assertThat(watched.event("1").rounds()).isBetween(1, 2);
  }

  @Test
  void aVoteOfTheLeaderOrOfItsSupporterEndsThePeriod() {
    Watched watched = new Watched(6);
    // Store 2 leads regions 1 and 4, and store 1 supports them.
    watched.vote(1, 3);
    assertThat(watched.confirmedByAnEvent()).isEmpty();
    watched.vote(1, 1);
    watched.vote(4, 2);
    assertThat(watched.confirmedByAnEvent()).containsExactly(1, 4);
  }

  @Test
  void aSupporterThatHasDroppedTermChangesEndsAllItsPeriods() {
    Watched watched = new Watched(6);
    for (int i = 0; i < 2000; i++) {
      watched.vote(1, 1);
    }
    assertThat(watched.confirmedByAnEvent()).containsExactly(1, 2, 4, 5);
  }

  @Test
  void anEntryWithoutARevisionEndsThePeriod() {
    Watched watched = new Watched(6);
    watched.cluster.host(3, watched.region(2).id()).orElseThrow().advanceGcSafePoint(1);
    assertThat(watched.confirmedByAnEvent()).containsExactly(2);
  }

  @Test
  void regionsOfASilentSupporterUseReadIndexUntilTheyHaveAnotherOne() {
    Watched watched = new Watched(6);
    watched.cluster.receivesIdleMessages = store -> store != 2;
    assertThat(watched.event("1").rounds()).isPositive();
    // Store 2 has no responses any more, so its two regions cannot be idle.
    watched.run(2 * SECOND);
    assertThat(watched.event("2").rounds()).isBetween(2, 4);
  }

  @Test
  void aWatcherThatOverflowsContinuesAfterWhatWasResolvedWhileItWasIdle() {
    Watched watched = new Watched(6);
    watched.event("1");
    watched.event("2");
    watched.cluster.compacted = watched.cluster.oracle.revision();
    watched.put(3, "larger than the queue".repeat(100));
    watched.awaitEvents(3);
    assertThat(watched.watcher.isCompacted()).isFalse();
  }

  /** Regions whose leaders are spread over the stores, and a watcher that has seen them idle. */
  private static final class Watched {
    private final SimScheduler scheduler = new SimScheduler(1);
    private final SimRegions cluster;
    private final SimWatcher watcher;
    private final int regions;

    Watched(int regions) {
      this.regions = regions;
      SimOracle oracle = new SimOracle(scheduler, 0, MILLISECOND / 10);

      cluster = new SimRegions(
          scheduler, oracle, SimFaults.none(), DISKS.next(), RegionHostConfig.defaults());
      cluster.receivesIdleMessages = store -> true;
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      cluster.split(
          cluster.first.id(), IntStream.range(1, regions).mapToObj(this::key).toList());
      scheduler.runFor(SECOND / 10);
      assertThat(cluster.onDisk(1)).hasSize(regions);
      IntStream.range(0, regions).forEach(region -> elect(region, 1 + region % 3));
      scheduler.runFor(SECOND / 10);
      watcher = new SimWatcher(cluster, cluster::freshest, cluster.first.range(), 1, false, false);
      watcher.grouped = true;
      run(SECOND);
    }

    private Bytes key(int region) {
      return cluster.prefix.concat(Bytes.utf8("k" + (100 + region)));
    }

    RegionDescriptor region(int region) {
      return cluster.freshest(key(region));
    }

    private SimGroup<?> group(int region) {
      return cluster.group(region(region).id());
    }

    private ReplicaId replica(int region, int store) {
      return new ReplicaId(
          store, region(region).peerOn(new StoreId(store)).orElseThrow().replica());
    }

    void elect(int region, int store) {
      group(region).elect(replica(region, store));
    }

    /** Lets a replica vote in its next term. The other replicas do not learn of it. */
    void vote(int region, int store) {
      ReplicaId voter = replica(region, store);
      group(region).promise(voter, group(region).witness(voter).term() + 1);
    }

    /** Returns the other regions that run a ReadIndex for an event of the first one. */
    List<Integer> confirmedByAnEvent() {
      List<Integer> before =
          IntStream.range(0, regions).mapToObj(region -> group(region).rounds()).toList();
      event("value");
      return IntStream.range(1, regions)
          .filter(region -> group(region).rounds() > before.get(region))
          .boxed()
          .toList();
    }

    /** Lets time pass without a request of the watcher. */
    void run(long nanos) {
      scheduler.runFor(nanos);
    }

    void put(int region, String value) {
      PutRequest.Builder put = PutRequest.newBuilder()
          .setKey(key(region).toByteString())
          .setValue(ByteString.copyFromUtf8(value));
      cluster.send(
          key(region),
          Request.newBuilder().setRequestId(1).setTimeoutMs(1000).setPut(put),
          response -> assertThat(response.hasPut()).isTrue());
    }

    /** Writes to the first region, and waits until all regions have passed the write. */
    Cost event(String value) {
      int rounds = rounds();
      int responses = watcher.responses;
      int events = watcher.seen.size();
      cluster.idleMessages.clear();
      put(0, value);
      awaitEvents(events + 1);
      for (int i = 0; i < 20 && watcher.frontier() < cluster.oracle.revision(); i++) {
        watcher.tick();
        run(20 * MILLISECOND);
      }
      assertThat(watcher.frontier()).isEqualTo(cluster.oracle.revision());
      return new Cost(
          rounds() - rounds,
          cluster.idleMessages.stream().sorted().toList(),
          watcher.responses - responses);
    }

    void awaitEvents(int count) {
      assertThat(scheduler.runUntil(() -> watcher.seen.size() == count, SECOND)).isTrue();
    }

    private int rounds() {
      return cluster.groups.values().stream().mapToInt(SimGroup::rounds).sum();
    }
  }
}
