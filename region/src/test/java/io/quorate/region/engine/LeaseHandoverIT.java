package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.proto.LeaseGrantRequest;
import io.quorate.proto.LeaseTimeToLiveRequest;
import io.quorate.proto.Request;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.RegionHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests with real logs and connections that the planned changes of a lease owner region neither
 * start the time of a lease again nor shorten it. {@code PlannedChangesSimulation} checks the exact
 * times.
 */
class LeaseHandoverIT {
  private static final RegionId FIRST = new RegionId(10);
  private static final RegionId MIDDLE = new RegionId(100);
  private static final RegionId LEFT = new RegionId(200);
  private static final long LEASE = 50;
  private static final long TTL = 3_600;

  /** More than a lease can gain by the slowest handover and by rounding. */
  private static final long AGE_SECONDS = 8;

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  Path directory;

  private RegionCluster cluster;
  private long grantedAt;

  @BeforeEach
  void start() {
    cluster = RegionCluster.withoutUnplannedElections(directory, FIRST);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aSplitATransferAndAMergeKeepTheRemainingTime() {
    cluster.split(FIRST, LeaseRecord.key(LEASE), LEFT);
    grantedAt = System.nanoTime();
    cluster.send(
        FIRST,
        Request.newBuilder()
            .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(LEASE).setTtl(TTL)));

    assertKeepsTime(
        "split", FIRST, MIDDLE, () -> cluster.split(FIRST, LeaseRecord.key(LEASE + 1), MIDDLE));
    assertKeepsTime("transfer", MIDDLE, MIDDLE, this::transfer);
    assertKeepsTime("merge", MIDDLE, LEFT, this::merge);
  }

  private void transfer() {
    RegionHost leader = cluster.leader(MIDDLE);
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster.engines().values().stream()
            .allMatch(store -> store
                .region(MIDDLE)
                .filter(replica -> replica.appliedIndex() >= leader.appliedIndex())
                .isPresent()));
    leader
        .transferLeadership(leader.descriptor().peerOn(new StoreId(2)).orElseThrow())
        .join();
    await().atMost(TIMEOUT).until(() -> cluster.leaderStore(MIDDLE) == 2);
  }

  private void merge() {
    RegionHost left = cluster.leader(LEFT);
    cluster
        .engine(1)
        .merge(LEFT, left.descriptor().epoch(), cluster.leader(MIDDLE).descriptor())
        .join();
    await().atMost(TIMEOUT).until(() -> left.descriptor().range().contains(LeaseRecord.key(LEASE)));
  }

  private void assertKeepsTime(String name, RegionId from, RegionId to, Runnable change) {
    await().atMost(TIMEOUT).until(() -> secondsLeft(from) <= TTL - AGE_SECONDS);
    long changedAt = System.nanoTime();
    change.run();

    // With its full time and the grace of a second, the sum would be at least the TTL less one
    // for rounding, however long the test waits.
    await("the handover in a " + name)
        .atMost(TIMEOUT)
        .until(() -> secondsLeft(to) + secondsSince(changedAt) < TTL - 1);
    assertThat(secondsLeft(to) + secondsSince(grantedAt))
        .as("lifetime after a %s", name)
        .isGreaterThanOrEqualTo(TTL - 1);
  }

  private long secondsLeft(RegionId owner) {
    return cluster
        .send(
            owner,
            Request.newBuilder()
                .setLeaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setId(LEASE)))
        .getLeaseTimeToLive()
        .getTtl();
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }
}
