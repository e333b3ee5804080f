package io.quorate.cli.local;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Command line that starts another process of this program. It uses the launcher if there is one,
 * since that sets the JVM options.
 *
 * @param prefix command line up to the program's own arguments
 */
public record JavaCommand(List<String> prefix) {
  private static final String MAIN_CLASS = "io.quorate.cli.Quorate";

  /**
   * System property with JVM options for processes that are started without the launcher, as in
   * tests.
   */
  private static final String OPTIONS = "quorate.process.options";

  /**
   * System property that keeps the processes in the session of this one, for tests. Linux shares
   * the processors equally among sessions, so detached servers starve their own clients and all
   * other tests.
   */
  private static final String ATTACHED = "quorate.process.attached";

  public JavaCommand {
    prefix = List.copyOf(prefix);
  }

  /** Returns the command line with which this process was started. */
  public static JavaCommand likeThisProcess() {
    List<String> prefix = new ArrayList<>();
    if (!Boolean.getBoolean(ATTACHED)) {
      prefix.addAll(detach(Path.of("/usr/bin/setsid")));
    }
    Optional<Path> launcher = Optional.ofNullable(System.getProperty("quorate.launcher"))
        .map(Path::of)
        .or(() -> Optional.ofNullable(System.getProperty("quorate.home"))
            .map(directory -> Path.of(directory, "quorate")))
        .filter(Files::isExecutable);
    if (launcher.isPresent()) {
      prefix.add(launcher.get().toString());
    } else {
      prefix.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      prefix.add("--enable-native-access=ALL-UNNAMED");
      prefix.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path")));
      Stream.of(System.getProperty(OPTIONS, "").split(" +(?=-)", -1))
          .filter(option -> !option.isEmpty())
          .forEach(prefix::add);
      prefix.add(MAIN_CLASS);
    }
    return new JavaCommand(prefix);
  }

  /**
   * Returns the words that protect a command from Ctrl-C, Ctrl-Z and the end of the terminal, and
   * keep its pid. macOS has no {@code setsid}. There the command ignores these signals: the JVM
   * installs no handler for a signal that is ignored at its start.
   */
  static List<String> detach(Path setsid) {
    return Files.isExecutable(setsid)
        ? List.of(setsid.toString())
        : List.of("/bin/sh", "-c", "trap '' HUP INT QUIT TSTP; exec \"$@\"", "sh");
  }

  /**
   * Returns the command with further options of the JVM. The variable reaches it with and without
   * the launcher.
   */
  public JavaCommand with(String options) {
    return withVariable("JDK_JAVA_OPTIONS", options);
  }

  JavaCommand withVariable(String name, String value) {
    return new JavaCommand(
        Stream.concat(Stream.of("env", name + "=" + value), prefix.stream()).toList());
  }

  public List<String> quorate(List<String> arguments) {
    List<String> line = new ArrayList<>(prefix);
    line.addAll(arguments);
    return line;
  }
}
