package io.quorate.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The servers accept the configuration files that the manual shows. */
class ManualExamplesTest {
  /** A block whose first line names the file of a server, such as {@code # pd.properties}. */
  private static final Pattern EXAMPLE = Pattern.compile(
      "(?ms)^```properties\\n(# (?:server|pd|store|gateway)\\.properties\\n.*?)^```");

  @TempDir
  Path directory;

  static List<String> examples() throws IOException {
    List<String> examples = new ArrayList<>();
    try (Stream<Path> files = Files.list(Path.of("..", "docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        EXAMPLE
            .matcher(Files.readString(page))
            .results()
            .forEach(block -> examples.add(block.group(1)));
      }
    }
    return examples;
  }

  @ParameterizedTest(name = "example {index}")
  @MethodSource("examples")
  void everyOptionExistsAndItsValueIsAccepted(String example) throws IOException {
    assertThat(parse(example).getCommandSpec().findOption("--data-dir").<Path>getValue())
        .isAbsolute();
  }

  @Test
  void aWrongValueIsNoticed() {
    assertThatThrownBy(() -> parse("# pd.properties\ndata-dir=/data\nid=one\n"))
        .hasMessageContaining("--id");
  }

  private CommandLine parse(String example) throws IOException {
    String server = example.substring("# ".length(), example.indexOf('.'));
    List<String> arguments = List.of(
        server,
        "run",
        "--config",
        Files.writeString(directory.resolve("example"), example).toString());
    CommandLine root = Quorate.commandLineFor(arguments);
    CommandLine parent = requireNonNull(root.getSubcommands().get(server));
    CommandLine run = requireNonNull(parent.getSubcommands().get("run"));
    assertThat(ConfigFile.named(arguments).orElseThrow().applyTo(run)).isEmpty();
    root.parseArgs(arguments.toArray(String[]::new));
    return run;
  }
}
