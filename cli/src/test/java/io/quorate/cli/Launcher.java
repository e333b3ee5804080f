package io.quorate.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs the script {@code quorate}, or functions of it. */
public final class Launcher {
  /** Path of the script, relative to the module's directory, in which the tests run. */
  static final Path SCRIPT = Path.of("..", "quorate").toAbsolutePath().normalize();

  /** Exit code and output of a program. The output contains both standard streams. */
  record Ended(int exitCode, String output) {}

  private Launcher() {}

  /**
   * Returns variables that make processes start sooner: they use the build's Java, and only its
   * first compiler.
   */
  public static Map<String, String> quickStart() {
    String classes = System.getProperty("quorate.process.classes");
    // The script splits the options at spaces.
    boolean shared = classes != null && !classes.contains(" ");
    return Map.of(
        "QUORATE_JAVA_HOME",
        System.getProperty("java.home"),
        "QUORATE_JAVA_OPTS",
        "-XX:TieredStopAtLevel=1 -XX:CICompilerCount=1 -XX:-UseDynamicNumberOfCompilerThreads"
            + (shared ? " -Xlog:cds*=off -XX:SharedArchiveFile=" + classes : ""));
  }

  /** Runs shell commands, which may call functions of the script. */
  static Ended shell(Map<String, String> environment, String commands) throws Exception {
    return run(environment, List.of("bash", "-c", ". '" + SCRIPT + "'\n" + commands));
  }

  /** Runs the program itself, which must have been built before. */
  static Ended quorate(Map<String, String> environment, String... arguments) throws Exception {
    if (!Files.isDirectory(SCRIPT.resolveSibling("cli/target/lib"))) {
      throw new IllegalStateException("cli/target/lib is missing: run 'mvn package' first");
    }
    List<String> line = new ArrayList<>(List.of(SCRIPT.toString()));
    line.addAll(List.of(arguments));
    return run(environment, line);
  }

  /** Starts the program itself, whose caller ends it. Its standard error is part of its output. */
  static Process start(String... arguments) throws IOException {
    List<String> line = new ArrayList<>(List.of(SCRIPT.toString()));
    line.addAll(List.of(arguments));
    return start(Map.of(), new ProcessBuilder(line));
  }

  /**
   * Starts the program itself, whose caller ends it. Both standard streams are appended to the log.
   */
  public static Process start(Map<String, String> environment, List<String> arguments, Path log)
      throws IOException {
    List<String> line = new ArrayList<>(List.of(SCRIPT.toString()));
    line.addAll(arguments);
    return start(
        environment,
        new ProcessBuilder(line).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())));
  }

  private static Process start(Map<String, String> environment, ProcessBuilder builder)
      throws IOException {
    builder.redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("QUORATE_"));
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    return process;
  }

  private static Ended run(Map<String, String> environment, List<String> line)
      throws IOException, InterruptedException {
    Process process = start(environment, new ProcessBuilder(line));
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output);
  }
}
