package io.quorate.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TaskScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Decides where the calls of a forwarding gateway go, and knows which of them are in progress at
 * the old cluster. Thread-safe. Calls are started and ended outside of its lock.
 */
final class CallGate {
  /** Destination of calls. */
  enum Route {
    /** The cluster that is being copied. */
    OLD,
    /** Calls wait. */
    HOLD,
    /** The new cluster, for good. */
    NEW
  }

  /** A call that the gate may start and end. Each of the two happens at most once. */
  interface Held {
    /** Starts the call. {@code route} is not {@link Route#HOLD}. */
    void start(Route route);

    /** Ends the call in a way that makes the client repeat it. */
    void end();

    /**
     * Same as {@link #end} for a stream to the old cluster, which may first deliver what that
     * cluster still has.
     *
     * @param lastRevision last revision of the old cluster
     * @param compacted compacted revision of the new cluster
     */
    void handOver(long lastRevision, long compacted, TaskScheduler timer);

    /**
     * Returns whether the call can last as long as its client wants: a stream, or a wait for a
     * lock.
     */
    boolean isEndless();

    /** Returns whether the call is a stream, which changes nothing in the old cluster by itself. */
    boolean isStream();
  }

  private final int maxHeld;

  @GuardedBy("this")
  private Route route = Route.HOLD;

  @GuardedBy("this")
  private final Deque<Held> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private final Set<Held> running = new HashSet<>();

  @GuardedBy("this")
  private CompletableFuture<Void> idle = new CompletableFuture<>();

  @GuardedBy("this")
  private boolean closed;

  /**
   * Creates a gate that holds all calls.
   *
   * @param maxHeld maximum number of waiting calls
   */
  CallGate(int maxHeld) {
    this.maxHeld = maxHeld;
  }

  /** Starts a call, or lets it wait. Returns false if too many calls wait. */
  boolean enter(Held call) {
    Route to;
    synchronized (this) {
      to = route;
      if (to == Route.HOLD) {
        return waiting.size() < maxHeld && waiting.add(call);
      }
      if (to == Route.OLD) {
        running.add(call);
      }
    }
    call.start(to);
    return true;
  }

  /** Removes a call that has ended, or whose client has given up. */
  void leave(Held call) {
    synchronized (this) {
      if (!running.remove(call)) {
        waiting.remove(call);
      }
    }
    completeIfIdle();
  }

  /**
   * Holds all new calls, and ends those that would last too long.
   *
   * @return completes when no call that can write is in progress at the old cluster; never, if
   *     another route is chosen before
   */
  CompletableFuture<Void> hold() {
    List<Held> endless;
    CompletableFuture<Void> done;
    synchronized (this) {
      if (route == Route.NEW) {
        return CompletableFuture.completedFuture(null);
      }
      route = Route.HOLD;
      idle = new CompletableFuture<>();
      done = idle;
      endless =
          running.stream().filter(call -> call.isEndless() && !call.isStream()).toList();
    }
    endless.forEach(Held::end);
    completeIfIdle();
    return done;
  }

  /** Same as {@link #hold}, for good. */
  CompletableFuture<Void> close() {
    synchronized (this) {
      closed = true;
    }
    return hold();
  }

  private void completeIfIdle() {
    Optional<CompletableFuture<Void>> done;
    synchronized (this) {
      done = route == Route.HOLD && running.stream().allMatch(Held::isStream)
          ? Optional.of(idle)
          : Optional.empty();
    }
    done.ifPresent(future -> future.complete(null));
  }

  /** Continues with the old cluster. Has no effect once the new one is open. */
  void useOld() {
    use(Route.OLD);
  }

  /** Sends all calls to the new cluster from now on, and returns the streams to the old one. */
  List<Held> useNew() {
    List<Held> streams;
    synchronized (this) {
      streams = route == Route.NEW ? List.of() : new ArrayList<>(running);
    }
    use(Route.NEW);
    return streams;
  }

  private void use(Route next) {
    List<Held> held;
    synchronized (this) {
      if (route == Route.NEW || closed) {
        return;
      }
      route = next;
      held = List.copyOf(waiting);
      waiting.clear();
      if (next == Route.OLD) {
        running.addAll(held);
      }
    }
    held.forEach(call -> call.start(next));
  }
}
