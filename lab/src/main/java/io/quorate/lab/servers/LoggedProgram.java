package io.quorate.lab.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A command whose output is appended to a file. Immutable; blocks. */
record LoggedProgram(List<String> words, Path log) {
  private static final long POLL_MILLIS = 50;

  Process start(String... more) throws IOException {
    return new ProcessBuilder(Stream.concat(words.stream(), Stream.of(more)).toList())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  /** Waits for a process of this command, and returns its CPU time shortly before its end. */
  Duration awaitSuccess(Process process) throws IOException, InterruptedException {
    Duration time = Duration.ZERO;
    try {
      while (!process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        time = process.info().totalCpuDuration().orElse(time);
      }
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() != 0) {
      throw new IllegalStateException(String.join(" ", words) + " exited with "
          + process.exitValue() + ":\n" + Files.readString(log));
    }
    return time;
  }
}
