package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.server.InitialRegions;
import io.quorate.cli.server.PdRunCommand;
import io.quorate.cli.text.ConfigLine;
import io.quorate.placement.node.PlacementConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ConfigFileTest {
  @TempDir
  private Path directory;

  private final List<String> warnings = new ArrayList<>();

  private CommandSpec parse(String server, byte[] content) throws IOException {
    Path file = Files.write(directory.resolve("server.properties"), content);
    List<String> line = List.of(server, "run", "--config", file.toString());
    CommandLine root = Quorate.commandLineFor(line);
    CommandLine run =
        Objects.requireNonNull(Objects.requireNonNull(root.getSubcommands().get(server))
            .getSubcommands()
            .get("run"));
    warnings.addAll(ConfigFile.named(line).orElseThrow().applyTo(run));
    root.parseArgs(line.toArray(String[]::new));
    return run.getCommandSpec();
  }

  private String value(String server, String text, String option) throws IOException {
    Object value =
        parse(server, text.getBytes(StandardCharsets.UTF_8)).findOption(option).getValue();
    return String.valueOf(value);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "data-dir=/d/store ",
        "data-dir=/d/store\u00a0",
        "data-dir=/d/store\t# on the second disk",
        "data-dir = \"/d/store\"  # it's quoted",
        "data-dir: '/d/store'\r\n",
        "\ufeffdata-dir=/d/store",
        "# ends with \\\n! comment\n  data-dir /d/\\\n   st\\u006fre",
        "data-dir=/d/store\ndata-dir=/d/store"
      })
  void pathIsReadAsItWasMeant(String text) throws Exception {
    assertThat(value("store", text, "--data-dir")).isEqualTo("/d/store");
    assertThat(warnings).isEmpty();
  }

  @Test
  void specialCharactersCanBePartOfAValue() throws Exception {
    assertThat(value("store", "data-dir=/d#1", "--data-dir")).isEqualTo("/d#1");
    assertThat(value("store", "data-dir=\"/d #1 \"", "--data-dir")).isEqualTo("/d #1 ");
    assertThat(value("store", "data-dir=" + ConfigLine.escape("/d\\ #1"), "--data-dir"))
        .isEqualTo("/d\\ #1");
    String keys = new InitialRegions(List.of("\"a", " b ", "c #d"), 0, "user", 3).encode();
    assertThat(value("pd", "data-dir=/d\n" + keys, "--split-keys")).isEqualTo("[\"a,  b , c #d]");
  }

  @Test
  void tildeIsTheUserDirectory() throws Exception {
    assertThat(value("store", "data-dir=~/q", "--data-dir"))
        .startsWith("/")
        .endsWith("/q")
        .doesNotContain("~");
  }

  @Test
  void numbersAndFlagsEndBeforeBlanksAndComments() throws Exception {
    String text = "data-dir=/d\nid=2   # 1 on pd1\nclient-cert-auth=true ";
    assertThat(value("pd", text, "--id")).isEqualTo("2");
    assertThat(value("pd", text, "--client-cert-auth")).isEqualTo("true");
  }

  @Test
  void listsLoseTheirBlanksAndAreJoined() throws Exception {
    String text = "data-dir=/d\nlabels=zone=a, rack=7\nlabels=host=h\npd=a:1\npd=b:2";
    assertThat(value("store", text, "--labels")).isEqualTo("{zone=a, rack=7, host=h}");
    assertThat(value("store", text, "--pd")).isEqualTo("a:1,b:2");
    assertThat(value("pd", "data-dir=/d\nsplit-keys=g, \"p\"", "--split-keys")).isEqualTo("[g, p]");
  }

  @Test
  void placementDriverTakesUrlsAndCompoundQuantities() throws Exception {
    String text = """
        data-dir=/d
        listen=http://127.0.0.1:1
        peers=1@http://127.0.0.1:1/
        max-store-down-time=1h30m
        max-merge-region-size=1.5GB
        auto-compaction-retention=1h30m
        """;
    PlacementConfig config =
        ((PdRunCommand) parse("pd", text.getBytes(StandardCharsets.UTF_8)).userObject()).config();
    assertThat(config.listen()).isEqualTo("127.0.0.1:1");
    assertThat(config.members()).isEqualTo(Map.of(1L, "127.0.0.1:1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
  void otherEncodingsAreRead(String encoding) throws Exception {
    Path path = parse("store", "# Köln\ndata-dir=/d".getBytes(Charset.forName(encoding)))
        .findOption("--data-dir")
        .getValue();
    assertThat(path).isEqualTo(Path.of("/d"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "data-dir=                   | line 2: 'data-dir' has no value",
        "data-dir= # none            | line 2: 'data-dir' has no value",
        "data-dir=\"/d               | line 2: the quote does not end",
        "data-dir=/köln              | line 2: the value is not UTF-8",
        "listen=h:2                  | line 2: 'listen' has another value in line 1",
        "listen-client-urls: http://h:1 | 'listen-client-urls' is an option of etcd: use listen",
        "ETCD_DATA_DIR=/d            | did you mean data-dir?",
        "lables=a=b                  | did you mean labels?"
      })
  void invalidLineIsNamed(String line, String message) {
    assertThatThrownBy(
            () -> parse("store", ("listen=h:1\n" + line).getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("server.properties")
        .hasMessageContaining(message);
  }

  @Test
  void invalidValueIsNamedWithItsLine() throws Exception {
    Path file = Files.writeString(directory.resolve("pd.properties"), "data-dir=/d\nid=one");
    StringWriter err = new StringWriter();
    Quorate.execute(new PrintWriter(err), new PrintWriter(err), "pd", "run", "--config=" + file);
    assertThat(err.toString()).contains("pd.properties, line 2: ", "'one'");
  }

  @Test
  void directoryWithTheLiteralNameStaysInUseIfItHoldsData() throws Exception {
    Path literal = Files.createDirectory(directory.resolve("store # first"));
    assertThat(value("store", "data-dir=" + literal, "--data-dir")).endsWith("/store");
    Files.createFile(literal.resolve("identity"));
    assertThat(value("store", "data-dir=" + literal, "--data-dir")).isEqualTo(literal.toString());
    assertThat(warnings).singleElement().asString().contains("line 1", "holds data");
  }
}
