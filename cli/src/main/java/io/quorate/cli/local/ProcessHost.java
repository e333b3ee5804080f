package io.quorate.cli.local;

import io.quorate.cli.server.MemoryOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * One process of a local cluster. Its configuration, log and pid file are in the cluster's
 * directory. It continues after the command that started it. Blocks the command's thread.
 *
 * @param directory directory of the cluster
 * @param name name of the process and its files
 */
public record ProcessHost(Path directory, String name) {
  private static final int LONGEST_COMMAND_LINE = 1 << 16;

  public Path configFile() {
    return directory.resolve(name + ".properties");
  }

  Path logFile() {
    return directory.resolve(name + ".log");
  }

  Path pidFile() {
    return directory.resolve(name + ".pid");
  }

  public Path dataDirectory() {
    return directory.resolve(name);
  }

  /** Returns whether its data directory has no files of an earlier start. */
  boolean isNew() {
    try (Stream<Path> files = Files.list(dataDirectory())) {
      return files.allMatch(file -> file.endsWith("lost+found"));
    } catch (NoSuchFileException e) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the running process from the pid file. Checks that it is this process, not another one
   * that reuses the pid.
   */
  public Optional<ProcessHandle> running() {
    return pid().flatMap(ProcessHandle::of).filter(ProcessHandle::isAlive).filter(this::isOurs);
  }

  private Optional<Long> pid() {
    try {
      return Files.exists(pidFile())
          ? Optional.of(Long.parseLong(Files.readString(pidFile()).strip()))
          : Optional.empty();
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private boolean isOurs(ProcessHandle process) {
    List<String> arguments = arguments(process);
    // While the launcher is replaced by a JVM, the process has an executable but no command line.
    boolean turning = arguments.stream().allMatch(String::isEmpty)
        && Files.exists(Path.of("/proc", Long.toString(process.pid()), "exe"));
    return turning || arguments.contains(configFile().toString());
  }

  /**
   * Returns the arguments of a process. The JDK truncates long command lines, so they are read from
   * /proc. One read is necessary: between two reads the process may be replaced.
   */
  static List<String> arguments(ProcessHandle process) {
    Path commandLine = Path.of("/proc", Long.toString(process.pid()), "cmdline");
    try {
      if (Files.exists(commandLine)) {
        try (InputStream whole = Files.newInputStream(commandLine)) {
          byte[] text = new byte[LONGEST_COMMAND_LINE];
          int length = Math.max(0, whole.read(text));
          return Arrays.asList(new String(text, 0, length, StandardCharsets.UTF_8).split("\0"));
        }
      }
    } catch (IOException e) {
      // The process has ended, or belongs to another user.
      return List.of();
    }
    return process.info().arguments().map(Arrays::asList).orElse(List.of());
  }

  /**
   * Starts the process in the background. Its output is appended to its log.
   *
   * @param memory memory in bytes, unless its configuration or the environment sets another value
   */
  public ProcessHandle start(List<String> commandLine, long memory) {
    try {
      ProcessBuilder builder = new ProcessBuilder(commandLine);
      // A server would apply them, for example join the cluster that they name.
      builder.environment().keySet().removeIf(variable -> variable.startsWith("ETCD_"));
      builder.environment().putIfAbsent(MemoryOptions.VARIABLE, (memory >> 20) + "MiB");
      Process process = builder
          .directory(directory.toFile())
          .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
          .start();
      Files.writeString(pidFile(), process.pid() + "\n");
      return process.toHandle();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Sends SIGTERM, and kills the process after the timeout.
   *
   * @return whether it was running
   */
  public boolean stop(Duration timeout) {
    Optional<ProcessHandle> process = running();
    process.ifPresent(ProcessHandle::destroy);
    process.ifPresent(handle -> awaitEnd(handle, timeout));
    try {
      Files.deleteIfExists(pidFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return process.isPresent();
  }

  private static void awaitEnd(ProcessHandle process, Duration timeout) {
    try {
      process.onExit().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      process.destroyForcibly();
      process.onExit().join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the last line of the log, which usually says why the process did not start. */
  public String lastLogLine() {
    try (Stream<String> lines = Files.lines(logFile())) {
      return lines.filter(line -> !line.isBlank()).reduce("", (earlier, later) -> later);
    } catch (IOException | UncheckedIOException e) {
      return "";
    }
  }
}
