package io.quorate.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The unpacked archive, without a checkout around it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsProcesses
class ArchiveIT {
  private UnpackedArchive archive;

  @BeforeAll
  void unpack(@TempDir Path directory) throws Exception {
    archive = UnpackedArchive.in(directory).readOnly();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(archive.root())) {
      return all.map(archive.root()::relativize).sorted().toList();
    }
  }

  @Test
  void containsTheDocumentedFiles() throws Exception {
    assertThat(files())
        .contains(
            Path.of("bin/quorate"),
            Path.of("README.md"),
            Path.of("CHANGELOG.md"),
            Path.of("docs/README.md"),
            Path.of("conf/server.properties"),
            Path.of("conf/pd.properties"),
            Path.of("conf/store.properties"),
            Path.of("conf/gateway.properties"),
            Path.of("completion/quorate"),
            Path.of("completion/_quorate"),
            Path.of("systemd/quorate-server.service"),
            Path.of("systemd/quorate-pd.service"),
            Path.of("systemd/quorate-store.service"));
    assertThat(Files.isExecutable(archive.root().resolve("bin/quorate"))).isTrue();
  }

  @Test
  void containsNoPagesForContributors() throws Exception {
    assertThat(files())
        .contains(Path.of("docs/guarantees.md"), Path.of("docs/cluster.svg"))
        .doesNotContain(
            Path.of("docs/architecture.md"),
            Path.of("docs/decisions"),
            Path.of("docs/jraft.md"),
            Path.of("docs/protocols"),
            Path.of("docs/testing.md"));
  }

  @Test
  void jarsOfToolsAreApartAndUnusedOnesAreAbsent() throws Exception {
    List<String> files = files().stream().map(Path::toString).toList();
    for (String tool : List.of("kafka-clients", "s3-", "jackson-core-asl", "quorate-bench")) {
      assertThat(files)
          .anyMatch(file -> file.startsWith("lib/tools/" + tool))
          .noneMatch(file -> file.startsWith("lib/" + tool));
    }
    assertThat(files)
        .noneMatch(
            file -> file.matches(".*/(bolt|hessian|netty-all|jmh|quorate-lab|quorate-history)-.*"));
    for (String list : List.of("THIRD-PARTY.txt", "sbom.json")) {
      assertThat(archive.root().resolve(list))
          .content()
          .contains("jraft-core", "kafka-clients")
          .doesNotContain("junit-jupiter-engine", "jmh-core", "quorate-lab", "quorate-history");
    }
  }

  @Test
  void soaksAndExperimentsNeedACheckout() throws Exception {
    assertThat(archive.quorate("--help").output()).contains("  bench ").doesNotContain("soak");
    assertThat(archive.quorate("bench", "--help").output())
        .contains("  ycsb", "  chart", "  load", "  control-plane")
        .doesNotContain("growth", "For work on Quorate itself");
    for (String line : List.of("soak --dir nowhere", "soak-watch", "bench growth")) {
      UnpackedArchive.Ended ended = archive.quorate(line.split(" ", -1));
      assertThat(ended.exitCode()).as(line).isEqualTo(2);
      assertThat(ended.output().lines()).singleElement().asString().contains("a checkout of");
    }
  }

  /** Class data of a rehearsal with more jars would not be valid for servers. */
  @Test
  void rehearsalNeedsNoJarsOfTools() throws Exception {
    Process process = new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            archive.root().resolve("lib") + "/*",
            "io.quorate.cli.Quorate",
            "rehearse",
            "--help")
        .redirectErrorStream(true)
        .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  @Test
  void localClusterServesFromAReadOnlyDirectoryAndLeavesNothingThere() throws Exception {
    List<Path> before = files();
    try (UnpackedArchive.Server dev = archive.start("dev", "--port", "0")) {
      String pd = dev.awaitReady().replaceAll(".*--pd (\\S+); ready", "$1");
      assertThat(archive.quorate("put", "greeting", "hello", "--pd", pd).exitCode())
          .isZero();
      assertThat(archive.quorate("get", "greeting", "--pd", pd).output())
          .isEqualToIgnoringNewLines("hello");
      UnpackedArchive.Ended bench = archive.quorate(
          "bench",
          "ycsb",
          "--workload",
          "a",
          "--records",
          "1000",
          "--operations",
          "1000",
          "--pd",
          pd);
      assertThat(bench.exitCode()).as(bench.output()).isZero();
      assertThat(dev.stop()).as("ended by SIGTERM").isEqualTo(143);
    }
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void completionIsAcceptedByBash() throws Exception {
    Process bash = new ProcessBuilder(
            "bash",
            "-c",
            ". completion/quorate && COMP_WORDS=(quorate reg) COMP_CWORD=1"
                + " && _complete_quorate && echo \"${COMPREPLY[*]}\"")
        .directory(archive.root().toFile())
        .redirectErrorStream(true)
        .start();
    assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .isEqualTo("region\n");
  }
}
