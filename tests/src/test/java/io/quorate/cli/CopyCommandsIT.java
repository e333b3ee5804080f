package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.cli.exit.ExitCode;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import java.io.FilterWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that copy data, with files of released versions and with outputs that fail. */
class CopyCommandsIT {
  private static final Path RELEASED = Path.of("src/test/resources/released");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static EmbeddedCluster cluster;

  @TempDir
  Path directory;

  private record Ended(int exitCode, String out, String err) {
    String ok() {
      assertThat(exitCode).as(err).isZero();
      return out;
    }
  }

  @BeforeAll
  static void start() {
    cluster = EmbeddedCluster.builder().stores(1).splitKeys("k/5").start();
    IntStream.range(0, 10)
        .forEach(i -> cluster
            .client()
            .put(Bytes.utf8("k/" + i), Bytes.utf8("v".repeat(300_000)))
            .join());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Ended quorate(java.io.Writer out, Object... arguments) {
    StringWriter err = new StringWriter();
    int exitCode = Quorate.execute(
        new PrintWriter(out, true),
        new PrintWriter(err, true),
        Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    return new Ended(exitCode, out.toString(), err.toString());
  }

  private static Ended on(EmbeddedCluster target, Object... arguments) {
    return quorate(
        new StringWriter(),
        Stream.concat(Stream.of(arguments), Stream.of("--pd", target.pdAddresses()))
            .toArray());
  }

  /**
   * Each directory has what that version wrote, and in {@code keys.json} its output of {@code range
   * --json --hex}.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "fedf471/backup",
        "fedf471/snapshot",
        "f29f8852/backup",
        "f29f8852/snapshot",
        "f29f8852/archive"
      })
  void filesOfReleasedVersionsAreRestoredWhole(String name) throws Exception {
    Path source = RELEASED.resolve(name);
    assertThat(quorate(new StringWriter(), "verify", source).ok()).startsWith("restorable: ");
    try (EmbeddedCluster target = EmbeddedCluster.builder().stores(1).start()) {
      Ended restore = on(target, "restore", source);
      assertThat(restore.ok()).contains("5 keys and 2 leases of revision 15");
      assertThat(restore.err).contains("without users and roles");
      assertThat(keys(on(target, "range", "--json", "--hex").ok()))
          .isEqualTo(keys(Files.readString(source.resolveSibling("keys.json"))));
      assertThat(target.client().leases().list().join().stream()
              .map(id -> target.client().leases().timeToLive(id, false).join().grantedTtlSeconds()))
          .containsExactlyInAnyOrder(
              name.endsWith("snapshot") ? new Long[] {600L, 600L} : new Long[] {3_000L, 4_000L});
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"jsonl", "csv"})
  void anExportedRangeIsImportedOnce(String format) throws IOException {
    String exported = on(cluster, "range", "k/", "--prefix", "--format", format).ok();
    Path file = Files.writeString(directory.resolve("keys." + format), exported);
    try (EmbeddedCluster target = EmbeddedCluster.builder().stores(1).start()) {
      assertThat(on(target, "import", file).ok()).startsWith("imported 10 keys");
      assertThat(on(target, "import", file).ok()).startsWith("imported 10 keys");
      on(target, "put", "k/3", "other").ok();
      assertThat(on(target, "import", file).err).contains("a key exists with another value: k/3;");
      assertThat(on(target, "import", file, "--resume").exitCode).isEqualTo(ExitCode.REFUSED);
      assertThat(on(target, "import", file, "--existing", "skip", "--json").ok().strip())
          .isEqualTo("{\"keys\":9,\"skipped\":1}");
      on(target, "import", file, "--existing", "replace").ok();
      assertThat(on(target, "import", file, file, "--resume").err)
          .contains("k/0 occurs more than once (keys." + format + ", line ");
      assertThat(on(target, "import", file, "--resume").ok()).startsWith("imported 10 keys");
      assertThat(on(target, "range", "--format", format).ok()).isEqualTo(exported);
    }
  }

  @Test
  void aFailureAfterTheFirstWriteHasItsOwnExitCode() throws IOException {
    // Each value fills a batch, and the second one meets another value.
    String value = "v".repeat(600_000);
    Path file =
        Files.writeString(directory.resolve("two.csv"), "key,value\na," + value + "\nb," + value);
    try (EmbeddedCluster target = EmbeddedCluster.builder().stores(1).start()) {
      on(target, "put", "b", "other").ok();
      // It has no effect on this command, and is still accepted.
      on(target, "lease", "list", "--hex").ok();

      assertThat(on(target, "import", file).exitCode).isEqualTo(ExitCode.USAGE);
      assertThat(on(target, "get", "a").exitCode).isEqualTo(ExitCode.NO);
      Ended partial = on(target, "import", file, "--resume", "--parallel", "1");
      assertThat(partial.exitCode).as(partial.err).isEqualTo(ExitCode.PARTIAL);

      Path backup = directory.resolve("backup-of-others");
      on(cluster, "backup", backup).ok();
      assertThat(on(target, "restore", backup).exitCode).isEqualTo(ExitCode.REFUSED);
      Ended restore = on(target, "restore", backup, "--resume");
      assertThat(restore.exitCode).as(restore.err).isEqualTo(ExitCode.REFUSED);
    }
  }

  private static JsonNode keys(String range) throws IOException {
    JsonNode kvs = JSON.readTree(range).get("kvs");
    kvs.forEach(kv -> ((ObjectNode) kv).remove("lease_hex"));
    return kvs;
  }

  @Test
  void anArchiveWithoutTheRequestedStateIsRefused() throws IOException {
    Path archive = RELEASED.resolve("f29f8852/archive");
    Ended late =
        on(cluster, "restore", archive, "--to-time", "2100-01-01T00:00:00Z", "--prefix", "plain");
    assertThat(late.exitCode).isEqualTo(ExitCode.REFUSED);
    assertThat(late.err).contains("the archive ends at");

    // A copy in which the file after the base backup is missing.
    Files.createDirectory(directory.resolve("base-1"));
    for (String file : List.of("base-1/manifest.json", "base-1/keys-000001.qbk")) {
      Files.copy(archive.resolve(file), directory.resolve(file));
    }
    Files.copy(archive.resolve("changes-9.open"), directory.resolve("changes-12.open"));
    assertThat(quorate(new StringWriter(), "verify", directory).exitCode).isEqualTo(ExitCode.NO);
    assertThat(on(cluster, "restore", directory, "--prefix", "plain").err)
        .contains("choose --to-revision");
  }

  @Test
  void rangePrintsSeveralPagesAsOneResult() throws IOException {
    JsonNode all = JSON.readTree(
        on(cluster, "range", "k/", "--prefix", "--json", "--limit", "9").ok());
    assertThat(all.get("count").asInt()).isEqualTo(10);
    assertThat(all.get("more").asBoolean()).isTrue();
    assertThat(all.get("kvs").findValuesAsText("key"))
        .hasSize(9)
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(on(cluster, "range", "k/", "--prefix").ok().lines()).hasSize(10);
    assertThat(on(cluster, "range", "k/", "--prefix", "--keys-only", "--descending", "--limit", "2")
            .ok()
            .lines())
        .containsExactly("k/9", "k/8");
    assertThat(JSON.readTree(on(cluster, "range", "none", "--json").ok()).get("kvs"))
        .isEmpty();
  }

  @Test
  void aFullOutputFailsTheCommandAndLeavesTheCheckpoint() {
    Path checkpoint = directory.resolve("checkpoint");
    for (List<Object> command : List.<List<Object>>of(
        List.of("range"),
        List.of("get", "k/1"),
        List.of("changes", "--copy-only", "--checkpoint-file", checkpoint))) {
      java.io.Writer full = new FilterWriter(new StringWriter()) {
        @Override
        public void flush() throws IOException {
          throw new IOException("No space left on device");
        }
      };
      assertThat(quorate(
                  full,
                  Stream.concat(command.stream(), Stream.of("--pd", cluster.pdAddresses()))
                      .toArray())
              .exitCode)
          .as("%s", command)
          .isEqualTo(ExitCode.OUTPUT_FAILED);
    }
    assertThat(checkpoint).doesNotExist();
  }

  @Test
  void checkpointDoesNotPassDataBufferedInAPipe() throws Exception {
    cluster.client().put(Bytes.utf8("small"), Bytes.EMPTY).join();
    Path checkpoint = directory.resolve("checkpoint");
    Process feed = new ProcessBuilder(ChildJvm.command(
            List.of(),
            List.of(
                "changes",
                "small",
                "--checkpoint-file",
                checkpoint.toString(),
                "--pd",
                cluster.pdAddresses())))
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
    try {
      // Room for the key and its checkpoint, and for at least one later line.
      await().atMost(Duration.ofMinutes(2)).until(() -> feed.getInputStream().available() > 60);
      feed.getInputStream().close();
      assertThat(feed.waitFor(60, TimeUnit.SECONDS)).isTrue();
      assertThat(feed.exitValue()).isEqualTo(ExitCode.OUTPUT_FAILED);
      assertThat(checkpoint).doesNotExist();
    } finally {
      feed.destroyForcibly();
    }
  }

  @Test
  void aCheckpointFileBelongsToOneClusterAndRange() throws IOException {
    Path checkpoint = directory.resolve("checkpoint");
    // As an older version left it.
    Files.writeString(checkpoint, cluster.client().snapshot().join().revision() + "\n");
    assertThat(on(cluster, "changes", "k/1", "--copy-only", "--checkpoint-file", checkpoint)
            .ok())
        .doesNotContain("COPY");
    assertThat(on(cluster, "changes", "k/2", "--copy-only", "--checkpoint-file", checkpoint).err)
        .contains("has changes of the keys");
    try (EmbeddedCluster other = EmbeddedCluster.builder().stores(1).start()) {
      assertThat(on(other, "changes", "k/1", "--copy-only", "--checkpoint-file", checkpoint).err)
          .contains("another cluster");
      Files.delete(checkpoint);
      on(other, "changes", "k/1", "--copy-only", "--checkpoint-file", checkpoint)
          .ok();
    }
  }
}
