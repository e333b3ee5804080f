package io.quorate.cli.datamove;

import io.quorate.cli.exit.ExitCode;
import java.io.PrintWriter;
import java.util.Map;

/** Names the namespaces that a copy of all has left out. Stateless. */
final class LeftOutReport {
  private LeftOutReport() {}

  /**
   * Prints a line for each, and returns the exit code of the copy.
   *
   * @param reasons by name
   */
  static int print(Map<String, String> reasons, PrintWriter err) {
    reasons.forEach((name, why) -> err.println("left out " + name + ": " + why));
    if (reasons.isEmpty()) {
      return ExitCode.OK;
    }
    err.println("all namespaces are complete except " + String.join(", ", reasons.keySet()));
    return ExitCode.PARTIAL;
  }
}
