package io.quorate.soak.load;

import io.quorate.concurrent.DaemonThreads;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;

/** Threads that each repeat a step until they are stopped. Owned by one thread. */
public final class RepeatedSteps {
  private final List<Thread> threads = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  /**
   * Starts a thread.
   *
   * @param pause pause after each step
   * @param step receives the number of the turn, starting at 0
   */
  public void start(String name, Duration pause, IntConsumer step) {
    Thread thread = DaemonThreads.unstarted(
        () -> {
          for (int iteration = 0; !stopped; iteration++) {
            try {
              step.accept(iteration);
            } catch (RuntimeException e) {
              failures.add(name + ": " + e);
            }
            park(pause);
          }
        },
        name);
    threads.add(thread);
    thread.start();
  }

  /** Waits for the given time, but returns early after {@link #stop}. */
  public void park(Duration time) {
    Waits.until(() -> stopped, time);
  }

  public boolean isStopped() {
    return stopped;
  }

  /** Lets the threads end after their running steps, without waiting for them. */
  public void cancel() {
    stopped = true;
  }

  /** Stops the threads and waits for the running steps. */
  public void stop() {
    cancel();
    for (Thread thread : threads) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while stopping thread " + thread.getName(), e);
      }
    }
  }

  /** Returns the exceptions thrown by steps. */
  public List<String> failures() {
    return List.copyOf(failures);
  }
}
