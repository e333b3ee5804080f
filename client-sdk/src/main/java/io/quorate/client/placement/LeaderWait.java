package io.quorate.client.placement;

import io.quorate.client.transport.Endpoint;
import io.quorate.concurrent.Futures;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The wait of one call or stream for a response of PD's leader. If it lasts, the other members are
 * asked who leads, so that the caller follows an election without a timeout. Confined to the
 * placement client's loop.
 */
final class LeaderWait {
  /** Less than an election timeout, and more than PD needs for its usual requests. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  private final LeaderFinder finder;
  private final ScheduledExecutorService loop;
  private final Runnable onReplaced;

  /** Null while nothing is awaited. */
  private @Nullable Endpoint awaited;

  private long lateNanos;
  private boolean scheduled;

  /** @param onReplaced runs when another member is known to lead, which ends the wait */
  LeaderWait(LeaderFinder finder, ScheduledExecutorService loop, Runnable onReplaced) {
    this.finder = finder;
    this.loop = loop;
    this.onReplaced = onReplaced;
  }

  /** Begins to wait for the member, unless that has begun. */
  void begin(Endpoint leader) {
    if (!leader.equals(awaited)) {
      awaited = leader;
      long delay = finder.isSilent(leader) ? CHECK_NANOS : LATE_NANOS;
      lateNanos = System.nanoTime() + delay;
      checkAfter(delay);
    }
  }

  void onResponse() {
    if (awaited != null) {
      finder.onResponse(awaited);
    }
    cancel();
  }

  void cancel() {
    awaited = null;
  }

  private void checkAfter(long nanos) {
    if (!scheduled) {
      scheduled = true;
      Futures.schedule(loop, this::check, nanos, TimeUnit.NANOSECONDS);
    }
  }

  private void check() {
    scheduled = false;
    Endpoint leader = awaited;
    if (leader == null) {
      return;
    }
    long early = lateNanos - System.nanoTime();
    if (early <= 0 && finder.isReplaced(leader)) {
      cancel();
      onReplaced.run();
    } else {
      checkAfter(Math.max(early, CHECK_NANOS));
    }
  }
}
