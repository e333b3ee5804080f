package io.quorate.lab.ycsb;

import io.quorate.bench.ycsb.YcsbWorkload;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.soak.time.Waits;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import site.ycsb.DB;
import site.ycsb.Workload;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;

/**
 * Runs YCSB's core workloads on request, and keeps its threads idle in between. So
 * {@code bench/ycsb} alternates between systems while their clients stay warm. Public only because
 * YCSB creates it. Thread-safe.
 *
 * <p>Each line of the pipe {@code windows.requests} has the seconds of the warm-up and of the
 * window, the letter of a workload, and further properties as NAME=VALUE. The pipe
 * {@code windows.results} receives a {@link #row} for each. YCSB's status lines reset the
 * latencies, so {@code status.interval} must be longer than the run. All clients of one database
 * share the file {@code windows.records}.
 */
public final class WindowedWorkload extends Workload {
  private static final Logger LOG = LoggerFactory.getLogger(WindowedWorkload.class);
  private static final Pattern FAILURE = Pattern.compile("-FAILED: Count=[1-9]");

  /** Operations hold the read lock. The write lock is held between the windows. */
  private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock(/* fair= */ true);

  private final CompletableFuture<Boolean> firstLocked = new CompletableFuture<>();
  private final LongAdder operations = new LongAdder();
  private final Properties common = new Properties();

  private volatile @Nullable Workload current;

  @Override
  public void init(Properties properties) {
    common.putAll(properties);
    // The zipfian distribution makes room for the inserts of so many operations.
    common.setProperty("operationcount", common.getProperty("recordcount"));
  }

  /** YCSB calls this when the thread has connected. The first window waits for that. */
  @Override
  public @Nullable Object initThread(Properties properties, int thread, int threads) {
    if (thread == threads - 1) {
      DaemonThreads.unstarted(this::serve, "ycsb-windows").start();
    }
    firstLocked.join();
    return null;
  }

  @Override
  public boolean doInsert(DB db, @Nullable Object state) {
    throw new IllegalStateException("load the records with YCSB's core workload");
  }

  @Override
  public boolean doTransaction(DB db, @Nullable Object state) {
    gate.readLock().lock();
    try {
      Workload workload = current;
      return workload != null && workload.doTransaction(db, state);
    } finally {
      operations.increment();
      gate.readLock().unlock();
    }
  }

  private void serve() {
    Path results = Path.of(common.getProperty("windows.results"));
    pause();
    try (BufferedReader requests =
        Files.newBufferedReader(Path.of(common.getProperty("windows.requests")))) {
      for (String line; (line = requests.readLine()) != null; ) {
        String row = measure(List.of(line.strip().split(" +", -1)));
        Files.writeString(results, row + "\n", StandardOpenOption.APPEND);
      }
    } catch (IOException | WorkloadException e) {
      LOG.error("window failed", e);
    } finally {
      current = null;
      gate.writeLock().unlock();
    }
  }

  private String measure(List<String> request) throws IOException, WorkloadException {
    Measurements measurements = Measurements.getMeasurements();
    ContinuedWorkload workload = ContinuedWorkload.begin(
        properties(request.subList(2, request.size())),
        Path.of(common.getProperty("windows.records")));
    current = workload;
    gate.writeLock().unlock();
    Waits.pause(Duration.ofSeconds(Long.parseLong(request.get(0))));
    String warmup = measurements.getSummary();
    long before = operations.sum();
    long start = System.nanoTime();
    Waits.pause(Duration.ofSeconds(Long.parseLong(request.get(1))));
    double rate = (operations.sum() - before) * 1e9 / (System.nanoTime() - start);
    // The operations in progress may be the slowest ones.
    pause();
    workload.end();
    return row(rate, warmup, measurements.getSummary());
  }

  /** Waits for the operations in progress, and lets no further one begin. */
  private void pause() {
    gate.writeLock().lock();
    firstLocked.complete(true);
  }

  private Properties properties(List<String> letterAndProperties) {
    Properties all = new Properties();
    all.putAll(YcsbWorkload.named(letterAndProperties.get(0)).settings());
    letterAndProperties.stream()
        .skip(1)
        .map(property -> property.split("=", 2))
        .forEach(pair -> all.setProperty(pair[0], pair[1]));
    common.forEach(all::putIfAbsent);
    return all;
  }

  /**
   * Returns the rate, and the p99 of reads and of writes in ms, separated by bars.
   *
   * @param warmup YCSB's summary of the time before the window
   */
  static String row(double rate, String warmup, String window) {
    return rate == 0 || FAILURE.matcher(warmup + window).find()
        ? "failed|failed|failed"
        : rate + "|" + p99(window, "READ|SCAN") + "|" + p99(window, "UPDATE|INSERT");
  }

  private static String p99(String summary, String operations) {
    Matcher micros =
        Pattern.compile("\\[(?:" + operations + "): Count=[1-9][^]]* 99=(\\d+)").matcher(summary);
    return micros.find() ? Double.toString(Long.parseLong(micros.group(1)) / 1000.0) : "";
  }
}
