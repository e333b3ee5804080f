package io.quorate.raft.host.timer;

import com.alipay.sofa.jraft.core.Scheduler;
import com.alipay.sofa.jraft.util.timer.Timeout;
import com.alipay.sofa.jraft.util.timer.Timer;
import com.alipay.sofa.jraft.util.timer.TimerTask;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one jraft node, on the host's timer thread. They can be paused while the replica
 * sleeps. Thread-safe.
 */
public final class GroupTimers {
  /**
   * jraft requests timers without a reference to the node, so they are stored here while it starts
   * on this thread.
   */
  private static final ThreadLocal<@Nullable GroupTimers> STARTING = new ThreadLocal<>();

  private static final long POSTPONE_MILLIS = 200;

  /** Lengthens timeouts. Thread-safe. */
  public interface Policy {
    /** Returns the factor for the timeouts of elections. */
    long backoff();

    /** Returns whether a follower's election timeout, which is due, waits a little longer. */
    boolean postponesElection();

    /** Returns whether a leader's check of its majority, which is due, waits a little longer. */
    boolean postponesQuorumCheck(long postponedMillis);
  }

  private final HostTimers host;
  private final Policy policy;
  private final List<NodeTimer> timers = new CopyOnWriteArrayList<>();

  /** Tasks that came due during the pause: one for each timer and two for each replicator. */
  @GuardedBy("this")
  private final List<Runnable> heldHeartbeats = new ArrayList<>();

  @GuardedBy("this")
  private final List<NodeTimeout> heldTimeouts = new ArrayList<>();

  @GuardedBy("this")
  private boolean paused = true;

  @GuardedBy("this")
  private long timeoutsFromNanos = System.nanoTime();

  /** Creates timers that are paused. */
  public GroupTimers(HostTimers host, Policy policy) {
    this.policy = policy;
    this.host = host;
  }

  /** Returns the timers of the node that is starting on this thread. */
  public static GroupTimers starting() {
    GroupTimers timers = STARTING.get();
    if (timers == null) {
      throw new IllegalStateException("jraft with Quorate's timers runs only nodes of a RaftHost");
    }
    return timers;
  }

  /** Starts a node so that it uses these timers. */
  public void whileStarting(Runnable start) {
    STARTING.set(this);
    try {
      start.run();
    } finally {
      STARTING.remove();
    }
  }

  public Timer newTimer() {
    return expirableTimer(postponedMillis -> false);
  }

  /** Returns the timer at which a follower starts a pre-vote. */
  public Timer newElectionTimer() {
    return expirableTimer(postponedMillis -> policy.postponesElection());
  }

  private Timer expirableTimer(LongPredicate postpones) {
    NodeTimer timer = new NodeTimer(postpones);
    timers.add(timer);
    return timer;
  }

  /** Returns the timer at which a leader steps down without a majority. */
  public Timer newQuorumTimer() {
    return new NodeTimer(policy::postponesQuorumCheck);
  }

  public Scheduler newScheduler() {
    return new HeartbeatScheduler();
  }

  public synchronized void pause() {
    paused = true;
  }

  /**
   * Sends the heartbeats that are due. Timeouts of elections and of the leader's majority occur
   * after the delay at the earliest.
   */
  public synchronized void resume(long delayMillis) {
    paused = false;
    timeoutsFromNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis);
    heldHeartbeats.forEach(host::runHeartbeat);
    heldHeartbeats.clear();
    heldTimeouts.forEach(this::onTimeout);
    heldTimeouts.clear();
  }

  /** Ends the running timeout of a follower or a candidate now, which starts a pre-vote. */
  public void expireNow() {
    for (NodeTimer timer : timers) {
      OneShot running = timer.latest;
      if (running != null && !running.isDone()) {
        host.runElection(running);
      }
    }
  }

  private synchronized void onTimeout(NodeTimeout timeout) {
    if (timeout.shot.isDone()) {
      return;
    }
    long earlyNanos = timeoutsFromNanos - System.nanoTime();
    if (paused) {
      heldTimeouts.removeIf(held -> held.shot.isDone());
      heldTimeouts.add(timeout);
    } else if (earlyNanos > 0) {
      host.later(TimeUnit.NANOSECONDS.toMillis(earlyNanos) + 1, () -> onTimeout(timeout));
    } else {
      host.runElection(() -> runOrPostpone(timeout));
    }
  }

  private void runOrPostpone(NodeTimeout timeout) {
    if (!timeout.shot.isDone() && timeout.timer.postpones.test(timeout.postponedMillis)) {
      timeout.postponedMillis += POSTPONE_MILLIS;
      host.later(POSTPONE_MILLIS, () -> onTimeout(timeout));
    } else {
      timeout.shot.run();
    }
  }

  private synchronized void onHeartbeatDue(OneShot task) {
    if (paused) {
      heldHeartbeats.add(task);
    } else {
      host.runHeartbeat(task);
    }
  }

  /**
   * One of jraft's timers for elections, votes and step-downs. It has at most one timeout at a
   * time.
   */
  private final class NodeTimer implements Timer {
    private final LongPredicate postpones;
    private volatile @Nullable OneShot latest;

    NodeTimer(LongPredicate postpones) {
      this.postpones = postpones;
    }

    @Override
    public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
      NodeTimeout timeout = new NodeTimeout(this, task);
      latest = timeout.shot;
      timeout.shot.arm(
          host.after(unit.toNanos(delay) * policy.backoff(), () -> onTimeout(timeout)));
      return timeout;
    }

    /** Has no effect: the thread is shared. */
    @Override
    public Set<Timeout> stop() {
      return Set.of();
    }
  }

  /** A timeout that can be cancelled until it runs, also while it is held. */
  private static final class NodeTimeout implements Timeout {
    private final NodeTimer timer;
    private final TimerTask task;
    private final OneShot shot = new OneShot(this::run);

    /** Used by one task at a time. */
    private long postponedMillis;

    NodeTimeout(NodeTimer timer, TimerTask task) {
      this.timer = timer;
      this.task = task;
    }

    private void run() {
      try {
        task.run(this);
      } catch (Exception e) {
        throw new IllegalStateException("timer task failed", e);
      }
    }

    @Override
    public Timer timer() {
      return timer;
    }

    @Override
    public TimerTask task() {
      return task;
    }

    @Override
    public boolean isExpired() {
      return shot.isDone() && !shot.isCancelled();
    }

    @Override
    public boolean isCancelled() {
      return shot.isCancelled();
    }

    @Override
    public boolean cancel() {
      return shot.cancel(false);
    }
  }

  /** Runs jraft's heartbeats and other one-time tasks. */
  private final class HeartbeatScheduler implements Scheduler {
    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
      OneShot shot = new OneShot(command);
      long nanos = HostTimers.aligned(unit.toNanos(Math.max(0, delay)));
      shot.arm(host.after(nanos, () -> onHeartbeatDue(shot)));
      return shot;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
        Runnable command, long initialDelay, long period, TimeUnit unit) {
      throw new UnsupportedOperationException("jraft's nodes have no periodic tasks");
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable command, long initialDelay, long delay, TimeUnit unit) {
      throw new UnsupportedOperationException("jraft's nodes have no periodic tasks");
    }

    @Override
    public void shutdown() {
      // The thread is shared by all groups of the host.
    }
  }
}
