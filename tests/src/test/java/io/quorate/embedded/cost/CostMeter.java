package io.quorate.embedded.cost;

import com.sun.management.ThreadMXBean;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.embedded.cost.Workload.Action;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures calls to one store in this JVM. Must be created before the cluster. Not thread-safe. */
final class CostMeter implements AutoCloseable {
  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final long lastForeignThread =
      Arrays.stream(threads.getAllThreadIds()).max().orElseThrow();
  private final MeterRegistry storeMeters = new SimpleMeterRegistry();
  private final ExecutorService callerThreads = Executors.newCachedThreadPool();

  MeterRegistry storeMeters() {
    return storeMeters;
  }

  /** Lets some callers run the action at the same time, and returns the mean cost. */
  Cost measure(Action action, int callers) throws Exception {
    Callable<Boolean> call = () -> {
      action.run();
      return true;
    };
    FunctionCounter requests = storeMeters.get("quorate.store.request.batched").functionCounter();
    FunctionCounter records = storeMeters.get("quorate.store.records.read").functionCounter();
    double requestsBefore = requests.count();
    double recordsBefore = records.count();
    Map<Long, Long> before = allocated();
    for (Future<Boolean> done : callerThreads.invokeAll(Collections.nCopies(callers, call))) {
      done.get();
    }
    // A thread that has just ended reports -1.
    long bytes = allocated().entrySet().stream()
        .mapToLong(
            thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
        .sum();
    return new Cost(
        (long) (requests.count() - requestsBefore) / callers,
        (long) (records.count() - recordsBefore) / callers,
        bytes / callers);
  }

  private Map<Long, Long> allocated() {
    long[] ids = Arrays.stream(threads.getAllThreadIds())
        .filter(id -> id > lastForeignThread)
        .toArray();
    long[] bytes = threads.getThreadAllocatedBytes(ids);
    return IntStream.range(0, ids.length)
        .boxed()
        .collect(Collectors.toMap(i -> ids[i], i -> bytes[i]));
  }

  @Override
  public void close() {
    callerThreads.shutdownNow();
  }
}
