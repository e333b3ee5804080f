package io.quorate.embedded;

import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Peer;
import io.quorate.proto.OperatorStatus;
import io.quorate.region.lease.LeaseRecord;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that the planned changes of a lease owner region do not start the time of its leases again.
 */
class LeaseHandoverIT {
  private static final long TTL = 3_600;
  private static final AtomicLong IDS = new AtomicLong();

  private static EmbeddedCluster cluster;
  private static QuorateClient client;
  private static AdminClient admin;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(3).start();
    client = cluster.client();
    admin = client.placement().admin();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static ConditionFactory within(int seconds) {
    return await().atMost(Duration.ofSeconds(seconds)).pollInSameThread().ignoreExceptions();
  }

  private static Located owner(long lease) {
    return client.placement().lookup(LeaseRecord.key(lease)).join().regions().get(0);
  }

  private static long secondsLeft(long lease) {
    return client.leases().timeToLive(lease, false).join().ttlSeconds();
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  private static void complete(CompletableFuture<List<OperatorStatus>> started) {
    long number = started.join().get(0).getNumber();
    within(20)
        .until(() -> admin.listOperators(100).join().stream()
            .anyMatch(operator -> operator.getNumber() == number
                && operator.getState() == OperatorStatus.State.SUCCESS));
  }

  /**
   * Tries several leases, since an unplanned election may intervene on a busy machine. Each attempt
   * waits longer before its change.
   */
  private static void assertKeepsTime(LongConsumer prepare, LongConsumer change) {
    AtomicLong age = new AtomicLong(1);
    within(240).until(() -> {
      long lease = IDS.addAndGet(10);
      prepare.accept(lease);
      long grantedAt = System.nanoTime();
      client.leases().grant(TTL, lease).join();
      long left = TTL - age.incrementAndGet();
      within(30).until(() -> secondsLeft(lease) <= left);
      long changedAt = System.nanoTime();
      change.accept(lease);
      // With its full time and the grace of a second, the sum would be at least the TTL less one
      // for rounding.
      within(5).until(() -> secondsLeft(lease) + secondsSince(changedAt) < TTL - 1);
      return secondsLeft(lease) + secondsSince(grantedAt) >= TTL - 1;
    });
  }

  private static void splitAt(long lease) {
    complete(admin.split(List.of(LeaseRecord.key(lease)), false));
  }

  private static void transfer(long lease) {
    Located now = owner(lease);
    Peer other = now.region().peers().stream()
        .filter(peer -> !peer.equals(now.leader().orElseThrow()))
        .findFirst()
        .orElseThrow();
    complete(admin.transferLeader(now.region().id(), other.store()));
  }

  @Test
  void aLeaderTransferKeepsTheRemainingTime() {
    assertKeepsTime(lease -> {}, LeaseHandoverIT::transfer);
  }

  @Test
  void aSplitKeepsTheRemainingTime() {
    // The left part is the new region.
    assertKeepsTime(lease -> {}, lease -> splitAt(lease + 1));
  }

  @Test
  void aMergeKeepsTheRemainingTime() {
    assertKeepsTime(
        LeaseHandoverIT::splitAt,
        lease -> complete(admin.merge(owner(lease - 1).region().id())));
  }
}
