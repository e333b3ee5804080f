package io.quorate.placement.node.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One thread for bcrypt, with its {@link PasswordQueue}. Thread-safe.
 *
 * <p>A client repeats a request after a second or two, and a burst of logins takes longer than
 * that. If each attempt were hashed, the thread would soon work only for callers that have left. So
 * a request joins an equal one that waits or runs, and a job without a waiting caller is skipped.
 * Such a job stays in the queue until it is next, so that a retry keeps its place.
 */
final class PasswordWorker {
  /** Maximum number of requests that have joined others. Further ones queue by themselves. */
  static final int JOINED_MAX = 10_000;

  private record Key(int namespace, Bytes id) {}

  /** The worker's monitor guards the list of callers. */
  private record Job(
      Key key, Supplier<?> work, CompletableFuture<Object> result, List<BooleanSupplier> callers) {}

  private final ExecutorService thread;

  /** The thread has one task for each job in it. */
  @GuardedBy("this")
  private final PasswordQueue<Job> queue = new PasswordQueue<>();

  /** The jobs that wait or run. */
  @GuardedBy("this")
  private final Map<Key, Job> jobs = new HashMap<>();

  @GuardedBy("this")
  private int joined;

  PasswordWorker(String name) {
    this.thread = Executors.newSingleThreadExecutor(DaemonThreads.named(name));
  }

  /**
   * Returns the result of the work. Fails with {@link PasswordHost.Busy} if the work is dropped.
   *
   * @param id equal for requests that can share a result
   * @param waiting returns whether the caller still waits; must not block
   */
  CompletableFuture<Object> submit(
      int namespace, String client, Bytes id, BooleanSupplier waiting, Supplier<?> work) {
    Key key = new Key(namespace, id);
    Job job;
    Optional<Job> dropped;
    synchronized (this) {
      Job equal = jobs.get(key);
      if (equal != null && joined < JOINED_MAX && !thread.isShutdown()) {
        joined++;
        equal.callers().add(waiting);
        return equal.result();
      }
      job = new Job(key, work, new CompletableFuture<>(), new ArrayList<>(List.of(waiting)));
      jobs.putIfAbsent(key, job);
      dropped = thread.isShutdown() ? Optional.of(job) : queue.add(namespace, client, job);
      dropped.ifPresentOrElse(this::forget, () -> thread.execute(this::runNext));
    }
    dropped.ifPresent(refused -> refused.result().completeExceptionally(new PasswordHost.Busy()));
    return job.result();
  }

  private void runNext() {
    Job job;
    boolean wanted;
    synchronized (this) {
      job = queue.remove();
      wanted = job.callers().stream().anyMatch(BooleanSupplier::getAsBoolean);
      if (!wanted) {
        forget(job);
      }
    }
    if (wanted) {
      Futures.ignore(job.result().completeAsync(() -> run(job), Runnable::run));
    } else {
      job.result().completeExceptionally(new PasswordHost.Busy());
    }
  }

  private Object run(Job job) {
    try {
      return job.work().get();
    } finally {
      forget(job);
    }
  }

  private synchronized void forget(Job job) {
    jobs.remove(job.key(), job);
    joined -= job.callers().size() - 1;
  }

  synchronized void stop() {
    thread.shutdownNow();
  }
}
