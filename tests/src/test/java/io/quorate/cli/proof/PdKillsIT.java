package io.quorate.cli.proof;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.ChildJvm;
import io.quorate.cli.Quorate;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills placement drivers between the steps of {@code pd add} and {@code pd remove}, and starts the
 * first without its disk.
 */
@StartsProcesses
class PdKillsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir
  private Path directory;

  private final int basePort = FreeBase.port();
  private final Map<Integer, Process> running = new TreeMap<>();

  private record Ended(int exitCode, String output) {}

  @AfterEach
  void killAll() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }

  @Test
  void changesContinueAfterKillsAndNoSecondClusterIsCreated() throws IOException {
    start(1);
    awaitList("1 +leader");
    start(2);
    start(3);
    awaitList("2 +waiting +up.*3 +waiting +up");

    startStep("add", "2", "copies the log");
    kill(1);
    start(1);
    awaitDone("add", "2");
    awaitList("3 +waiting +up");

    startStep("add", "3", "copies the log");
    kill(3);
    start(3);
    awaitDone("add", "3");
    awaitList("(\\d +(leader|voter) +up.*){3}");

    kill(1);
    Process withoutDisk = start(1, "unmounted");
    Path log = directory.resolve("unmounted.log");
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertThat(withoutDisk.isAlive()).as("%s", Files.readString(log)).isFalse());
    assertThat(Files.readString(log))
        .contains("has voted before")
        .doesNotContain("cluster created");
    start(1);

    Matcher leader =
        Pattern.compile("(\\d) +leader").matcher(awaitList("(\\d +(leader|voter) +up.*){3}"));
    assertThat(leader.find()).isTrue();
    int killed = Integer.parseInt(leader.group(1));
    String removed = Integer.toString(killed % 3 + 1);
    startStep("remove", removed, "is being removed");
    kill(killed);
    start(killed);
    awaitDone("remove", removed);
    assertThat(awaitList("(\\d +(leader|voter) +up.*){2}"))
        .doesNotContainPattern(removed + " +(leader|voter)");
  }

  private String address(int member) {
    return "127.0.0.1:" + (basePort + member);
  }

  private void start(int member) throws IOException {
    start(member, "pd" + member);
  }

  /** The first member keeps the options with which it created the cluster. */
  private Process start(int member, String data) throws IOException {
    List<String> line = new ArrayList<>(List.of(
        "pd",
        "run",
        "--id=" + member,
        "--listen=" + address(member),
        "--data-dir=" + directory.resolve(data)));
    if (member != 1) {
      line.add("--join");
      line.add(Stream.of(1, 2, 3)
          .map(id -> id + "@" + address(id))
          .collect(Collectors.joining(",", "--peers=", "")));
    }
    Process process = new ProcessBuilder(ChildJvm.command(List.of("-Xmx128m"), line))
        .redirectErrorStream(true)
        .redirectOutput(
            ProcessBuilder.Redirect.appendTo(directory.resolve(data + ".log").toFile()))
        .start();
    running.put(member, process);
    return process;
  }

  private void kill(int member) {
    requireNonNull(running.remove(member)).destroyForcibly().onExit().join();
  }

  private String awaitList(String pattern) {
    return await()
        .atMost(TIMEOUT)
        .until(() -> pd("list").output(), list -> list.matches("(?s).*" + pattern + ".*"));
  }

  /** Starts one step of a change, and does not wait for its end. */
  private void startStep(String command, String member, String progress) {
    await()
        .atMost(TIMEOUT)
        .until(
            () -> pd(command, member, "--wait-timeout=1ms").output(),
            output -> output.contains(progress));
  }

  private void awaitDone(String... arguments) {
    await().atMost(TIMEOUT).until(() -> pd(arguments), ended -> ended.exitCode() == 0);
  }

  private Ended pd(String... arguments) {
    List<String> line = new ArrayList<>(List.of("pd"));
    line.addAll(List.of(arguments));
    line.add(
        running.keySet().stream().map(this::address).collect(Collectors.joining(",", "--pd=", "")));
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text, true);
    return new Ended(Quorate.execute(out, out, line.toArray(String[]::new)), text.toString());
  }
}
