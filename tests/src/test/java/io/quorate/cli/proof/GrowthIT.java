package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Launcher;
import io.quorate.cli.Quorate;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.local.ClusterHost;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.proto.MemberStatus;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds stores to local clusters. */
@StartsProcesses
class GrowthIT {
  private final int port = FreeBase.port(60);

  @TempDir
  Path directory;

  private record Result(int exitCode, String text) {}

  private static Result quorate(String line) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    return new Result(Quorate.execute(writer, writer, line.split(" ", -1)), text.toString());
  }

  private static String succeeds(String line) {
    Result result = quorate(line);
    assertThat(result.exitCode).as(result.text).isZero();
    return result.text;
  }

  private Path cluster() {
    return directory.resolve("demo");
  }

  @AfterEach
  void stopWhatIsLeft() {
    quorate("cluster stop --dir " + cluster());
  }

  @Test
  void theTutorialGrowsAndShrinksTheClusterOfDev() throws IOException, InterruptedException {
    String start = String.format(Locale.ROOT, """
        $0 --port %d --no-console --timeout 3m > dev.log 2>&1 &
        dev=\\$!
        (set +x; until grep -qs 'ready\\$' dev.log; do kill -0 \\$dev; sleep 0.2; done)
        """, port);
    // A thread of another test may receive the pid of a server that has ended.
    String end = """
        added=$(sed 's|.*|/proc/&/cmdline|' demo/server-*.pid)
        grep -q demo/server- $added
        kill $dev
        wait $dev || true
        if grep -qs demo/server- $added; then exit 1; fi
        trap - EXIT
        """;
    ManualPage.run(
        environment()
            + ManualPage.commands("scaling.md")
                .replaceFirst("quorate dev .*", start)
                .replace(" 20000", " 200")
                .replace("--stores 3", "--stores 3 --timeout 3m")
            + end,
        directory);
    String output = Files.readString(directory.resolve("output"));
    assertThat(output)
        .contains(
            "\nbalanced\n",
            "\nstore 6 is RETIRED (server server-6)\nserver-6 may be switched off\n");
    for (int store = 1; store <= 6; store++) {
      assertThat(output).containsPattern(row(store) + " +\\S+ +[5-7] ");
    }
  }

  /** Selects the launcher, since only that finds the benchmarks. */
  private String environment() {
    StringBuilder lines = new StringBuilder();
    Launcher.quickStart()
        .forEach((name, value) -> lines.append("export " + name + "='" + value + "'\n"));
    return lines
        + String.format(Locale.ROOT, """
        export PATH='%s':$PATH QUORATE_PD=127.0.0.1:%d
        export QUORATE_JAVA_OPTS="${QUORATE_JAVA_OPTS:-} -Dquorate.process.attached=true"
        """, Path.of("..").toAbsolutePath().normalize(), port + 2);
  }

  /** The start of a store's line in {@code store list}. */
  private String row(int store) {
    return "(?m)^" + store + " +UP +127.0.0.1:" + (port + 10 * (store - 1));
  }

  @Test
  void devNamesItsOwnOptionIfAPortIsInUse() throws IOException {
    try (ServerSocket other = new ServerSocket(port + 2, 0, InetAddress.getLoopbackAddress())) {
      Result refused = quorate("dev --port " + port);
      assertThat(refused.exitCode).isEqualTo(ExitCode.NOT_STARTED);
      assertThat(refused.text)
          .contains("port " + other.getLocalPort(), "--port")
          .doesNotContain("--listen");
    }
  }

  @Test
  void aRestartedServerIsReadyOnlyWithItsPlacementDriver() {
    String start = "cluster start --dir " + cluster() + " --timeout 3m";
    succeeds(start + " --servers --pds 3 --base-port " + port);
    new ClusterHost(cluster()).process("server-3").stop(Duration.ZERO);

    try (QuorateClient client = QuorateClient.open(ClientConfig.of("127.0.0.1:" + port))) {
      assertThat(succeeds(start)).contains("1 of 3 processes started");
      assertThat(client.placement().stores().join().getPlacementMembersList())
          .hasSize(3)
          .allMatch(MemberStatus::getUp);
    }
    assertThat(cluster().resolve("server-3.log")).content().contains("connected to pd: pd=");
  }

  @Test
  void aClusterOfProcessesGrowsAndRefusesAStoreWithoutItsKeyAtOnce() throws IOException {
    String options = " --dir " + cluster() + " --timeout 3m";
    String pd = " --pd 127.0.0.1:" + (port + 2);
    assertThat(quorate("cluster add" + options).text).contains("no running cluster found");
    succeeds("cluster start --stores 2 --replicas 1 --split-even 6 --base-port " + port + options);
    assertThat(succeeds("cluster add --json" + options))
        .contains("\"added\":[\"store-3\"]", "\"balanced\":true");
    String stores = succeeds("store list" + pd);
    for (int store = 1; store <= 3; store++) {
      assertThat(stores).containsPattern(row(store) + " +\\S+ +[1-3] ");
    }

    Path other = Files.writeString(directory.resolve("other-key"), "7".repeat(64));
    for (String key : new String[] {"", " --cluster-key " + other}) {
      Result refused =
          quorate("store run --listen 127.0.0.1:0 --peer-listen 127.0.0.1:0 --data-dir "
              + directory.resolve("stranger") + pd + key);
      assertThat(refused.exitCode).isEqualTo(ExitCode.NOT_STARTED);
      assertThat(refused.text).contains("rejected this store", "--cluster-key");
    }

    succeeds("store drain 3 --wait" + pd);
    new ClusterHost(cluster()).process("store-3").stop(Duration.ZERO);
    assertThat(succeeds("cluster status --dir " + cluster())).contains("not running (retired)");
    succeeds("cluster stop --dir " + cluster());
    assertThat(succeeds("cluster start" + options))
        .contains("3 of 4 processes started; retired: store-3;");

    succeeds("cluster stop --dir " + cluster());
    assertThat(quorate("cluster add" + options).text).contains("start it first");
    assertThat(cluster().resolve("store-4.properties")).doesNotExist();
  }
}
