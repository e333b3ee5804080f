package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.chart.Sample;
import io.quorate.cli.Quorate;
import io.quorate.cli.exit.ExitCode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code quorate bench ycsb} on a cluster of two regions. Each test has its own keys. */
@Timeout(300)
class YcsbRunIT {
  /** All kinds of operations on YCSB's standard record, with a check of each value that is read. */
  static final String MIXED = """
      recordcount=200
      operationcount=400
      threadcount=8
      readproportion=0.2
      updateproportion=0.2
      insertproportion=0.2
      scanproportion=0.2
      readmodifywriteproportion=0.2
      maxscanlength=20
      requestdistribution=zipfian
      dataintegrity=true
      """;

  @SuppressWarnings("NullAway.Init")
  private static EmbeddedCluster cluster;

  @TempDir
  private Path directory;

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).splitKeys("user5").start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Executes a command, checks its exit code, and returns all its output. */
  static String quorate(int exitCode, String words, Object... more) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    String[] arguments = Stream.concat(Stream.of(words.split(" ")), Stream.of(more))
        .map(Object::toString)
        .toArray(String[]::new);
    assertThat(Quorate.execute(out, out, arguments)).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  private static String ycsb(int exitCode, String words, Object... more) {
    return quorate(
        exitCode, "bench ycsb --timeout=60s --pd=" + cluster.pdAddresses() + " " + words, more);
  }

  private Path file(String content) throws IOException {
    return Files.writeString(directory.resolve("workload"), content);
  }

  private static List<KeyValue> keys(QuorateClient client, String prefix) {
    return client
        .blocking()
        .range(KeyRange.prefix(Bytes.utf8(prefix)), RangeOptions.DEFAULT)
        .kvs();
  }

  /** The settings of YCSB's six files, as an editor on Windows saves them. */
  @ParameterizedTest
  @CsvSource(textBlock = """
      a, 0.5,  0.5,  0,    0,    0,   zipfian, read update
      b, 0.95, 0.05, 0,    0,    0,   zipfian, read update
      c, 1,    0,    0,    0,    0,   zipfian, read
      d, 0.95, 0,    0,    0.05, 0,   latest,  insert read
      e, 0,    0,    0.95, 0.05, 0,   zipfian, insert scan
      f, 0.5,  0,    0,    0,    0.5, zipfian, read read-modify-write
      """)
  void runsTheSixWorkloadsFromFiles(
      String name,
      String read,
      String update,
      String scan,
      String insert,
      String modify,
      String distribution,
      String kinds)
      throws IOException {
    Path file = file(String.join(
        " \r\n",
        "\ufeff# Workload " + name,
        "   recordcount=100",
        "operationcount=400",
        "workload=site.ycsb.workloads.CoreWorkload",
        "readallfields=true",
        "readproportion=" + read,
        "updateproportion=" + update,
        "scanproportion=" + scan,
        "insertproportion=" + insert,
        "readmodifywriteproportion=" + modify,
        "requestdistribution=" + distribution,
        "maxscanlength=100"));

    String output = ycsb(0, "--async -threads 8 -p status=false -p table=" + name + " -P", file);

    assertThat(output.substring(output.indexOf("-- run")).lines())
        .filteredOn(line -> line.matches("[a-z-]+ +\\d+ .*"))
        .map(line -> line.split(" ", 2)[0])
        .containsExactly(kinds.split(" "));
    assertThat(keys(cluster.client(), name + "/user"))
        .hasSizeGreaterThanOrEqualTo(100)
        .allSatisfy(kv -> assertThat(RecordCodec.decode(kv.value().unsafeArray()))
            .hasSize(10)
            .allSatisfy((field, value) -> assertThat(value).hasSize(100)));
  }

  @Test
  void twoMachinesLoadANamespaceAndScansStayWithinTheRecords() throws IOException {
    cluster.client().namespaces().create("shop").join();
    Path file = file(MIXED);
    Path page = directory.resolve("run.html");
    try (QuorateClient shop = cluster.client().namespace("shop")) {
      Stream.of("users/alice", "visits")
          .forEach(key -> shop.blocking().put(Bytes.utf8(key), Bytes.utf8("1")));

      ycsb(0, "load --async --namespace shop -p insertcount=120 -P", file);
      assertThat(keys(shop, "user")).hasSize(121);
      ycsb(0, "load --namespace shop -p insertstart=120 -P", file);
      assertThat(keys(shop, "user")).hasSize(201);
    }
    String run = ycsb(0, "run --namespace shop -target 200 -P", file, "--html", page);

    assertThat(run)
        .contains("\nverify ", "\nscan ", " of 400 operations")
        .doesNotContain("-- load");
    assertThat(keys(cluster.client(), "user")).isEmpty();
    Path both = directory.resolve("both.html");
    quorate(0, "bench chart --html", both, page, page);
    assertThat(ResultPage.read(both)).hasSize(2).allSatisfy(result -> {
      assertThat(result.rate()).anyMatch(sample -> sample.value() > 0);
      assertThat(result.stores()).containsExactly(new Sample(0, 1));
      assertThat(result.table()).contains("each update: a get and a put\n");
      assertThat(result.settings())
          .containsAllEntriesOf(Map.of("target", "200", "client", "Quorate's SDK, YCSB's threads"));
    });
  }

  @Test
  void oneCommandRunsAllWorkloadsAndGivesOnePage() throws IOException {
    Path page = directory.resolve("all.html");

    String output =
        ycsb(0, "--workload all --records 100 --operations 300 -p table=all --html", page);

    assertThat(output)
        .containsOnlyOnce("-- load")
        .containsPattern("(?s)-- rates.*\nE by Quorate's SDK +[1-9]");
    assertThat(ResultPage.read(page))
        .map(run -> run.name().charAt(0))
        .containsExactly('A', 'B', 'C', 'F', 'D', 'E');
    assertThat(page).content().containsPattern("<h2>Rates</h2>\n<pre>run .*\nA by .* [1-9]");
    int inserts = Pattern.compile("\ninsert +(\\d+)")
        .matcher(output)
        .results()
        .mapToInt(row -> Integer.parseInt(row.group(1)))
        .sum();
    assertThat(keys(cluster.client(), "all/"))
        .as("no insert overwrites a record")
        .hasSize(inserts);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-s", "--async"})
  void aWarmUpPrecedesTheOperationsOfAFile(String client) throws IOException {
    Path file =
        file("recordcount=20\noperationcount=50\nreadproportion=1\nupdateproportion=0\ntable=warm");
    assertThat(ycsb(0, client + " --warmup 1 -P", file)).containsPattern("\nread +50 ");
  }

  @Test
  void manyThreadsShareALowRate() {
    assertThat(ycsb(
            0, "--workload c --records 20 --operations 100 -threads 256 -target 100 -p table=slow"))
        .containsPattern("\nread +100 .*\n(\\d\\d?|10[01]) operations per second");
  }

  @Test
  void aRunInOneOfSeveralRegionsPrintsAWarning() {
    String run = "--async --workload c --records 50 --operations 5 ";
    assertThat(ycsb(0, run + "-p table=apart")).containsOnlyOnce("all records are in one of");
    cluster.client().namespaces().create("single").join();
    assertThat(ycsb(0, run + "--namespace single")).doesNotContain("all records are in one of");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-s", "--async"})
  void theCauseOfFailuresIsPrintedOnce(String client) {
    ycsb(0, "load --async --records 20 -p table=wrong");
    assertThat(
            ycsb(
                ExitCode.NO,
                client
                    + " run --workload c --records 20 --operations 40 -p table=wrong -p dataintegrity=true"))
        .contains("failed: 40")
        .containsOnlyOnce("wrong value");
  }

  @Test
  void aRunWithoutItsLoadFails() {
    String run = "run --async --operations 5 -p table=none --workload c";
    assertThat(ycsb(ExitCode.NO, run)).contains("read failed: 5").containsOnlyOnce(Records.MISSING);
    assertThat(ycsb(ExitCode.NO, run.replace("--async ", "")))
        .contains("read failed: 5", "\n0 operations per second")
        .containsOnlyOnce(Records.MISSING);
    assertThat(ycsb(ExitCode.NO, run + " -p readproportion=0 -p scanproportion=1"))
        .contains("scan failed: 5");
  }

  @Test
  void whatCannotBeAppliedIsRefusedBeforeTheLoad() {
    Map.of(
            "-p scanproprtion=0",
            "'scanproprtion' is not a property",
            "--async -p spin.sleep=true",
            "'spin.sleep' cannot be applied with --async",
            "--async --json",
            "--json: 'exporter' must be",
            "load -t",
            "choose load or run",
            "--db-path x",
            "--db-path needs --db",
            "--etcd " + cluster.pdAddresses(),
            "'quorate.pd' cannot be applied with --etcd")
        .forEach((options, message) ->
            assertThat(ycsb(ExitCode.USAGE, "-p table=refused " + options)).contains(message));
    assertThat(keys(cluster.client(), "refused")).isEmpty();
  }
}
