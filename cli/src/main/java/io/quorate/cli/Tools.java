package io.quorate.cli;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine;

/**
 * The commands of the modules bench and lab. They are known by class name, because the launcher
 * adds these modules only for them. Immutable.
 */
record Tools(List<Map.Entry<String, String>> classes) {
  private static final String LAB_BENCH = "io.quorate.lab.LabBenchCommand";

  static final Tools OF_RELEASE =
      new Tools(List.of(Map.entry("bench", "io.quorate.bench.BenchCommand")));

  private static final Tools OF_CHECKOUT = new Tools(List.of(
      Map.entry("bench", LAB_BENCH),
      Map.entry("soak", "io.quorate.soak.command.SoakCommand"),
      Map.entry("soak-watch", "io.quorate.soak.command.SoakWatchCommand"),
      Map.entry("soak-lease", "io.quorate.soak.command.SoakLeaseCommand"),
      Map.entry("soak-faults", "io.quorate.soak.command.SoakFaultsCommand")));

  /** Returns those of a checkout if the module lab is on the class path. */
  static Tools available() {
    return Tools.class.getResource("/" + LAB_BENCH.replace('.', '/') + ".class") == null
        ? OF_RELEASE
        : OF_CHECKOUT;
  }

  /** Returns whether a checkout has a command of this name. */
  static boolean isInCheckout(String name) {
    return OF_CHECKOUT.names().contains(name);
  }

  List<String> names() {
    return classes.stream().map(Map.Entry::getKey).toList();
  }

  /** Builds the commands whose names are wanted, and adds them to the root. */
  void addTo(CommandLine root, Predicate<String> wanted) {
    for (Map.Entry<String, String> tool : classes) {
      if (wanted.test(tool.getKey())) {
        root.addSubcommand(tool.getKey(), load(tool.getValue()));
      }
    }
  }

  private static Class<?> load(String tool) {
    try {
      return Class.forName(tool);
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(
          tool + " is not on the class path; start the command with the launcher 'quorate'", e);
    }
  }
}
