package io.quorate.bench.ycsb;

import static io.quorate.bench.ycsb.YcsbRunIT.MIXED;
import static io.quorate.bench.ycsb.YcsbRunIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.exit.ExitCode;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.testing.EtcdProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import site.ycsb.BasicDB;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/** Runs YCSB by etcd's API, by other bindings, and from YCSB's own command line. */
@Timeout(300)
class YcsbBindingsIT {
  static final String BASIC_RUN =
      "bench ycsb run -db site.ycsb.BasicDB -p basicdb.verbose=false --workload c -threads 1";

  @TempDir
  private Path directory;

  @Test
  void runsAgainstEtcd() throws IOException {
    assumeTrue(EtcdProcess.installed().isPresent());
    Path file = Files.writeString(directory.resolve("workload"), MIXED);
    try (EtcdProcess etcd =
        EtcdProcess.start(EtcdProcess.installed().orElseThrow(), directory, FreePorts.take(2))) {
      String ycsb = "bench ycsb --timeout=60s --etcd http://" + etcd.address();
      quorate(0, ycsb + " load --async -P", file);
      assertThat(quorate(0, ycsb + " run -P", file)).contains("\nverify ", "\nscan ");
    }
  }

  @Test
  void allClientsLogInAndShareTheRecords() throws Exception {
    Path ycsb = directory.resolve("ycsb");
    Files.createDirectories(ycsb.resolve("workloads"));
    Path file = Files.writeString(
        ycsb.resolve("workloads/workloada"), MIXED + "workload=" + YcsbProperties.CORE_WORKLOAD);
    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).clusterKey(ClusterKey.random()).start()) {
      String pd = "--timeout=60s --pd=" + cluster.pdAddresses();
      quorate(0, "user add root:secret " + pd);
      quorate(0, "user grant-role root root " + pd);
      quorate(0, "auth enable " + pd);

      assertThat(quorate(ExitCode.REFUSED, "bench ycsb load --user root:wrong " + pd))
          .contains("wrong user name or password");
      assertThat(runDocumentedCommand(ycsb, cluster.pdAddresses()))
          .contains("[INSERT], Return=OK, 200");
      String run = "bench ycsb run --async --user root:secret ";
      quorate(0, run + pd + " -P", file);
      quorate(0, run + "--timeout=60s --etcd " + cluster.storeAddress(1) + " -P", file);
    }
  }

  /** Runs the manual's command for an unmodified YCSB, with the directories of both archives. */
  private String runDocumentedCommand(Path ycsb, String pd) throws Exception {
    Path quorate = directory.resolve("quorate");
    link("bench/target/lib", "{core-0,htrace,jackson}*.jar", ycsb.resolve("lib"));
    link("cli/target/lib", "*.jar", quorate.resolve("lib"));
    link("cli/target", "quorate-cli-*[0-9].jar", quorate.resolve("lib"));
    link("bench/target/binding", "*.jar", quorate.resolve("lib"));
    link("cli/target/lib", "HdrHistogram*.jar", ycsb.resolve("lib"));
    Matcher command = Pattern.compile("(?s)```sh\n(java -cp .*?)```")
        .matcher(Files.readString(Path.of("..", "docs", "ycsb.md")));
    assertThat(command.find()).isTrue();
    Path output = directory.resolve("output");
    ProcessBuilder shell = new ProcessBuilder(
            "sh", "-c", "exec " + command.group(1).replace("127.0.0.1:2379", pd))
        .redirectErrorStream(true)
        .redirectOutput(output.toFile());
    String java = Path.of(System.getProperty("java.home"), "bin").toString();
    shell
        .environment()
        .putAll(Map.of(
            "YCSB_HOME",
            ycsb.toString(),
            "QUORATE_HOME",
            quorate.toString(),
            "QUORATE_USER",
            "root:secret",
            "JAVA_TOOL_OPTIONS",
            "-XX:TieredStopAtLevel=1",
            "PATH",
            java + File.pathSeparator + System.getenv("PATH")));
    Process process = shell.start();
    try {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }

  private static void link(String from, String glob, Path to) throws IOException {
    Files.createDirectories(to);
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of("..", from), glob)) {
      for (Path jar : jars) {
        Files.createSymbolicLink(to.resolve(jar.getFileName()), jar.toAbsolutePath());
      }
    }
  }

  /** BasicDB returns no fields, so every check fails. */
  @Test
  void aStoppedRunLeavesItsTableAndPageWithTheWrongValues() throws Exception {
    Path page = directory.resolve("page.html");
    Path output = directory.resolve("output");
    String command = "../quorate " + BASIC_RUN
        + " --operations 0 --seconds 200 --rate 20 -p dataintegrity=true --db-jvm-option=-XX:TieredStopAtLevel=1 --html";
    Process run = new ProcessBuilder(
            Stream.concat(Stream.of(command.split(" ")), Stream.of(page.toString()))
                .toList())
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Files.readString(output).contains(" per second"));
    } finally {
      run.destroy();
    }
    assertThat(run.waitFor()).isNotZero();
    assertThat(output).content().containsPattern("\nread +[1-9]").contains("verify failed: ");
    assertThat(ResultPage.read(page).get(0).table()).containsPattern("\nread +[1-9]");
  }

  @Test
  void eightThreadsHoldScansOfEightyMegabytes() throws Exception {
    Path output = directory.resolve("output");
    String command =
        "../quorate bench ycsb run --workload e --operations 8 -threads 8 -p insertproportion=0"
            + " --db-jvm-option=-XX:TieredStopAtLevel=1 --db-path target/test-classes:../bench/target/lib/* -db "
            + LargeScans.class.getName();
    Process run = new ProcessBuilder(command.split(" "))
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
    try {
      assertThat(run.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      run.destroy();
    }
    assertThat(output).content().containsPattern("\nscan +8 ");
  }

  /** Completes eight scans when all of them have their results. */
  public static final class LargeScans extends BasicDB {
    private static final CountDownLatch FILLED = new CountDownLatch(8);

    // YCSB's interface requires the legacy collections.
    @SuppressWarnings({"JdkObsolete", "NonApiType"})
    @Override
    public Status scan(
        String table,
        String key,
        int count,
        Set<String> fields,
        Vector<HashMap<String, ByteIterator>> result) {
      for (int i = 0; i < 800; i++) {
        result.add(new HashMap<>(Map.of("field0", new ByteArrayByteIterator(new byte[100_000]))));
      }
      FILLED.countDown();
      try {
        return FILLED.await(30, TimeUnit.SECONDS) && result.size() == 800
            ? Status.OK
            : Status.ERROR;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Status.ERROR;
      }
    }
  }
}
