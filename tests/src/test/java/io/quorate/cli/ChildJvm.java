package io.quorate.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line that runs {@code quorate} in a process of its own. */
public final class ChildJvm {
  private ChildJvm() {}

  /** The options replace those of the build. */
  public static List<String> command(List<String> options, List<String> arguments) {
    List<String> line = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-cp",
        System.getProperty("java.class.path")));
    line.addAll(List.of(System.getProperty("quorate.process.options", "-XX:TieredStopAtLevel=1")
        .split(" +(?=-)", -1)));

    line.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    line.addAll(options);
    line.add(Quorate.class.getName());
    line.addAll(arguments);
    return line;
  }
}
