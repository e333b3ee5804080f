package io.quorate.region.serve.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.lease.KeyRanges;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.testing.Seeds;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Leaders change. Proposals are applied, refused, lost, or have an unknown outcome, always in
 * order. Clients measure from when they have sent a request. Checks that no lease expires before
 * the time until which its client may rely on it, and that every lease expires soon after its last
 * leader's deadline.
 */
class LeaseExpiryTrackerProperties {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1000 * MILLI;
  private static final long TICK = 50 * MILLI;
  private static final LeaseConfig CONFIG =
      LeaseConfig.defaults().withCheckpointEvery(Duration.ofSeconds(3));

  @Seeds(3000)
  void neverEarlyAndBoundedlyLate(long seed) {
    World world = new World(seed);
    for (int i = 0; i < 300; i++) {
      world.act();
    }
    world.calmDown();
  }

  /** A proposal, with its effect on the log and its callback. */
  private record Proposal(long id, long grant, Runnable apply, Reported reported) {
    interface Reported {
      void end(boolean done, boolean refused);
    }
  }

  private static final class World {
    final Random random;
    /** Random start of a monotonic clock, which may be negative. */
    long now;

    long lastRevision;
    /** Leases in the log. */
    final Map<Long, LeaseRecord> log = new HashMap<>();
    /** Time until which each client may rely on its lease. */
    final Map<Long, Long> countedOn = new HashMap<>();
    /** Latest time at which the lease must expire. */
    final Map<Long, Long> endsBy = new HashMap<>();

    Deque<Proposal> pending = new ArrayDeque<>();
    LeaseExpiryTracker tracker;

    World(long seed) {
      random = new Random(seed);
      now = random.nextLong() / 2;
      tracker = new LeaseExpiryTracker(CONFIG, now);
    }

    long id() {
      return 1L + random.nextInt(6);
    }

    void act() {
      now += random.nextInt(400) * MILLI + random.nextInt(1000);
      switch (random.nextInt(14)) {
        case 0 -> grant(id(), 1 + random.nextInt(12));
        case 1, 2, 3, 4 -> keepAlive(id());
        case 5 -> elect();
        case 6, 7 -> step(random.nextInt(3));
        case 8 -> step(100);
        case 9, 10 -> hold(id(), 1 + random.nextInt(40));
        default -> land();
      }
    }

    void grant(long id, long ttl) {
      if (log.containsKey(id)) {
        return;
      }
      long sent = now;
      now += random.nextInt(100) * MILLI;
      LeaseRecord lease = new LeaseRecord(id, ++lastRevision, ttl, 0, false, KeyRanges.NONE);
      log.put(id, lease);
      tracker.learn(lease, now);
      countedOn.put(id, sent + ttl * SECOND);
      endsBy.put(id, now + ttl * SECOND);
    }

    void keepAlive(long id) {
      long sent = now;
      now += random.nextInt(300) * MILLI;
      LeaseRecord lease = log.get(id);
      LeaseExpiryTracker.Renewal renewal = tracker.renew(id, now);
      switch (renewal) {
        case LeaseExpiryTracker.Renewal.RENEWED -> {
          if (lease == null) {
            throw new AssertionError("a lease that is gone is kept alive: " + id);
          }
          countedOn.merge(id, sent + lease.ttl() * SECOND, Math::max);
          endsBy.merge(id, now + lease.ttl() * SECOND, Math::max);
        }
        case LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT -> {
          if (lease == null) {
            throw new AssertionError("a lease that is gone has a note: " + id);
          }
          LeaseExpiryTracker current = tracker;
          long grant = lease.grantRevision();
          pending.add(new Proposal(
              id,
              grant,
              () -> {
                record(id, grant, 0);
                // A keep-alive ends a hold, even if its client never receives a response.
                atMost(id, grant, now + lease.ttl() * SECOND);
              },
              (done, refused) -> current.onCheckpointCleared(id, grant, done)));
        }
        case LeaseExpiryTracker.Renewal.GONE ->
          assertThat(lease).as("lease %s at %s", id, now).isNull();
        default -> {}
      }
    }

    /** Holds a lease for more than its TTL, or lets one that is held expire sooner. */
    void hold(long id, long seconds) {
      long sent = now;
      now += random.nextInt(100) * MILLI;
      LeaseRecord lease = log.get(id);
      LeaseExpiryTracker.Renewal renewal = tracker.hold(id, seconds, now);
      if (renewal == LeaseExpiryTracker.Renewal.GONE) {
        assertThat(lease).as("lease %s at %s", id, now).isNull();
      } else if (renewal == LeaseExpiryTracker.Renewal.CLEAR_CHECKPOINT && lease != null) {
        LeaseExpiryTracker current = tracker;
        long grant = lease.grantRevision();
        long until = sent + seconds * SECOND;
        pending.add(new Proposal(
            id,
            grant,
            () -> {
              record(id, grant, seconds);
              atMost(id, grant, until);
            },
            (done, refused) -> {
              if (done) {
                if (current.held(id, grant, seconds, now)) {
                  countedOn.put(id, until);
                  endsBy.put(id, now + seconds * SECOND);
                }
              } else {
                current.onCheckpointEnded(id, grant, !refused);
              }
            }));
      }
    }

    boolean exists(long id, long grant) {
      LeaseRecord lease = log.get(id);
      return lease != null && lease.grantRevision() == grant;
    }

    /** The client may rely on the lease no longer than until this time. */
    void atMost(long id, long grant, long until) {
      if (exists(id, grant)) {
        countedOn.merge(id, until, Math::min);
      }
    }

    void record(long id, long grant, long remaining) {
      LeaseRecord lease = log.get(id);
      if (lease != null && lease.grantRevision() == grant) {
        log.put(id, lease.withRemaining(remaining));
        tracker.learn(lease.withRemaining(remaining), now);
      }
    }

    LeaseExpiryTracker.Step step(int allowed) {
      LeaseExpiryTracker current = tracker;
      LeaseExpiryTracker.Step step = current.step(now, allowed);
      for (LeaseRecord lease : step.expired()) {
        long id = lease.id();
        assertThat(now).as("NeverEarly: lease %s", id).isGreaterThanOrEqualTo(countedOn.get(id));
        long grant = lease.grantRevision();
        pending.add(new Proposal(
            id,
            grant,
            () -> {
              if (log.containsKey(id) && log.get(id).grantRevision() == grant) {
                log.remove(id);
                tracker.forget(id);
              }
            },
            (done, refused) -> {
              if (!done) {
                current.notEnded(id, grant, now);
              }
            }));
      }
      for (LeaseOwnerCommand.Checkpoint.Entry checkpoint : step.entries()) {
        pending.add(new Proposal(
            checkpoint.id(),
            checkpoint.grantRevision(),
            () -> record(checkpoint.id(), checkpoint.grantRevision(), checkpoint.remaining()),
            (done, refused) ->
                current.onCheckpointEnded(checkpoint.id(), checkpoint.grantRevision(), !refused)));
      }
      return step;
    }

    /** Decides the outcome of the oldest proposal. */
    void land() {
      Proposal next = pending.poll();
      if (next == null) {
        return;
      }
      switch (random.nextInt(5)) {
        case 0 -> next.reported.end(false, true);
        case 1 -> {
          // The outcome is unknown. The proposal is still applied later, before all that follow
          // now.
          next.reported.end(false, false);
          Deque<Proposal> rest = pending;
          pending = new ArrayDeque<>();
          pending.add(new Proposal(next.id, next.grant, next.apply, (done, refused) -> {}));
          pending.addAll(rest);
        }
        case 2 -> next.reported.end(false, false);
        default -> {
          next.apply.run();
          next.reported.end(true, false);
        }
      }
    }

    /**
     * Changes the leader. The new leader's log contains some of the pending proposals; the others
     * are lost.
     */
    void elect() {
      tracker = new LeaseExpiryTracker(CONFIG, now);
      for (int kept = random.nextInt(pending.size() + 1); kept > 0; kept--) {
        pending.remove().apply().run();
      }
      pending.clear();
      now += random.nextInt(2000) * MILLI;
      tracker = new LeaseExpiryTracker(CONFIG, now);
      long startedAt = now;
      log.values().forEach(lease -> {
        tracker.inherit(lease, startedAt);
        long most = startedAt
            + Math.max(lease.ttl(), lease.remaining()) * SECOND
            + CONFIG.grace().toNanos();
        endsBy.merge(lease.id(), most, Math::max);
      });
    }

    void calmDown() {
      while (!pending.isEmpty()) {
        Proposal next = pending.remove();
        next.apply.run();
        next.reported.end(true, false);
      }
      // Leases that expired in time, but whose revocation could not be written yet, are late by
      // this delay.
      Map<Long, Long> left = new HashMap<>();
      log.keySet().forEach(id -> left.put(id, Math.max(now, endsBy.getOrDefault(id, 0L))));
      long last = left.values().stream().mapToLong(at -> at).max().orElse(now);
      while (now - last < 2 * SECOND) {
        now += TICK;
        step(100);
        List<Proposal> all = new ArrayList<>(pending);
        pending.clear();
        all.forEach(proposal -> {
          proposal.apply.run();
          proposal.reported.end(true, false);
        });
        log.keySet()
            .forEach(id -> assertThat(now - left.getOrDefault(id, 0L))
                .as("BoundedLate: lease %s", id)
                .isLessThan(2 * TICK + CONFIG.retryAfter().toNanos()));
      }
      assertThat(log).isEmpty();
    }
  }
}
