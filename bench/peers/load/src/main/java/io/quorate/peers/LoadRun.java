package io.quorate.peers;

import io.quorate.peers.LoadOptions.Operation;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs all measurements of one system. Waits until it is ready, runs the load, and prints one line per run. Runs on the
 * main thread.
 */
public final class LoadRun {
  private static final int PROBES = 16;
  private static final long PROBE_SECONDS = 5;
  private static final long PROBE_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final String system;
  private final KeyValueClient client;
  private final LoadOptions options;
  private final ResultOutput output;
  private final KeySpace keys;

  /** Creates a run with these options for the named system. */
  public LoadRun(String system, KeyValueClient client, LoadOptions options, ResultOutput output) {
    this.system = system;
    this.client = client;
    this.options = options;
    this.output = output;
    this.keys = new KeySpace(options);
  }

  /** Runs all measurements. Returns the exit code of the process. */
  public int run() throws InterruptedException {
    awaitReady();
    long misses = 0;
    for (Operation operation : options.operations) {
      if (operation != Operation.LOAD && options.jitSeconds > 0) {
        loop(operation, Collections.max(options.clients)).warmUp(options.jitSeconds);
      }
      // A load ends when all keys are written, and runs only once.
      List<Integer> each =
          operation == Operation.LOAD ? List.of(Collections.max(options.clients)) : options.clients;
      for (int clients : each) {
        ClosedLoop.Result result = loop(operation, clients).run();
        output.print(line(operation, clients, result));
        misses += result.misses();
      }
    }
    if (misses > 0) {
      System.err.println(
          misses + " reads found no value or another key's; was --op LOAD run before?");
      return 1;
    }
    return 0;
  }

  private ClosedLoop loop(Operation operation, int clients) {
    return new ClosedLoop(client, options, operation, clients, keys);
  }

  /** Writes keys from the whole key space until each write succeeds. All ranges have a leader then. */
  private void awaitReady() throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.readySeconds);
    int stride = Math.max(1, keys.size() / PROBES);
    for (int index = 0; index < keys.size(); index += stride) {
      Throwable failure = probe(index);
      while (failure != null) {
        if (System.nanoTime() > deadline) {
          throw new IllegalStateException(
              "not ready after " + options.readySeconds + " s", failure);
        }
        LockSupport.parkNanos(PROBE_PAUSE_NANOS);
        failure = probe(index);
      }
    }
  }

  private Throwable probe(int index) throws InterruptedException {
    try {
      client.put(keys.key(index), keys.value(index)).get(PROBE_SECONDS, TimeUnit.SECONDS);
      return null;
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      return e;
    }
  }

  private JsonLine line(Operation operation, int clients, ClosedLoop.Result result) {
    long ops = result.latencies().getTotalCount();
    boolean observed = !options.pids.isEmpty();
    return new JsonLine()
        .with("system", system)
        .with("op", operation.name().toLowerCase(Locale.ROOT) + (options.zipfian ? "-zipfian" : ""))
        .with("mode", options.mode.name().toLowerCase(Locale.ROOT))
        .with("clients", clients)
        .with("ops", ops)
        .with("seconds", result.seconds())
        .with("opsPerSecond", ops / result.seconds())
        .with("p50us", result.latencies().getValueAtPercentile(50) / 1e3)
        .with("p99us", result.latencies().getValueAtPercentile(99) / 1e3)
        .with("maxUs", result.latencies().getMaxValue() / 1e3)
        .with("serverCpuMsPerOp", observed ? result.serverCpuMillis() / ops : Double.NaN)
        .with("writtenBytesPerOp", observed ? result.serverWrittenBytes() / ops : Double.NaN)
        .with("clientCpuMsPerOp", result.clientCpuMillis() / ops)
        .with("rssMb", observed ? result.serverRssMb() : Double.NaN)
        .with("errors", result.errors())
        .with("misses", result.misses());
  }
}
