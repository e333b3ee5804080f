package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.ChildJvm;
import io.quorate.memory.MemoryBudget;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Stores and placement drivers as processes with a memory budget. Each has a log and a data
 * directory under its name. Not thread-safe.
 */
final class BudgetedProcesses implements AutoCloseable {
  private final Path directory;
  private final Map<String, Process> running = new TreeMap<>();

  BudgetedProcesses(Path directory) {
    this.directory = directory;
  }

  /** Sizes the JVM as the launcher does. */
  void start(String name, MemoryBudget memory, String... arguments) {
    List<String> options = List.of(
        "-Xmx" + memory.heap(),
        "-XX:MaxDirectMemorySize=" + memory.direct(),
        "-XX:+UseSerialGC",
        "-XX:NewRatio=3",
        // Otherwise a full collection leaves dead objects, which a histogram counts.
        "-XX:MarkSweepDeadRatio=0",
        "-XX:+ExitOnOutOfMemoryError");
    List<String> line = new ArrayList<>(List.of(arguments));
    line.addAll(List.of("--data-dir=" + directory.resolve(name), "--memory=" + memory.total()));
    try {
      running.put(
          name,
          new ProcessBuilder(ChildJvm.command(options, line))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log(name).toFile()))
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path log(String name) {
    return directory.resolve(name + ".log");
  }

  void awaitReady(String name, Duration timeout) {
    await()
        .atMost(timeout)
        .failFast(this::assertAllAlive)
        .until(
            () -> Files.readAllLines(log(name)).stream().anyMatch(line -> line.endsWith("ready")));
  }

  long pid(String name) {
    return Objects.requireNonNull(running.get(name)).pid();
  }

  /** Returns the classes by the size of their instances, and the total in the last line. */
  List<String> liveObjects(String name) throws IOException, InterruptedException {
    Process jcmd = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
            Long.toString(pid(name)),
            "GC.class_histogram")
        .redirectErrorStream(true)
        .start();
    try (BufferedReader output = jcmd.inputReader()) {
      List<String> lines = output.lines().filter(line -> !line.isBlank()).toList();
      assertThat(jcmd.waitFor()).as("%s", lines).isZero();
      return lines;
    }
  }

  void kill(String name) {
    Objects.requireNonNull(running.remove(name)).destroyForcibly().onExit().join();
  }

  /** Also fails if a process has run out of memory and continued. */
  void assertAllAlive() throws IOException {
    for (Map.Entry<String, Process> process : running.entrySet()) {
      List<String> log = Files.readAllLines(log(process.getKey()));
      assertThat(log.stream()
              .filter(line -> line.matches(".*OutOf(Direct)?MemoryError.*"))
              .limit(3))
          .as("log of %s", process.getKey())
          .isEmpty();
      assertThat(process.getValue().isAlive())
          .as(
              "%s runs; its log ends with %s",
              process.getKey(), log.subList(Math.max(0, log.size() - 5), log.size()))
          .isTrue();
    }
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }
}
