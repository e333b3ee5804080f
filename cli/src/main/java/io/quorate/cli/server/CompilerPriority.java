package io.quorate.cli.server;

import io.quorate.concurrent.TaskScheduler;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the JVM's optimizing compiler yield to requests, on Linux. If the processors stay saturated,
 * the compiler gets its priority back, since only its work ends the saturation. Has a thread of its
 * own.
 */
public final class CompilerPriority {
  private static final Logger LOG = LoggerFactory.getLogger(CompilerPriority.class);
  private static final Path PROCESS = Path.of("/proc/self");
  private static final Duration PERIOD = Duration.ofSeconds(3);
  private static final int LOWEST = 19;

  /**
   * A third of a thread's usual share, for a process that may not undo a change: see RLIMIT_NICE.
   */
  private static final int IRREVERSIBLE_STEP = 5;

  /** A compiler starves if it waits so many times longer than it runs. */
  private static final int STARVED_RATIO = 9;

  /**
   * Longer than the burst of a start. A compiler with its usual priority prolongs a backlog, and
   * starves the compilers of other processes.
   */
  static final int STARVED_PERIODS = 15;

  static final int RESTORED_PERIODS = 10;

  /** Position of the nice value in {@code stat}, after the name of the process. */
  private static final int NICE_FIELD = 16;

  /**
   * A compiler thread at one moment. Pure.
   *
   * @param starvedPeriods in how many periods in a row it has starved at the lowest priority
   * @param restoredPeriods for how many further periods it keeps the priority of the process
   */
  record Usage(long runNanos, long waitNanos, int starvedPeriods, int restoredPeriods) {
    Usage next(long run, long wait) {
      if (!yields()) {
        return new Usage(run, wait, starvedPeriods, restoredPeriods - 1);
      }
      long waited = wait - waitNanos;
      boolean starves = waited > PERIOD.toNanos() / 2 && waited > STARVED_RATIO * (run - runNanos);
      int starved = starves ? starvedPeriods + 1 : 0;
      return new Usage(run, wait, starved, starved >= STARVED_PERIODS ? RESTORED_PERIODS : 0);
    }

    boolean yields() {
      return restoredPeriods == 0;
    }
  }

  private final CompilationMXBean compilations = ManagementFactory.getCompilationMXBean();
  private final Map<Path, Usage> threads = new HashMap<>();
  private long compiledMillis;
  private boolean unsupported;

  private CompilerPriority() {}

  /** Adjusts the priority until the process ends. */
  public static void start() {
    if (ManagementFactory.getCompilationMXBean() != null
        && Files.isReadable(PROCESS.resolve("schedstat"))) {
      new TaskScheduler("compiler-priority")
          .task("priority of the compiler", new CompilerPriority()::adjust)
          .every(PERIOD)
          .wake();
    }
  }

  private void adjust() throws IOException {
    // The JVM adds compiler threads only while it compiles.
    if (!unsupported && compiledMillis != compilations.getTotalCompilationTime()) {
      compiledMillis = compilations.getTotalCompilationTime();
      try (Stream<Path> all = Files.list(PROCESS.resolve("task"))) {
        all.filter(thread -> read(thread, "comm").orElse("").startsWith("C2 Compiler"))
            .forEach(thread -> threads.putIfAbsent(thread, new Usage(0, 0, 0, 1)));
      }
    }
    for (Path thread : List.copyOf(threads.keySet())) {
      threads.computeIfPresent(thread, (same, before) -> adjust(thread, before).orElse(null));
    }
  }

  /** Returns an empty value if the thread has ended. */
  private Optional<Usage> adjust(Path thread, Usage before) {
    Optional<Usage> now = read(thread, "schedstat")
        .map(text -> text.split(" ", -1))
        .map(nanos -> before.next(Long.parseLong(nanos[0]), Long.parseLong(nanos[1])));
    now.filter(usage -> usage.yields() != before.yields())
        .ifPresent(usage -> setYielding(thread, usage.yields()));
    return now;
  }

  private void setYielding(Path thread, boolean yields) {
    String stat = read(PROCESS, "stat").orElseThrow();
    int usual =
        Integer.parseInt(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    if (!yields) {
      renice(thread, usual);
    } else if (renice(thread, usual + IRREVERSIBLE_STEP) && renice(thread, usual)) {
      renice(thread, LOWEST);
    }
  }

  /** Java has no call for it. Returns whether the system has allowed the change. */
  private boolean renice(Path thread, int nice) {
    try {
      return !unsupported
          && new ProcessBuilder(
                      "renice",
                      Integer.toString(nice),
                      "-p",
                      thread.getFileName().toString())
                  .redirectErrorStream(true)
                  .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                  .start()
                  .onExit()
                  .orTimeout(1, TimeUnit.MINUTES)
                  .join()
                  .exitValue()
              == 0;
    } catch (IOException e) {
      unsupported = true;
      LOG.info("the compiler keeps its priority: cause={}", e.getMessage());
      return false;
    }
  }

  private static Optional<String> read(Path thread, String file) {
    try {
      return Optional.of(Files.readString(thread.resolve(file)));
    } catch (IOException ended) {
      return Optional.empty();
    }
  }
}
