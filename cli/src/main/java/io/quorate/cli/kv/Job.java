package io.quorate.cli.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A command with the processes that it has started. These are recorded while it runs, since the
 * system no longer lists them as its descendants once their parent has exited. Not thread-safe.
 */
final class Job {
  private static final long POLL_MILLIS = 100;

  /** Time in which this process notices a signal that has ended the command too. */
  private static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);

  /** The exit statuses after SIGHUP, SIGINT and SIGTERM, which also stop this process. */
  private static final Set<Integer> STOPPED = Set.of(129, 130, 143);

  /** The search for new processes takes at most one part in this many of the time. */
  private static final int SEARCH_SHARE = 200;

  private static final Duration SEARCH_PAUSE_MAX = Duration.ofSeconds(5);

  private static final boolean LISTS_CHILDREN = Files.exists(Path.of("/proc/thread-self/children"));

  private final Process command;
  private final Duration grace;

  /** Parents come before their children, so a script is stopped before it starts its next step. */
  private final Set<ProcessHandle> running = new LinkedHashSet<>();

  /** @param grace time between SIGTERM and SIGKILL */
  Job(Process command, Duration grace) {
    this.command = command;
    this.grace = grace;
    running.add(command.toHandle());
  }

  /**
   * Waits for the command and returns its exit status. If it must stop, ends all processes of the
   * job and waits for them. What a command leaves behind when it ends by itself keeps running.
   */
  int await(BooleanSupplier mustStop) throws InterruptedException {
    long searchAt = System.nanoTime();
    long lastCost = 0;
    while (!mustStop.getAsBoolean() && !command.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      long began = System.nanoTime();
      if (began - searchAt >= 0) {
        refresh();
        // One slow search, such as the first, says nothing about the next.
        long cost = System.nanoTime() - began;
        searchAt =
            began + Math.min(SEARCH_PAUSE_MAX.toNanos(), SEARCH_SHARE * Math.min(cost, lastCost));
        lastCost = cost;
      }
    }
    if (command.isAlive() || mustStop.getAsBoolean() || isStoppedWithCommand(mustStop)) {
      end();
    }
    return command.waitFor();
  }

  /** Ctrl-C can end the command before this process has noticed the same signal. */
  private boolean isStoppedWithCommand(BooleanSupplier mustStop) throws InterruptedException {
    if (!STOPPED.contains(command.exitValue())) {
      return false;
    }
    long deadline = System.nanoTime() + SIGNAL_DELAY.toNanos();
    while (running.stream().anyMatch(ProcessHandle::isAlive)
        && !mustStop.getAsBoolean()
        && System.nanoTime() - deadline < 0) {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    return mustStop.getAsBoolean();
  }

  /** A process that starts after SIGTERM may be the job's cleanup, so it gets only SIGKILL. */
  private void end() throws InterruptedException {
    long start = System.nanoTime();
    refresh();
    running.forEach(ProcessHandle::destroy);
    while (!running.isEmpty()) {
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(grace) >= 0) {
        running.forEach(ProcessHandle::destroyForcibly);
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      refresh();
    }
  }

  private void refresh() {
    running.removeIf(process -> !process.isAlive() || isZombie(process));
    List<ProcessHandle> roots = running.stream()
        .filter(process -> process.parent().filter(running::contains).isEmpty())
        .toList();
    roots.forEach(
        root -> descendants(root).filter(child -> !isZombie(child)).forEach(running::add));
  }

  /** Java's own method reads all processes of the host. Linux can list the children of one. */
  private static Stream<ProcessHandle> descendants(ProcessHandle root) {
    return LISTS_CHILDREN
        ? children(root).stream()
            .flatMap(child -> Stream.concat(Stream.of(child), descendants(child)))
        : root.descendants();
  }

  private static List<ProcessHandle> children(ProcessHandle parent) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(parent.pid()), "task"))) {
      return threads
          .flatMap(thread -> Stream.of(read(thread.resolve("children")).split(" ")))
          .filter(pid -> !pid.isBlank())
          .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
          // Another process may have got the id meanwhile.
          .filter(child -> child.parent().equals(Optional.of(parent)))
          .toList();
    } catch (IOException | UncheckedIOException gone) {
      return List.of();
    }
  }

  /** A container may have no process that reaps orphans, which Java then counts as alive. */
  private static boolean isZombie(ProcessHandle process) {
    String stat = read(Path.of("/proc", Long.toString(process.pid()), "stat"));
    return stat.startsWith(") Z", stat.lastIndexOf(')'));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException goneOrNotLinux) {
      return "";
    }
  }
}
