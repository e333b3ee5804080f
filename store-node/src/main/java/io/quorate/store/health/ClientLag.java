package io.quorate.store.health;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.StoreStats;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long the requests of clients wait before this store reads them, and learns the same
 * of the other stores from PD. No lease expires while its keep-alive may still wait like that.
 * Thread-safe.
 */
public final class ClientLag {
  /** The time between two calls of {@link #probe}. */
  public static final Duration PERIOD = Duration.ofMillis(250);

  /** A shorter lag is normal on a busy machine, and every lease has time for it. */
  private static final long NOTICED_NANOS = Duration.ofMillis(250).toNanos();

  /** A lag counts for this time after its end. It covers the next heartbeats. */
  private static final long MEMORY_NANOS = Duration.ofSeconds(3).toNanos();

  /**
   * A keep-alive waits in the loops of its gateway and of its lease's store, and its client waits
   * for the previous response.
   */
  private static final int PASSES = 4;

  private final List<Executor> loops;
  private final LongSupplier clock;

  @GuardedBy("this")
  private int pending;

  @GuardedBy("this")
  private long sentNanos;

  @GuardedBy("this")
  private Lag own = Lag.NONE;

  @GuardedBy("this")
  private Lag ofCluster = Lag.NONE;

  private record Lag(long nanos, long measuredNanos) {
    static final Lag NONE = new Lag(0, 0);

    long at(long now) {
      return now - measuredNanos < MEMORY_NANOS ? nanos : 0;
    }
  }

  /** @param clock monotonic nanoseconds */
  public ClientLag(List<Executor> loops, LongSupplier clock) {
    this.loops = List.copyOf(loops);
    this.clock = clock;
  }

  /** Sends a task through each loop, unless the last ones still wait. */
  public void probe() {
    synchronized (this) {
      if (pending > 0) {
        record(clock.getAsLong());
        return;
      }
      pending = loops.size();
      sentNanos = clock.getAsLong();
    }
    loops.forEach(loop -> loop.execute(this::onPassed));
  }

  private synchronized void onPassed() {
    pending--;
    record(clock.getAsLong());
  }

  @GuardedBy("this")
  private void record(long now) {
    long lag = now - sentNanos;
    if (lag >= NOTICED_NANOS && lag >= own.at(now)) {
      own = new Lag(lag, now);
    }
  }

  public synchronized void addTo(StoreStats.Builder stats) {
    stats.setClientLagMs(TimeUnit.NANOSECONDS.toMillis(own.at(clock.getAsLong())));
  }

  public synchronized void onHeartbeat(HeartbeatResponse response) {
    ofCluster =
        new Lag(TimeUnit.MILLISECONDS.toNanos(response.getClientLagMs()), clock.getAsLong());
  }

  /** Returns the nanoseconds for which a keep-alive may now wait unread. */
  public synchronized long keepAliveDelay() {
    long now = clock.getAsLong();
    return PASSES * Math.max(own.at(now), ofCluster.at(now));
  }
}
