package io.quorate.bench.ycsb;

import io.quorate.bench.generator.Schedule;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import site.ycsb.DB;
import site.ycsb.Workload;
import site.ycsb.WorkloadException;

/**
 * Runs a workload as YCSB's client does: each thread has its own instance of the binding, and waits
 * for each response. All threads share one schedule.
 */
final class ThreadRun implements Driver {
  /** After a stop, the results do not wait longer for the operations in progress. */
  private static final long STOP_SECONDS = 5;

  private final Phase phase;
  private final RunControl control;
  private final OperationCounts counts;
  private final YcsbMeasurements measurements;
  private final Workload workload;
  private final boolean raw;
  private final boolean spins;
  private final List<Client> clients = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Creates the binding of one thread. */
  interface Bindings {
    DB create() throws ReflectiveOperationException;
  }

  /** @param raw whether the progress lines are those of YCSB */
  ThreadRun(
      Phase phase,
      RunControl control,
      OperationCounts counts,
      YcsbMeasurements measurements,
      Workload workload,
      boolean raw) {
    this.phase = phase;
    this.control = control;
    this.counts = counts;
    this.measurements = measurements;
    this.workload = workload;
    this.raw = raw;
    this.spins = phase.settings().isSet("spin.sleep");
    Futures.onComplete(control.whenStopped(), (_, _) -> {
      workload.requestStop();
      stopped.countDown();
    });
  }

  /**
   * Starts the threads, and waits until their bindings have connected.
   *
   * @param loader in which the bindings find their services
   */
  void connect(Bindings bindings, ClassLoader loader) {
    Properties properties = phase.properties();
    int threads = (int) phase.settings().number("threadcount", 1);
    ThreadFactory factory = DaemonThreads.numbered("ycsb");
    for (int i = 0; i < threads; i++) {
      clients.add(new Client(i, Executors.newSingleThreadExecutor(factory)));
    }
    onAllThreads(client -> {
      Thread.currentThread().setContextClassLoader(loader);
      DB binding = bindings.create();
      binding.setProperties(properties);
      binding.init();
      client.db = new MeasuredDb(binding, measurements, phase.settings());
      client.state = workload.initThread(properties, client.number, threads);
    });
  }

  @Override
  public void run(Schedule schedule) {
    sampleJvm();
    AtomicLong numbers = new AtomicLong();
    long start = System.nanoTime();
    onAllThreads(client -> {
      DB db = client.db;
      boolean more = true;
      while (more && db != null) {
        long now = System.nanoTime() - start;
        long due = schedule.due(numbers.getAndIncrement(), now);
        if (due == Schedule.END || (due > now && !waitUntil(start + due))) {
          return;
        }
        measurements.setIntendedStartTimeNs(start + due);
        more = phase.isLoad()
            ? workload.doInsert(db, client.state)
            : workload.doTransaction(db, client.state);
      }
    });
  }

  /** Returns false if the phase is stopped first. */
  private boolean waitUntil(long nanoTime) throws InterruptedException {
    while (spins && nanoTime - System.nanoTime() > 0 && !control.isStopped()) {
      Thread.onSpinWait();
    }
    return !stopped.await(nanoTime - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Optional<String> status(long second) {
    sampleJvm();
    // A summary also ends an interval of YCSB's own histogram logs.
    return second % phase.settings().number("status.interval", 1) == 0
        ? Optional.of(measurements.getSummary()).filter(_ -> raw)
        : Optional.empty();
  }

  private void sampleJvm() {
    if (phase.settings().isSet("measurement.trackjvm")) {
      measurements.sampleJvm();
    }
  }

  /** An exception on one thread stops the phase. */
  private void onAllThreads(Work work) {
    CompletableFuture<?> all = CompletableFuture.allOf(clients.stream()
        .map(client -> CompletableFuture.runAsync(() -> execute(work, client), client.thread))
        .toArray(CompletableFuture<?>[]::new));
    CompletableFuture.anyOf(all, control.whenStopped()).join();
    all.handle((_, _) -> true)
        .completeOnTimeout(false, STOP_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  private void execute(Work work, Client client) {
    try {
      work.run(client);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception | Error e) {
      counts.explain(e);
      control.stop();
    }
  }

  @Override
  public void close() {
    onAllThreads(client -> {
      if (client.db != null) {
        client.db.cleanup();
      }
    });
    clients.forEach(client -> client.thread.shutdownNow());
    try {
      workload.cleanup();
    } catch (WorkloadException e) {
      counts.explain(e);
    }
  }

  private interface Work {
    void run(Client client) throws Exception;
  }

  /** Only its thread uses the binding and the state. */
  private static final class Client {
    private final int number;
    private final ExecutorService thread;
    private @Nullable DB db;
    private @Nullable Object state;

    Client(int number, ExecutorService thread) {
      this.number = number;
      this.thread = thread;
    }
  }
}
