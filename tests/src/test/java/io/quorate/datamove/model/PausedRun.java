package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.pauses.AgentJar;
import io.quorate.pauses.Pauses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** Runs one seed of the model test in a JVM of its own, whose threads the agent pauses. */
final class PausedRun {
  /** Limit for the start of the cluster and the checks, or for a whole {@link Scenario}. */
  private static final Duration TIMEOUT = Duration.ofMinutes(12);

  private PausedRun() {}

  /** Runs a {@link ChurnScenario}. */
  static void churn(long seed, Path directory, ChurnScenario.Load load, Duration duration)
      throws Exception {
    run(seed, directory, duration, List.of(load.name(), duration.toString()));
  }

  /** Runs a {@link Scenario}. */
  static void wholeModel(long seed, Path directory) throws Exception {
    run(seed, directory, Duration.ZERO, List.of());
  }

  private static void run(long seed, Path directory, Duration churn, List<String> arguments)
      throws Exception {
    Path agent = Files.createDirectories(directory).resolve("pauses.jar");
    AgentJar.write(agent);
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:ReservedCodeCacheSize=160m",
        "-XX:+UseParallelGC",
        "-Xmx2g",
        "-ea",
        "-Djava.io.tmpdir=" + directory,
        "-javaagent:" + agent,
        "-Dpauses.seed=" + seed));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith("pauses."))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(List.of(PausedRun.class.getName(), Long.toString(seed), directory.toString()));
    command.addAll(arguments);
    Path log = directory.resolve("log");
    Path result = directory.resolve("result");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(TIMEOUT.plus(churn).toSeconds(), TimeUnit.SECONDS))
          .as("seed %d ends in time, see %s", seed, log)
          .isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    String outcome = Files.exists(result) ? Files.readString(result) : "no result";
    assertThat(process.exitValue())
        .as("seed %d, with its pauses in %s: %s", seed, log, outcome)
        .isZero();
    System.out.println("seed " + seed + " passed: " + outcome);
  }

  /** The arguments are the seed and the directory; for a churn also its load and its duration. */
  public static void main(String[] arguments) throws Exception {
    long seed = Long.parseLong(arguments[0]);
    Path directory = Path.of(arguments[1]);
    Coverage coverage = new Coverage();
    Queue<Throwable> uncaught = new ConcurrentLinkedQueue<>();
    Awaitility.doNotCatchUncaughtExceptionsByDefault();
    Thread.setDefaultUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
    int code = 1;
    try {
      if (arguments.length == 2) {
        Scenario.run(seed, directory, coverage);
      } else {
        ChurnScenario.run(
            seed,
            directory,
            coverage,
            ChurnScenario.Load.valueOf(arguments[2]),
            Duration.parse(arguments[3]));
      }
      if (!uncaught.isEmpty()) {
        throw new AssertionError("a thread has ended by " + uncaught.peek(), uncaught.peek());
      }
      assertThat(Pauses.pausedSites()).as("sites with a pause").isPositive();
      Files.writeString(
          directory.resolve("result"), "pauses at " + Pauses.pausedSites() + " sites, " + coverage);
      code = 0;
    } catch (RuntimeException | Error e) {
      e.printStackTrace(System.out);
      String reason = e.toString();
      Files.writeString(
          directory.resolve("result"), reason.substring(0, Math.min(reason.length(), 4_000)));
    } finally {
      // Threads of a failed run may still be alive.
      Runtime.getRuntime().halt(code);
    }
  }
}
