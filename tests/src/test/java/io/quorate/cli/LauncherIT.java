package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.exit.ExitCode;
import io.quorate.memory.MemoryBudget;
import io.quorate.testing.StartsProcesses;
import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the real launcher with JVM options of the user. */
@StartsProcesses
class LauncherIT {
  private static final long MB = 1 << 20;

  /** Returns the flags that the JVM used. */
  private static String flags(String options, String... command) throws Exception {
    Launcher.Ended ended =
        Launcher.quorate(Map.of("QUORATE_JAVA_OPTS", options + " -XX:+PrintFlagsFinal"), command);
    assertThat(ended.exitCode()).as(ended.output()).isZero();
    assertThat(ended.output()).contains("Usage: quorate");
    return ended.output().replaceAll(" +", " ");
  }

  /** The JVM ignores class data that does not fit, and other tests then miss their deadlines. */
  @ParameterizedTest
  @ValueSource(strings = {"dev", "backup"})
  void commandsAcceptTheClassDataOfTheTests(String command) throws Exception {
    String options = Launcher.quickStart().get("QUORATE_JAVA_OPTS") + " -Xshare:on";
    assertThat(flags(options, command, "--help")).contains(" SharedArchiveFile = /");
  }

  @Test
  void memoryOptionSizesTheJvm() throws Exception {
    assertThat(flags("", "store", "run", "--memory", "2GiB", "--help"))
        .contains(" MaxHeapSize = " + 798 * MB + " ")
        .contains(" MaxDirectMemorySize = " + 456 * MB + " ")
        .contains(" UseParallelGC = true ")
        .contains(" NewRatio = 3 ");
    assertThat(flags("", "pd", "run", "--memory=384m", "--help"))
        .contains(" MaxHeapSize = " + 138 * MB + " ")
        .contains(" UseSerialGC = true ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "-XX:+UseG1GC | UseG1GC = true | UseParallelGC = false",
        "-XX:+UseSerialGC -Xmx48m | UseSerialGC = true | MaxHeapSize = 50331648",
        "-XX:+UseZGC -Xms1g | UseZGC = true | InitialHeapSize = 1073741824",
        "-XX:MaxRAMPercentage=5 -Xshare:off | MaxRAMPercentage = 5.000000 | UseParallelGC = true",
        "-XX:-ExitOnOutOfMemoryError -Xss1m | ExitOnOutOfMemoryError = false | ThreadStackSize = 1024"
      })
  void optionsOfTheUserWin(String options, String first, String second) throws Exception {
    assertThat(flags(options, "store", "run", "--memory", "704m", "--help"))
        .contains(" " + first + " ")
        .contains(" " + second + " ");
  }

  @Test
  void aGatewayRunsWithinItsMemory() throws Exception {
    // Instead of a placement driver: accepts connections, and says nothing.
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String pd = "127.0.0.1:" + silent.getLocalPort();
      Process gateway = Launcher.start(
          "gateway", "run", "--memory", "256MiB", "--pd", pd, "--listen", "127.0.0.1:0");
      try (BufferedReader output = gateway.inputReader()) {
        List<String> lines = new ArrayList<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
          lines.add(line);
          if (line.endsWith("; ready")) {
            break;
          }
        }
        MemoryBudget budget = MemoryBudget.ofGateway(256 * MB);
        assertThat(String.join("\n", lines))
            .contains("memory divided: total=256MiB heap=" + budget.heap() / MB + "MiB direct="
                + budget.direct() / MB + "MiB other=" + budget.overhead() / MB + "MiB")
            .doesNotContain("exceed")
            .endsWith("; ready");
      } finally {
        gateway.destroy();
        assertThat(gateway.waitFor(60, TimeUnit.SECONDS)).isTrue();
      }
    }
  }

  @Test
  void aTotalThatIsTooSmallIsRefusedWithTheLeast() throws Exception {
    Launcher.Ended ended =
        Launcher.quorate(Map.of(), "store", "run", "--data-dir", "unused", "--memory", "100MiB");
    assertThat(ended.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(ended.output())
        .isEqualTo("quorate: memory of 100 MiB is too small: this process needs at least 384 MiB;"
            + " raise --memory\n");
  }
}
