package io.quorate.region.serve.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import org.junit.jupiter.api.Test;

/** Remaining time of a lease, from its grant until its keys are deleted. */
class LeaseExpiryTrackerTest {
  private static final long SECOND = 1_000_000_000;
  private static final LeaseRecord LEASE = new LeaseRecord(7, 100, 10, 0, false, KeyRanges.NONE);

  private final LeaseExpiryTracker tracker = new LeaseExpiryTracker(LeaseConfig.defaults(), 0);

  @Test
  void leaseBeingRevokedHasNoTtlUntilItsKeysAreDeleted() {
    tracker.learn(LEASE, 0);
    assertThat(tracker.secondsLeft(LEASE.id(), 3 * SECOND)).isEqualTo(7);

    tracker.learn(LEASE.ended(), 4 * SECOND);
    assertThat(tracker.secondsLeft(LEASE.id(), 4 * SECOND)).isZero();
    assertThat(tracker.secondsLeft(LEASE.id(), 60 * SECOND)).isZero();
    assertThat(tracker.renew(LEASE.id(), 4 * SECOND)).isEqualTo(LeaseExpiryTracker.Renewal.GONE);

    tracker.forget(LEASE.id());
    assertThat(tracker.secondsLeft(LEASE.id(), 60 * SECOND)).isEqualTo(-1);
  }

  @Test
  void revokedLeasesLeaveNoTimersBehind() {
    tracker.learn(LEASE, 0);
    for (long id = 100; id < 10_000; id++) {
      tracker.learn(new LeaseRecord(id, id, 3600, 0, false, KeyRanges.NONE), 0);
      tracker.forget(id);
    }

    assertThat(tracker.timerCount()).isLessThan(20);
    assertThat(tracker.step(10 * SECOND, 100).expired()).containsExactly(LEASE);
  }

  @Test
  void aLeaseOutlastsAnOutageByItsTimeToLive() {
    tracker.learn(LEASE, 0);
    for (long second = 2; second <= 60; second++) {
      tracker.onOutage(second * SECOND);
      assertThat(tracker.step(second * SECOND, 100).expired()).isEmpty();
    }
    assertThat(tracker.remainingTimes(60 * SECOND))
        .extracting(time -> time.millis())
        .containsExactly(10_000L);
    assertThat(tracker.step(69 * SECOND, 100).expired()).isEmpty();
    assertThat(tracker.step(70 * SECOND, 100).expired()).hasSize(1);

    tracker.onOutage(71 * SECOND);
    assertThat(tracker.renew(LEASE.id(), 71 * SECOND))
        .as("it stays expired")
        .isEqualTo(LeaseExpiryTracker.Renewal.LATER);
  }

  @Test
  void aHeldLeaseNeedsNoKeepAliveUntilItsOwnerRenewsIt() {
    tracker.learn(LEASE, 0);
    assertThat(tracker.hold(LEASE.id(), 3600, SECOND))
        .isEqualTo(LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT);
    tracker.learn(LEASE.withRemaining(3600), SECOND);
    assertThat(tracker.held(LEASE.id(), LEASE.grantRevision(), 3600, SECOND)).isTrue();
    assertThat(tracker.step(1800 * SECOND, 100).expired()).isEmpty();

    LeaseExpiryTracker next = new LeaseExpiryTracker(LeaseConfig.defaults(), 1800 * SECOND);
    next.inherit(LEASE.withRemaining(3600), 1800 * SECOND);
    assertThat(next.step(5000 * SECOND, 100).expired()).isEmpty();

    assertThat(next.renew(LEASE.id(), 5000 * SECOND))
        .isEqualTo(LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT);
    next.learn(LEASE.withRemaining(0), 5000 * SECOND);
    next.onCheckpointCleared(LEASE.id(), LEASE.grantRevision(), true);
    assertThat(next.renew(LEASE.id(), 5000 * SECOND)).isEqualTo(LeaseExpiryTracker.Renewal.RENEWED);
    assertThat(next.step(5009 * SECOND, 100).expired()).isEmpty();
    assertThat(next.step(5010 * SECOND, 100).expired()).hasSize(1);
  }

  @Test
  void aReleasedLeaseExpiresAfterTheTimeThatItHadLeft() {
    tracker.learn(LEASE, 0);
    assertThat(tracker.hold(LEASE.id(), 3, 0)).isEqualTo(LeaseExpiryTracker.Renewal.RENEWED);
    assertThat(tracker.secondsLeft(LEASE.id(), 0)).as("it was not held").isEqualTo(10);

    tracker.learn(LEASE.withRemaining(3600), 0);
    tracker.held(LEASE.id(), LEASE.grantRevision(), 3600, 0);
    assertThat(tracker.hold(LEASE.id(), 3, SECOND))
        .isEqualTo(LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT);
    tracker.learn(LEASE.withRemaining(3), SECOND);
    tracker.held(LEASE.id(), LEASE.grantRevision(), 3, SECOND);
    assertThat(tracker.step(3 * SECOND, 100).expired()).isEmpty();
    assertThat(tracker.step(4 * SECOND, 100).expired()).hasSize(1);
  }

  @Test
  void theNextLeaderHasItTooWhileItIsBeingRevoked() {
    tracker.inherit(LEASE.ended(), 0);

    assertThat(tracker.secondsLeft(LEASE.id(), SECOND)).isZero();
  }

  @Test
  void aLeaseEndsOnTimeAlthoughItsLeaderChangesEverySecond() {
    tracker.learn(LEASE, 0);
    LeaseExpiryTracker leader = tracker;
    for (long now = SECOND; now < 10 * SECOND; now += SECOND) {
      LeaseExpiryTracker next = new LeaseExpiryTracker(LeaseConfig.defaults(), now);
      next.inherit(LEASE, now);
      next.shorten(leader.remainingTimes(now).get(0), now);
      leader = next;
    }
    assertThat(leader.step(10 * SECOND - 1, 100).expired()).isEmpty();
    assertThat(leader.step(10 * SECOND, 100).expired()).containsExactly(LEASE);
  }

  @Test
  void aLateHandoverShortensNeitherARenewedLeaseNorAnotherGrant() {
    tracker.inherit(LEASE, 0);
    tracker.shorten(new Remaining(LEASE.id(), LEASE.grantRevision() - 1, 0), 0);
    assertThat(tracker.renew(LEASE.id(), SECOND)).isEqualTo(LeaseExpiryTracker.Renewal.RENEWED);
    tracker.shorten(new Remaining(LEASE.id(), LEASE.grantRevision(), 0), SECOND);
    assertThat(tracker.secondsLeft(LEASE.id(), SECOND)).isEqualTo(10);
  }

  @Test
  void aLeaseThatMayBeHeldIsNotHandedOver() {
    tracker.learn(LEASE, 0);
    tracker.hold(LEASE.id(), 3600, SECOND);
    assertThat(tracker.remainingTimes(SECOND)).isEmpty();
  }

  @Test
  void aKeepAliveThatWaitedUnreadInAServerStillRenews() {
    LeaseExpiryTracker late = new LeaseExpiryTracker(LeaseConfig.defaults(), 0);
    late.learn(LEASE, 0);
    long end = LEASE.ttl() * SECOND;
    assertThat(late.renew(LEASE.id(), end, end + SECOND))
        .isEqualTo(LeaseExpiryTracker.Renewal.LATER);
    assertThat(late.renew(LEASE.id(), end - SECOND, end + SECOND))
        .isEqualTo(LeaseExpiryTracker.Renewal.RENEWED);
    assertThat(late.step(2 * end, 1).expired()).isEmpty();
  }
}
