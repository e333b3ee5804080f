package io.quorate.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * Runs a script of test cases. Each case consists of an input line, {@code ----}, the expected
 * output and an empty line. Lines that begin with # are comments. With {@code -Drewrite}, the
 * actual output is written to the script and not compared.
 */
public final class ScriptRunner {
  private ScriptRunner() {}

  public static void run(String script, Function<String, String> response) throws IOException {
    Path file = Path.of("src/test/resources/scripts", script);
    List<String> lines = Files.readAllLines(file);
    StringBuilder expected = new StringBuilder();
    StringBuilder actual = new StringBuilder();
    lines.forEach(line -> expected.append(line).append('\n'));
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      actual.append(line).append('\n');
      if (i + 1 < lines.size() && lines.get(i + 1).equals("----")) {
        actual.append("----\n").append(response.apply(line).stripTrailing()).append('\n');
        do {
          i++;
        } while (i + 1 < lines.size() && !lines.get(i + 1).isEmpty());
      }
    }
    if (System.getProperty("rewrite") != null) {
      Files.writeString(file, actual.toString());
    } else {
      assertThat(actual.toString()).isEqualTo(expected.toString());
    }
  }
}
