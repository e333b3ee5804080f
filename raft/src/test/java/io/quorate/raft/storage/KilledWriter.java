package io.quorate.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a program that reports its progress in lines that end with a dot, and kills it with SIGKILL.
 */
final class KilledWriter {
  private KilledWriter() {}

  /** Returns the words of all complete lines. The program receives the directory and the seed. */
  static List<String[]> run(Class<?> program, Path directory, int seed, int killAfterLines)
      throws IOException, InterruptedException {
    Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            program.getName(),
            directory.toString(),
            Integer.toString(seed))
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    List<String[]> reported = new ArrayList<>();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        // The kill may interrupt the last line.
        if (line.endsWith(" .")) {
          reported.add(line.split(" "));
        }
        if (reported.size() == killAfterLines) {
          // The handle does not close the stream.
          process.toHandle().destroyForcibly();
        }
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertThat(reported.size())
        .as("lines before the program ended")
        .isGreaterThanOrEqualTo(killAfterLines);
    return reported;
  }
}
