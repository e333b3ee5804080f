package io.quorate.cli.server;

import io.quorate.cli.exit.ExitCode;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import io.quorate.model.NotAdmitted;
import io.quorate.store.StoreStartException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Runs a server until the process is stopped. Blocks the main thread. The server is closed on the
 * JVM's shutdown thread.
 */
public final class ProcessLoop {
  private static final Duration SPACE_CHECK_PERIOD = Duration.ofSeconds(2);
  private static final Duration READY_CHECK_PERIOD = Duration.ofMillis(100);
  private static final Duration STATUS_PERIOD = Duration.ofSeconds(10);

  private final PrintWriter out;
  private final PrintWriter err;

  /** A drained server counts as removed. */
  private final boolean isServer;

  public ProcessLoop(CommandLine command) {
    this.out = command.getOut();
    this.err = command.getErr();
    this.isServer = command.getCommand() instanceof ServerRunCommand;
  }

  /** Same, for a server that never fails as a whole. */
  public <T extends AutoCloseable> int run(
      String what, Supplier<T> start, Function<T, String> ready) {
    return run(what, start, ready, running -> new CompletableFuture<>());
  }

  /** Same, for a server that is ready as soon as it has started. */
  <T extends AutoCloseable> int run(
      String what,
      Supplier<T> start,
      Function<T, String> ready,
      Function<T, CompletableFuture<String>> failure) {
    return run(
        what,
        start,
        ready,
        failure,
        running -> HealthProbe.of(() -> ProcessHealth.GOOD),
        ReadyRule.AT_ONCE);
  }

  /** Same, for a process that is no member of etcd's API. */
  <T extends AutoCloseable> int run(
      String what,
      Supplier<T> start,
      Function<T, String> ready,
      Function<T, CompletableFuture<String>> failure,
      Function<T, HealthProbe> health,
      ReadyRule rule) {
    return run(what, start, ready, failure, running -> false, health, rule);
  }

  /**
   * Starts the server, prints when it is ready, and waits for SIGTERM, SIGINT or its failure. Then
   * closes it cleanly. After a failure by a full disk, starts it again in this process when there
   * is free space.
   *
   * @param ready returns one line with the addresses of the server
   * @param failure returns a future that completes with the reason when the server cannot continue
   * @param removed returns whether it has failed because its member was removed. As in etcd, it
   *     then ends without an error, so that its supervisor does not restart it
   */
  <T extends AutoCloseable> int run(
      String what,
      Supplier<T> start,
      Function<T, String> ready,
      Function<T, CompletableFuture<String>> failure,
      Predicate<T> removed,
      Function<T, HealthProbe> health,
      ReadyRule rule) {
    AtomicReference<@Nullable T> current = new AtomicReference<>();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> close(what, current.getAndSet(null)), "quorate-stop"));
    while (true) {
      T running;
      try {
        running = startOnceThereIsSpace(what, start);
      } catch (StoreStartException e) {
        boolean drained = isServer && e.retiredStore().isPresent();
        if (!drained && e.notAdmitted().filter(NotAdmitted::removed).isEmpty()) {
          throw e;
        }
        print(what + " cannot start: " + e.getMessage());
        return ExitCode.OK;
      }
      current.set(running);
      JvmCache.logIfUnused();
      CompletableFuture<String> failed = failure.apply(running);
      if (awaitReady(health.apply(running), rule, () -> failed.isDone() || current.get() == null)) {
        out.println(ready.apply(running) + "; ready");
        out.flush();
        SystemdNotifier.notifyReady(notifySocket());
      }
      String reason = failed.join();
      print(what + " cannot continue: " + reason);
      if (!FullDisk.isCause(reason)) {
        return removed.test(running) ? ExitCode.OK : ExitCode.NOT_STARTED;
      }
      close(what, current.getAndSet(null));
    }
  }

  /** Returns false if the server has ended before it was ready. */
  private static boolean awaitReady(HealthProbe probe, ReadyRule rule, BooleanSupplier ended) {
    long servedAt = System.nanoTime();
    long reportedAt = servedAt;
    while (!ended.getAsBoolean()) {
      ProcessHealth health = probe.check(rule.question()).join();
      long now = System.nanoTime();
      servedAt = ReadyRule.isOutage(health) ? servedAt : now;
      String pending = rule.pending(health, Duration.ofNanos(now - servedAt));
      if (pending.isEmpty()) {
        return true;
      }
      if (now - reportedAt >= STATUS_PERIOD.toNanos()) {
        reportedAt = now;
        LoggerFactory.getLogger(ProcessLoop.class).info("still starting: cause={}", pending);
        SystemdNotifier.notifyStarting(notifySocket(), STATUS_PERIOD.multipliedBy(3));
      }
      LockSupport.parkNanos(READY_CHECK_PERIOD.toNanos());
    }
    return false;
  }

  private static String notifySocket() {
    return System.getenv().getOrDefault("NOTIFY_SOCKET", "");
  }

  private <T> T startOnceThereIsSpace(String what, Supplier<T> start) {
    boolean reported = false;
    while (true) {
      try {
        return start.get();
      } catch (RuntimeException e) {
        if (!FullDisk.isCause(e)) {
          throw e;
        }
        if (!reported) {
          print(what + " is waiting for disk space: " + e.getMessage());
          reported = true;
        }
        LockSupport.parkNanos(SPACE_CHECK_PERIOD.toNanos());
      }
    }
  }

  private void print(String text) {
    err.println("quorate: " + text);
    err.flush();
  }

  private void close(String what, @Nullable AutoCloseable running) {
    if (running == null) {
      return;
    }
    try {
      running.close();
    } catch (Exception e) {
      // Catch all exceptions: this is the last action of the process.
      print(what + " did not stop gracefully: " + e);
    }
  }
}
