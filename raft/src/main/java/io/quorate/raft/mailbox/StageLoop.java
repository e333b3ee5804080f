package io.quorate.raft.mailbox;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.BatchCounter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one stage for all groups of a store, in rounds. A round prepares the writes of all groups
 * with events, makes them as one write, and then runs the groups' handlers. Events that arrive
 * meanwhile share the next round, so rounds grow with the load. Thread-safe.
 *
 * <p>One thread runs the loop as long as it keeps up. If work has waited for too long, another
 * thread joins, and leaves when no work waits. So a group with a large entry or a slow disk read
 * does not stop the others, and a high load uses several processors.
 *
 * @param <W> type of the writes
 */
public final class StageLoop<W extends StageLoop.Write> {
  private static final Logger LOG = LoggerFactory.getLogger(StageLoop.class);

  /** The part of one group in a shared write. */
  public interface Write {
    /** Returns the approximate size. */
    int bytes();

    /** Returns whether the writer has made this write. */
    boolean isWritten();
  }

  /**
   * Limits of a loop.
   *
   * @param threads maximum number of threads that run the loop
   * @param roundBytes size at which a round accepts no more groups
   * @param maxWait wait of a group after which another thread joins
   */
  public record Limits(int threads, int roundBytes, Duration maxWait) {
    /**
     * Returns the defaults. At 1 MiB the fixed cost of a write no longer matters. 5 ms are longer
     * than a usual round, and far shorter than any timeout.
     */
    public static Limits defaults() {
      return new Limits(MailboxConfig.defaults().computeThreads(), 1 << 20, Duration.ofMillis(5));
    }
  }

  /** @param finish runs the group's handler */
  record Prepared<W>(W write, Runnable finish) {}

  private final Limits limits;
  private final long maxWaitNanos;
  private final Executor threads;
  private final Consumer<List<W>> writer;
  private final LongSupplier clock;
  private final BatchCounter rounds = new BatchCounter();
  private final LongAdder delayNanos = new LongAdder();
  private final Runnable wake = this::wake;

  private final ReentrantLock lock = new ReentrantLock();

  /** Stages with events. Contains each group at most once. */
  @GuardedBy("lock")
  private final ArrayDeque<BatchedStage<?, W>> ready = new ArrayDeque<>();

  /** The next round. Any thread of the loop may write it. */
  @GuardedBy("lock")
  private List<Prepared<W>> prepared = new ArrayList<>();

  @GuardedBy("lock")
  private long preparedBytes;

  @GuardedBy("lock")
  private long preparedSince;

  /** Start of the oldest wait, or the time at which the last thread joined if that is later. */
  @GuardedBy("lock")
  private long waitingSince;

  @GuardedBy("lock")
  private int running;

  /**
   * Creates an idle loop.
   *
   * @param writer makes the writes of a round; may be called concurrently, with writes of different
   *     groups
   * @param clock monotonic time in nanoseconds
   */
  public StageLoop(Limits limits, Executor threads, Consumer<List<W>> writer, LongSupplier clock) {
    this.limits = limits;
    this.maxWaitNanos = limits.maxWait().toNanos();
    this.threads = threads;
    this.writer = writer;
    this.clock = clock;
  }

  public Limits limits() {
    return limits;
  }

  /** Returns the numbers of rounds and of the groups in them. */
  public BatchCounter rounds() {
    return rounds;
  }

  /** Returns the total time by which writes have taken longer than {@link Limits#maxWait}. */
  public long delayNanos() {
    return delayNanos.sum();
  }

  void submit(BatchedStage<?, W> stage) {
    lock.lock();
    try {
      if (!hasWork()) {
        waitingSince = clock.getAsLong();
      }
      ready.add(stage);
    } finally {
      lock.unlock();
    }
    BatchEnd.run(wake);
  }

  /**
   * Starts a thread if the loop needs one. The owner also calls this periodically, in case a thread
   * is blocked.
   */
  public void wake() {
    lock.lock();
    try {
      if (!hasWork() || running == limits.threads() || (running > 0 && !isOverdue())) {
        return;
      }
      running++;
      waitingSince = clock.getAsLong();
    } finally {
      lock.unlock();
    }
    try {
      threads.execute(this::run);
    } catch (RejectedExecutionException closed) {
      LOG.debug("stage loop not started, the host is closed");
    }
  }

  @GuardedBy("lock")
  private boolean hasWork() {
    return !ready.isEmpty() || !prepared.isEmpty();
  }

  @GuardedBy("lock")
  private boolean isOverdue() {
    return clock.getAsLong() - waitingSince >= maxWaitNanos;
  }

  private void run() {
    for (Runnable step = nextStep(); step != null; step = nextStep()) {
      try {
        step.run();
      } catch (RuntimeException | Error failure) {
        // Catch all exceptions: the other groups need the loop.
        LOG.error("stage loop step failed", failure);
      }
    }
  }

  /** Returns null if the thread has left the loop. */
  private @Nullable Runnable nextStep() {
    lock.lock();
    try {
      if (!hasWork()) {
        running--;
        return null;
      }
      if (prepared.isEmpty()
          || (!ready.isEmpty() && preparedBytes < limits.roundBytes() && !isRoundOverdue())) {
        BatchedStage<?, W> stage = ready.remove();
        return () -> prepare(stage);
      }
      List<Prepared<W>> round = prepared;
      prepared = new ArrayList<>();
      preparedBytes = 0;
      return () -> write(round);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isRoundOverdue() {
    return clock.getAsLong() - preparedSince >= maxWaitNanos;
  }

  private void prepare(BatchedStage<?, W> stage) {
    Prepared<W> next = stage.prepare();
    if (next == null) {
      return;
    }
    lock.lock();
    try {
      if (prepared.isEmpty()) {
        preparedSince = clock.getAsLong();
      }
      prepared.add(next);
      preparedBytes += next.write().bytes();
    } finally {
      lock.unlock();
    }
  }

  private void write(List<Prepared<W>> round) {
    List<W> writes = new ArrayList<>(round.size());
    for (Prepared<W> part : round) {
      writes.add(part.write());
    }
    rounds.count(writes.size());
    long started = clock.getAsLong();
    try {
      writer.accept(writes);
    } finally {
      delayNanos.add(Math.max(0, clock.getAsLong() - started - maxWaitNanos));
      LocalRunQueue.handle(() -> {
        for (Prepared<W> part : round) {
          part.finish().run();
        }
      });
    }
  }
}
