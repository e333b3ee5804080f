package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.proto.LeaseGrantRequest;
import io.quorate.proto.Request;
import io.quorate.raft.sim.SimFaults;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks in simulated time how long splits, merges and leader transfers delay a region and its
 * leases. No message is lost, and no election starts by a timeout.
 */
final class PlannedChangesSimulation {
  private static final long MILLISECOND = 1_000_000;
  private static final long SECOND = 1_000 * MILLISECOND;
  private static final long TTL_SECONDS = 10;

  /**
   * A request for the remaining times that precedes their offer is repeated after 250 ms. That and
   * the expiry each wait for a tick of 50 ms.
   */
  private static final long MAX_GAIN_NANOS = 400 * MILLISECOND;

  @RegisterExtension
  static final SimDisks DISKS = new SimDisks();

  @Seeds(10)
  void theParentsStoreLeadsEachNewRegionAtOnce(long seed) {
    Run run = new Run(seed);
    for (int number = 1; number <= 20; number++) {
      int store = run.cluster.leaderStore(run.cluster.first.id());
      run.cluster.split(run.cluster.first.id(), List.of(run.key(number)));
      run.scheduler.runFor(20 * MILLISECOND);

      RegionDescriptor child = run.cluster.freshest(run.key(number - 1));
      assertThat(child.range().end()).isEqualTo(run.key(number));
      assertThat(run.cluster.host(store, child.id()).filter(RegionHost::leading))
          .isPresent();
    }
  }

  @Seeds(10)
  void aLeaderTransferKeepsTheRemainingTime(long seed) {
    Run run = new Run(seed);
    int before = run.cluster.leaderStore(run.owner());
    assertThat(run.gainBy(() -> run.cluster.transferLeader(run.owner())))
        .isBetween(0L, MAX_GAIN_NANOS);
    assertThat(run.cluster.leaderStore(run.owner())).isNotEqualTo(before);
  }

  @Seeds(10)
  void aSplitKeepsTheRemainingTime(long seed) {
    Run run = new Run(seed);
    assertThat(run.gainBy(() -> run.splitAt(Run.LEASE + 1))).isBetween(0L, MAX_GAIN_NANOS);
    assertThat(run.owner()).isNotEqualTo(run.cluster.first.id());
  }

  @Seeds(10)
  void aMergeKeepsTheRemainingTime(long seed) {
    Run run = new Run(seed);
    run.splitAt(Run.LEASE);
    run.scheduler.runFor(SECOND);
    RegionId left = run.cluster.freshest(run.key(0)).id();
    run.cluster.group(left).electAny();

    assertThat(run.gainBy(() -> run.cluster.join(left))).isBetween(0L, MAX_GAIN_NANOS);
    assertThat(run.owner()).isEqualTo(left);
  }

  @Seeds(10)
  void anUnplannedElectionStartsTheTimeAgain(long seed) {
    Run run = new Run(seed);
    assertThat(run.gainBy(() -> run.cluster.group(run.owner()).electAny()))
        .isGreaterThan(run.ageAtChange);
  }

  private static final class Run {
    static final int LEASE = 100;

    final SimScheduler scheduler;
    final SimRegions cluster;
    final long ageAtChange;

    Run(long seed) {
      scheduler = new SimScheduler(seed);
      SimOracle oracle = new SimOracle(scheduler, 0, MILLISECOND / 10);
      cluster = new SimRegions(
          scheduler, oracle, SimFaults.none(), DISKS.next(), RegionHostConfig.defaults());
      cluster.reliableMessages = true;
      cluster.electMissing();
      scheduler.runFor(SECOND / 10);
      ageAtChange = scheduler.pick(SECOND, (TTL_SECONDS - 1) * SECOND);
    }

    long leaseId(int number) {
      return ByteBuffer.allocate(Long.BYTES)
          .put(cluster.prefix.unsafeArray())
          .putInt(number)
          .getLong(0);
    }

    Bytes key(int number) {
      return LeaseRecord.key(leaseId(number));
    }

    RegionId owner() {
      return cluster.freshest(key(LEASE)).id();
    }

    void splitAt(int number) {
      cluster.split(owner(), List.of(key(number)));
    }

    /** Returns by how many nanoseconds a lease outlives its TTL if the change happens meanwhile. */
    long gainBy(Runnable change) {
      long deadline = scheduler.nanos() + TTL_SECONDS * SECOND;
      cluster.send(
          key(LEASE),
          Request.newBuilder()
              .setTimeoutMs(1_000)
              .setLeaseGrant(
                  LeaseGrantRequest.newBuilder().setId(leaseId(LEASE)).setTtl(TTL_SECONDS)),
          response -> assertThat(response.hasLease()).as("%s", response).isTrue());
      scheduler.runFor(ageAtChange);
      change.run();
      while (!cluster.leasesOnDisk(1).isEmpty()) {
        assertThat(scheduler.nanos())
            .as("the lease expires")
            .isLessThan(deadline + 2 * TTL_SECONDS * SECOND);
        scheduler.runFor(20 * MILLISECOND);
      }
      return scheduler.nanos() - deadline;
    }
  }
}
