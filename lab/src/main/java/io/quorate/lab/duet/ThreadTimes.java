package io.quorate.lab.duet;

import io.quorate.bench.generator.ProcessCost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Processor time of the threads of some processes at one moment, from Linux's /proc. Immutable.
 *
 * @param threads by thread id
 * @param processNanos time of the processes, which includes the threads that have ended; each
 *     process rounds it down to ticks
 */
record ThreadTimes(Map<Long, ThreadTime> threads, long processNanos, int processes) {
  /** Name of the time of threads that have ended between two readings. */
  static final String ENDED = "(ended threads)";

  /** User and system time are each rounded to 10 ms. */
  private static final long ROUNDING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** @param name as the kernel has it: at most 15 characters */
  record ThreadTime(String name, long nanos) {}

  /** Reads the times. Fails if a process has ended. */
  static ThreadTimes read(List<Long> pids) throws IOException {
    Map<Long, ThreadTime> threads = new HashMap<>();
    for (long pid : pids) {
      try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
        for (Path task : tasks.toList()) {
          read(task)
              .ifPresent(time -> threads.put(Long.parseLong(task.getFileName().toString()), time));
        }
      } catch (NoSuchFileException e) {
        throw new IOException("process " + pid + " does not run, or this is not Linux", e);
      }
    }
    return new ThreadTimes(
        threads, TimeUnit.MILLISECONDS.toNanos(ProcessCost.of(pids).cpuMillis()), pids.size());
  }

  private static Optional<ThreadTime> read(Path task) {
    try {
      String nanos = Files.readString(task.resolve("schedstat")).split(" ", -1)[0];
      return Optional.of(
          new ThreadTime(Files.readString(task.resolve("comm")).strip(), Long.parseLong(nanos)));
    } catch (IOException ended) {
      return Optional.empty();
    }
  }

  /**
   * Returns the nanoseconds since an earlier reading by thread name, without the names' numbers.
   */
  Map<String, Long> since(ThreadTimes earlier) {
    Map<String, Long> byName = new TreeMap<>();
    threads.forEach((id, now) -> {
      ThreadTime before = earlier.threads.get(id);
      long nanos = before == null || before.nanos() > now.nanos()
          ? now.nanos()
          : now.nanos() - before.nanos();
      byName.merge(now.name().replaceAll("[-#]\\d+|-$", ""), nanos, Long::sum);
    });
    long ended = processNanos
        - earlier.processNanos
        - byName.values().stream().mapToLong(Long::longValue).sum();
    if (ended > processes * ROUNDING_NANOS) {
      byName.put(ENDED, ended);
    }
    return byName;
  }
}
