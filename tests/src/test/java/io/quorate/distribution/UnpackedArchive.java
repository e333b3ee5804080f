package io.quorate.distribution;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The archive of this build in a directory of its own, and the commands that a user runs there.
 *
 * @param root what the archive contains
 */
record UnpackedArchive(Path root) {
  /** What a command printed, both streams together, and how it ended. */
  record Ended(int exitCode, String output) {}

  /** Unpacks it below the directory. */
  static UnpackedArchive in(Path directory) throws Exception {
    try (Stream<Path> built = Files.list(Path.of("../distribution/target"))) {
      Path archive =
          built.filter(file -> file.toString().endsWith(".tar.gz")).findFirst().orElseThrow();
      Ended tar = finish(new ProcessBuilder(
          "tar", "-xzf", archive.toAbsolutePath().toString(), "-C", directory.toString()));
      if (tar.exitCode() != 0) {
        throw new IllegalStateException("cannot unpack " + archive + ": " + tar.output());
      }
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return new UnpackedArchive(entries.findFirst().orElseThrow());
    }
  }

  /** As read-only as root respects: nothing can be made in its directory for class data. */
  UnpackedArchive readOnly() throws IOException {
    Files.createFile(root.resolve("cache"));
    return this;
  }

  private ProcessBuilder command(List<String> arguments) {
    List<String> line = new ArrayList<>(List.of(root.resolve("bin/quorate").toString()));
    line.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(line).directory(root.getParent().toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("QUORATE_"));
    // These processes end before the optimizing compiler pays.
    builder.environment().put("QUORATE_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    // Only finding Java may need the path: no compiler and no Maven.
    builder.environment().remove("MAVEN_HOME");
    return builder;
  }

  /** Runs a command until it ends. */
  Ended quorate(String... arguments) throws Exception {
    return finish(command(List.of(arguments)));
  }

  private static Ended finish(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Ended(process.waitFor(), output);
  }

  /** A server, its error output left aside. Close it to stop it as Ctrl-C does. */
  record Server(Process process, BufferedReader output) implements AutoCloseable {
    /** The line that says that it is ready, and where. */
    String awaitReady() throws IOException {
      List<String> lines = new ArrayList<>();
      String line = output.readLine();
      while (line != null) {
        lines.add(line);
        if (line.endsWith("; ready")) {
          return line;
        }
        line = output.readLine();
      }
      throw new IllegalStateException("the server ended: " + lines);
    }

    int stop() throws InterruptedException {
      process.destroy();
      return process.waitFor();
    }

    @Override
    public void close() {
      process.destroy();
      process.onExit().join();
    }
  }

  Server start(String... arguments) throws IOException {
    Process process = command(List.of(arguments))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
    return new Server(
        process,
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)));
  }
}
