package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs the commands of a page of the manual in one shell, which ends at the first failure. */
final class ManualPage {
  private static final Pattern COMMANDS = Pattern.compile("(?ms)^```sh\\n(.*?)^```");
  private static final Pattern CONSOLE = Pattern.compile("(?ms)^```console\\n(.*?)^```");
  private static final Pattern PROMPT = Pattern.compile("(?m)^\\$ quorate ");
  private static final long TIMEOUT_MINUTES = 5;

  /** Prints each command with the time of its start, and ends the servers that are left. */
  private static final String PROLOGUE = """
      trap '{ set +ex; } 2> /dev/null; kill -KILL $(jobs -p); wait; tail -n 30 ./*.log' EXIT
      PS4='+ ${SECONDS}s '
      set -eux
      """;

  /** The arguments of one call of {@code quorate}, and the output that the page shows for it. */
  record Example(String arguments, String output) {}

  private ManualPage() {}

  /** Returns the calls in the blocks of the page that are marked as {@code console}. */
  static List<Example> examples(String page) throws IOException {
    return CONSOLE
        .matcher(Files.readString(Path.of("..", "docs", page)))
        .results()
        .flatMap(block -> PROMPT.splitAsStream(block.group(1)))
        .filter(call -> !call.isEmpty())
        .map(call -> call.split("\n", 2))
        .map(parts -> new Example(parts[0], parts[1]))
        .toList();
  }

  /** Returns the blocks of the page that are marked as {@code sh}. */
  static String commands(String page) throws IOException {
    String commands = COMMANDS
        .matcher(Files.readString(Path.of("..", "docs", page)))
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.joining());
    assertThat(commands).contains("quorate ");
    return commands;
  }

  /** Runs a script in the directory, with {@code quorate} on the path. */
  static void run(String script, Path directory) throws IOException, InterruptedException {
    Path bin = Files.createDirectory(directory.resolve("bin"));
    String java = ChildJvm.command(List.of("-Xmx256m"), List.of()).stream()
        .map(word -> "'" + word + "'")
        .collect(Collectors.joining(" "));
    Files.setPosixFilePermissions(
        Files.writeString(bin.resolve("quorate"), "#!/bin/sh\nexec " + java + " \"$@\"\n"),
        PosixFilePermissions.fromString("rwx------"));
    Path output = directory.resolve("output");
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", PROLOGUE + script)
        .directory(directory.toFile())
        .redirectErrorStream(true)
        .redirectOutput(output.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("(QUORATE|ETCD).*"));
    builder.environment().merge("PATH", bin.toString(), (path, own) -> own + ":" + path);
    Process shell = builder.start();
    try {
      shell.getOutputStream().close();
      boolean ended = shell.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      String text = Files.readString(output);
      // Reports cut a long message, so the cause comes first.
      assertThat(ended && shell.exitValue() == 0)
          .as(
              "%s:%s%nThe whole output:%n%s",
              ended
                  ? "exit code " + shell.exitValue()
                  : "no end in " + TIMEOUT_MINUTES + " minutes",
              text.substring(Math.max(0, text.lastIndexOf("\n+ "))),
              text)
          .isTrue();
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly().waitFor();
    }
  }
}
