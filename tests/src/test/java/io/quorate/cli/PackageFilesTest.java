package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Texts that are generated from the options. */
class PackageFilesTest {
  private static final Path PAGE = Path.of("..", "docs", "options.md");

  private static final String GENERATED =
      "<!-- The build generates the rest of this page from the command line. -->\n";

  /** Writes the page anew instead of comparing it. */
  private static final String UPDATE = "quorate.update.docs";

  private static final String UPDATE_COMMAND =
      "mvn -pl tests -am test -Dtest=PackageFilesTest -Dsurefire.failIfNoSpecifiedTests=false -D"
          + UPDATE + "=true";

  @TempDir
  private Path directory;

  @Test
  void pageOfTheManualListsTheOptionsOfThisBuild() throws Exception {
    String current = Files.readString(PAGE);
    assertThat(current).containsOnlyOnce(GENERATED);
    String page = current.substring(0, current.indexOf(GENERATED))
        + GENERATED
        + OptionReference.table(Quorate.commandLine());
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .as("docs/options.md is out of date: run " + UPDATE_COMMAND)
        .isEqualTo(page);
    assertThat(page)
        .contains("| `data-dir` |", "| `max-request-bytes` | SIZE | server, store |")
        .doesNotContain("| `region-split-size` |");
    assertThat(page.lines().filter(line -> line.startsWith("| `"))).doesNotHaveDuplicates();
  }

  @Test
  void referenceListsTheCommandsOfThisBuild() throws Exception {
    Path file = PAGE.resolveSibling("commands.md");
    String page = CommandReference.page(Quorate.commandLineOfRelease());
    if (Boolean.getBoolean(UPDATE)) {
      Files.writeString(file, page);
    }
    assertThat(Files.readString(file))
        .as("docs/commands.md is out of date: run " + UPDATE_COMMAND)
        .isEqualTo(page);
    assertThat(page)
        .containsOnlyOnce("| `region split` | ")
        .containsOnlyOnce("| `archive` | ")
        .doesNotContain("${", "%%", "| `soak");
    assertThat(page.lines().filter(line -> line.startsWith("| `")))
        .allMatch(row -> row.endsWith(". |"), "ends with a whole sentence");
  }

  @Test
  void theConfigurationFileShowsTheDefaultsOfTheSchedulers() {
    assertThat(PackageFiles.texts().get("conf/pd.properties"))
        .contains("\n#max-merge-region-size=54MiB\n");
  }

  /** Stands for a value where there is no default, such as HOST:PORT. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("#[a-z-]+=(\\p{Lu}[\\p{Lu}:,@=|…]*|true\\|false)");

  /**
   * The command line reads its own examples: every commented option exists and accepts its default.
   */
  @ParameterizedTest
  @EnumSource(OptionReference.Server.class)
  void everyLineOfTheConfigurationFileIsAnOption(OptionReference.Server server) throws Exception {
    String text = Objects.requireNonNull(
        PackageFiles.texts().get("conf/" + server.command() + ".properties"));
    List<String> lines = text.lines()
        .filter(line -> !PLACEHOLDER.matcher(line).matches())
        .map(line -> line.replaceFirst("^#(?=[a-z])", ""))
        .toList();
    Path file = Files.write(directory.resolve("all.properties"), lines);
    StringWriter err = new StringWriter();
    int exitCode = Quorate.execute(
        new PrintWriter(new StringWriter()),
        new PrintWriter(err, true),
        server.command(),
        "run",
        "--config",
        file.toString(),
        "--help");
    assertThat(exitCode).as(err.toString()).isEqualTo(ExitCode.OK);
    assertThat(lines)
        .filteredOn(line -> line.matches("listen(-client-urls)?=.*"))
        .hasSize(1);
  }

  @Test
  void completionKnowsCommandsAndOptions() {
    assertThat(PackageFiles.texts().get("completion/quorate"))
        .contains("region", "--data-dir")
        .doesNotContain("soak", "fenced-lock");
    assertThat(PackageFiles.texts().get("completion/_quorate")).startsWith("#compdef quorate\n");
  }
}
