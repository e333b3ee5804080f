package io.quorate.cli.server;

import io.quorate.cli.exit.ExitCode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Runs a server until the process is stopped. Blocks the main thread. The server is closed on the
 * JVM's shutdown thread.
 */
public final class ProcessLoop {
  private static final Duration SPACE_CHECK_PERIOD = Duration.ofSeconds(2);

  private final PrintWriter out;
  private final PrintWriter err;

  public ProcessLoop(CommandLine command) {
    this.out = command.getOut();
    this.err = command.getErr();
  }

  /** Same, for a server that never fails as a whole. */
  public <T extends AutoCloseable> int run(
      String what, Supplier<T> start, Function<T, String> ready) {
    return run(what, start, ready, running -> new CompletableFuture<>());
  }

  /**
   * Starts the server, prints that it is ready, and waits for SIGTERM, SIGINT or its failure. Then
   * closes it cleanly. After a failure by a full disk, starts it again in this process when there
   * is free space.
   *
   * @param ready returns one line with the addresses of the server
   * @param failure returns a future that completes with the reason when the server cannot continue
   */
  <T extends AutoCloseable> int run(
      String what,
      Supplier<T> start,
      Function<T, String> ready,
      Function<T, CompletableFuture<String>> failure) {
    AtomicReference<@Nullable T> current = new AtomicReference<>();
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> close(what, current.getAndSet(null)), "quorate-stop"));
    while (true) {
      T running = startOnceThereIsSpace(what, start);
      current.set(running);
      out.println(ready.apply(running) + "; ready");
      out.flush();
      SystemdNotifier.notifyReady(System.getenv().getOrDefault("NOTIFY_SOCKET", ""));
      String reason = failure.apply(running).join();
      print(what + " cannot continue: " + reason);
      if (!FullDisk.isCause(reason)) {
        return ExitCode.NOT_STARTED;
      }
      close(what, current.getAndSet(null));
    }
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
