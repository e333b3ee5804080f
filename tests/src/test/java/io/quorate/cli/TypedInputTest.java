package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Passwords;
import io.quorate.cli.text.Quantities;
import io.quorate.cli.text.RawText;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Arguments and variables as people type them, without a cluster. */
class TypedInputTest {
  private static String run(Map<String, String> environment, int exitCode, String line) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    assertThat(Quorate.execute(writer, writer, environment, List.of(line.split(" ", -1))))
        .as(text.toString())
        .isEqualTo(exitCode);
    return text.toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "stauts                   | did you mean 'quorate status'?",
        "help stauts              | did you mean 'quorate status'?",
        "store lsit               | did you mean 'quorate store list'?",
        "lease renew 1            | use one of grant,",
        "delete k                 | use 'quorate del'",
        "member list              | use 'quorate store list'",
        "endpoint health          | use 'quorate status'",
        "snapshot save f          | use 'quorate backup'",
        "snapshot restore f       | use 'quorate restore'",
        "--endpoints=h:1 get k    | use --pd",
        "get k --endpoints h:1    | use --pd",
        "get --prefix k           | use 'quorate range KEY --prefix'",
        "get a z                  | use 'quorate range'",
        "get k -w json            | use --json",
        "get k --timout 1s        | did you mean --timeout?",
        "--json get k             | options follow the command",
        "get k --pd https://127.0.0.1:1 | requires TLS: set --cacert",
        "store run --config-file f | use --config",
        "store run --listen-client-urls http://h:1 | use --listen",
        "pd run --initial-cluster a=http://h:1 | use --peers",
        "store run --data-dir d --listen https://h:1 | is a URL",
        "user add a:b --password-stdin | cannot be used together"
      })
  void mistakeGetsAdvice(String line, String advice) {
    assertThat(run(Map.of(), ExitCode.USAGE, line).lines())
        .singleElement()
        .asString()
        .contains(advice);
  }

  @Test
  void helpCommandPrintsTheHelp() {
    assertThat(run(Map.of(), ExitCode.OK, "help put")).startsWith("Usage: quorate put");
    assertThat(run(Map.of(), ExitCode.OK, "help")).contains("  get ", "  bench ");
    assertThat(run(Map.of(), ExitCode.OK, "completion")).contains("transfer-leader");
  }

  @Test
  void onlyTheChosenCommandIsBuilt() {
    assertThat(Quorate.commandLineFor(List.of("get", "k")).getSubcommands())
        .containsOnlyKeys("get");
  }

  @Test
  void argumentWithAnAtSignIsNotAFile(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("alice"), "content");
    assertThat(run(Map.of(), ExitCode.USAGE, "get --hex @" + file))
        .contains("'@" + file + "' is not hex");
    assertThat(run(Map.of(), ExitCode.USAGE, "get --hex @@team")).contains("'@@team' is not hex");
  }

  @Test
  void variablesOfEtcdAreReported() {
    Map<String, String> environment = Map.of(
        "ETCD_CERT_FILE",
        "c",
        "ETCD_LISTEN_PEER_URLS",
        "u",
        "ETCD_CORS",
        "*",
        "ETCD_SERVICE_HOST",
        "h",
        "ETCDCTL_ENDPOINTS",
        "e");
    assertThat(run(environment, ExitCode.USAGE, "store run"))
        .contains(
            "ETCD_CERT_FILE is ignored: use --cert-file",
            "ETCD_LISTEN_PEER_URLS is ignored: use --peer-listen",
            "ETCD_CORS is ignored",
            "ETCD_CERT_FILE restricts access, but 'quorate store run' does not read it")
        .doesNotContain("ETCD_SERVICE_HOST");
    assertThat(run(environment, ExitCode.UNAVAILABLE, "get k --pd 127.0.0.1:1 --timeout 100ms"))
        .contains("ETCDCTL_ENDPOINTS is ignored: set QUORATE_PD")
        .doesNotContain("ETCD_CERT_FILE");
  }

  @Test
  void anyBytesSurviveAsText() {
    Random random = new Random(1);
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      assertThat(RawText.encode(RawText.decode(bytes))).isEqualTo(bytes);
    }
    // The second half of this character is in the range of the escapes.
    String text = "köln \ud83d\udc80";
    assertThat(RawText.encode(text)).isEqualTo(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void lostBytesOfArgumentsAreRestoredOrRefused() {
    String[] decoded = {"put", "k\ufffd\ufffdln", ""};
    assertThat(
            RawText.restore(decoded, "java\0Main\0put\0köln\0\0".getBytes(StandardCharsets.UTF_8)))
        .containsExactly("put", "köln", "");
    assertThatThrownBy(() -> RawText.restore(decoded, new byte[0]))
        .hasMessageContaining("argument 2");
    assertThatThrownBy(
            () -> RawText.restore(decoded, "java\0-ea\0@all\0".getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("argument 2");
  }

  @Test
  void durationsMayHaveSeveralUnits() {
    assertThat(Quantities.duration("1m30s")).isEqualTo(Duration.ofSeconds(90));
    assertThat(Quantities.duration("1.5h")).isEqualTo(Duration.ofMinutes(90));
    assertThat(new Quantities.Seconds().convert("2m")).isEqualTo(120);
    assertThat(new Quantities.Seconds().convert("30")).isEqualTo(30);
    assertThatThrownBy(() -> new Quantities.Seconds().convert("1500ms"))
        .hasMessageContaining("whole");
    for (String wrong : List.of("", "1000", "1m30", "1s1m", "1,5s", "1.000s", "999999999999999d")) {
      assertThatThrownBy(() -> Quantities.duration(wrong))
          .as(wrong)
          .hasMessageContaining("not a duration");
    }
  }

  @ParameterizedTest
  @CsvSource({"2GB,2048", "2Gi,2048", "1.5 GiB,1536", "512mb,512", "1T,1048576", "2147483648,2048"})
  void launcherAndProgramReadTheSameSize(String size, long mebibytes, @TempDir Path directory)
      throws Exception {
    assertThat(Quantities.bytes(size)).isEqualTo(mebibytes << 20);
    Path file =
        Files.writeString(directory.resolve("f"), "\ufeffmemory = \"" + size + "\" # half\r\n");
    assertThat(Launcher.shell(Map.of(), "mebibytes \"$(asked_memory --config '" + file + "')\"")
            .output())
        .isEqualTo(mebibytes + "\n");
  }

  @Test
  void launcherFindsJavaWithoutUserDirectory() throws Exception {
    Launcher.Ended ended = Launcher.shell(
        Map.of("JAVA_HOME", System.getProperty("java.home")), "unset HOME; find_java");
    assertThat(ended).isEqualTo(new Launcher.Ended(0, ""));
  }

  @Test
  void passwordIsTheFirstLineOfTheInput() {
    assertThat(Passwords.firstLine(
            new ByteArrayInputStream(" a b\r\nc".getBytes(StandardCharsets.UTF_8))))
        .isEqualTo(" a b");
    assertThatThrownBy(() -> Passwords.firstLine(InputStream.nullInputStream()))
        .hasMessageContaining("first line");
  }
}
