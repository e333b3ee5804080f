package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.Launcher;
import io.quorate.testing.FreeBase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the lines of the README's "First steps" in their order in a shell, with other ports and a
 * shorter benchmark.
 */
class FirstStepsIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int port = FreeBase.port();

  @TempDir
  Path directory;

  @Test
  void everyLineSucceeds() throws Exception {
    String readme = Files.readString(ROOT.resolve("README.md"));
    int from = readme.indexOf("## First steps");
    String section = readme.substring(from, readme.indexOf("\n## ", from));
    Matcher dev = Pattern.compile("`(\\./quorate dev[^`]*)`").matcher(section);
    assertThat(dev.find()).isTrue();
    List<String> lines = section
        .lines()
        .filter(line -> line.startsWith("    "))
        .map(String::strip)
        .toList();
    assertThat(lines).hasSizeGreaterThan(5);

    Path log = directory.resolve("dev.log");
    Process cluster = start(dev.group(1) + " --no-console --data-dir data --port " + port, log);
    try {
      await()
          .atMost(TIMEOUT)
          .until(() -> !cluster.isAlive() || Files.readString(log).contains("ready\n"));
      assertThat(cluster.isAlive()).as(Files.readString(log)).isTrue();
      for (String line : lines) {
        run(line.replace("127.0.0.1:2379", "127.0.0.1:" + port).replace(" 100000", " 200"));
      }
    } finally {
      cluster.destroyForcibly().waitFor();
    }
  }

  private void run(String line) throws Exception {
    Path log = directory.resolve("line.log");
    Process command = start(line, log);
    try {
      if (line.startsWith("./quorate watch ")) {
        // It runs until it is stopped, and prints only changes that follow its start.
        await().atMost(TIMEOUT).until(() -> {
          start("./quorate put greeting again", directory.resolve("put.log")).waitFor();
          return !command.isAlive() || Files.readString(log).contains("again");
        });
        assertThat(command.isAlive()).as(Files.readString(log)).isTrue();
      } else {
        assertThat(command.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .as(line)
            .isTrue();
        assertThat(command.exitValue())
            .as("%s: %s", line, Files.readString(log))
            .isZero();
      }
    } finally {
      command.destroyForcibly().waitFor();
    }
  }

  private Process start(String line, Path log) throws IOException {
    ProcessBuilder shell = new ProcessBuilder(
            "bash", "-c", "exec " + line.replace("./quorate", "'" + ROOT.resolve("quorate") + "'"))
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    shell.environment().put("QUORATE_PD", "127.0.0.1:" + (port + 2));
    shell.environment().putAll(Launcher.quickStart());
    return shell.start();
  }
}
