package io.quorate.raft.sim;

import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Virtual time and its scheduled tasks. The order depends only on the seed: tasks of the same
 * moment run in random order. Not thread-safe.
 */
public final class SimScheduler implements Executor {
  private final Random random;
  private final PriorityQueue<Task> tasks = new PriorityQueue<>();
  private long now;
  private long tickets;

  private record Task(long at, int draw, long ticket, Runnable body) implements Comparable<Task> {
    @Override
    public int compareTo(Task other) {
      int order = Long.compare(at, other.at);
      order = order != 0 ? order : Integer.compare(draw, other.draw);
      return order != 0 ? order : Long.compare(ticket, other.ticket);
    }
  }

  public SimScheduler(long seed) {
    random = new Random(seed);
  }

  /** Returns the only source of random numbers of a run. */
  public Random random() {
    return random;
  }

  /** Returns the virtual time in nanoseconds, starting at 0. */
  public long nanos() {
    return now;
  }

  /**
   * Runs the task later at the same moment, in random order with the other tasks of this moment.
   */
  @Override
  public void execute(Runnable task) {
    after(0, task);
  }

  /** Runs the task after the delay. */
  public void after(long nanos, Runnable task) {
    tasks.add(new Task(now + Math.max(0, nanos), random.nextInt(), tickets++, task));
  }

  /** Returns an executor that runs its tasks in order, with a random delay before each of them. */
  public Executor serial(long maxDelayNanos) {
    long[] notBefore = {0};
    return task -> {
      long at = Math.max(now + pick(0, maxDelayNanos), notBefore[0] + 1);
      notBefore[0] = at;
      after(at - now, task);
    };
  }

  /** Returns a random number between the two values, inclusive. */
  public long pick(long least, long most) {
    return least >= most ? least : least + Math.floorMod(random.nextLong(), most - least + 1);
  }

  public boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /** Runs the next task. Returns false if there is none. */
  public boolean runOne() {
    Task task = tasks.poll();
    if (task == null) {
      return false;
    }
    now = task.at;
    task.body.run();
    return true;
  }

  /** Runs all tasks up to this time and advances the time to it. */
  public void runUntil(long nanos) {
    while (!tasks.isEmpty() && tasks.peek().at <= nanos) {
      runOne();
    }
    now = Math.max(now, nanos);
  }

  public void runFor(long nanos) {
    runUntil(now + nanos);
  }

  /**
   * Runs tasks until the condition holds. Returns false if it does not hold within this time, or if
   * no tasks are left.
   */
  public boolean runUntil(BooleanSupplier condition, long maxNanos) {
    long end = now + maxNanos;
    while (!condition.getAsBoolean()) {
      if (tasks.isEmpty() || tasks.peek().at > end) {
        return false;
      }
      runOne();
    }
    return true;
  }
}
