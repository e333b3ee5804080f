package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.Launcher;
import io.quorate.cli.local.ClusterHost;
import io.quorate.cli.local.ProcessHost;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of the README in their order in a shell, with other ports and a shorter
 * benchmark. Then starts their cluster again.
 */
@StartsProcesses
class FirstStepsIT {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final int port = FreeBase.port(40);
  private final List<Process> clusters = new ArrayList<>();

  @TempDir
  Path directory;

  @Test
  void everyLineSucceedsAndTheClusterStartsAgain() throws Exception {
    List<String> lines = Files.readAllLines(ROOT.resolve("README.md")).stream()
        .filter(line -> line.matches(" *(\\$ )?(\\./quorate|etcdctl) .*"))
        .map(line -> line.replaceFirst(" *(\\$ )?", ""))
        .toList();
    assertThat(lines).hasSize(13).first().asString().startsWith("./quorate dev ");
    String dev = lines.get(0) + " --no-console --timeout 3m --port " + port;

    Process cluster = startCluster(dev, "dev.log");
    for (String line : lines.subList(1, lines.size())) {
      run(line.replace("127.0.0.1:2379", "127.0.0.1:" + port)
          .replace(" 20000", " 200")
          .replace("cluster add", "cluster add --timeout 3m"));
    }
    await().atMost(TIMEOUT).until(() -> read("demo/server-4.log").contains("store is retired"));
    ProcessHost added = new ClusterHost(directory.resolve("demo")).process("server-4");
    assertThat(added.running()).isPresent();
    cluster.destroyForcibly().waitFor();
    await("the added server ends with a killed dev")
        .atMost(TIMEOUT)
        .until(() -> added.running().isEmpty());
    assertThat(read("demo/server-4.log")).doesNotContain(" ERROR ");

    startCluster(dev, "again.log");
    assertThat(read("again.log")).contains("store 4  retired");
    run("./quorate get visits");
    assertThat(read("line.log").lines()).contains("1");
  }

  @AfterEach
  void stopTheClusters() throws InterruptedException {
    new ClusterHost(directory.resolve("demo")).process("server-4").stop(Duration.ZERO);
    for (Process cluster : clusters) {
      cluster.destroyForcibly().waitFor();
    }
  }

  private Process startCluster(String line, String log) throws IOException {
    Process cluster = start(line, directory.resolve(log));
    clusters.add(cluster);
    await().atMost(TIMEOUT).until(() -> !cluster.isAlive() || read(log).contains("ready\n"));
    assertThat(cluster.isAlive()).as(read(log)).isTrue();
    assertThat(read(log)).contains("--pd 127.0.0.1:" + port + "; ready");
    return cluster;
  }

  private String read(String file) throws IOException {
    return Files.readString(directory.resolve(file));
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
    shell.environment().put("QUORATE_PD", "127.0.0.1:" + port);
    shell.environment().putAll(Launcher.quickStart());
    shell
        .environment()
        .merge("QUORATE_JAVA_OPTS", " -Dquorate.process.attached=true", String::concat);
    return shell.start();
  }
}
