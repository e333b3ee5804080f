package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.exit.ExitCode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.archive.ArchiveCheck;
import io.quorate.datamove.archive.ArchiveCheck.Range;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.S3Server;
import io.quorate.datamove.storage.StorageException;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backup, archive and restore with an S3 server, by the commands. The archiving process is killed
 * in between.
 */
class S3IT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ARCHIVE = "s3://" + S3Server.BUCKET + "/archive";

  @TempDir
  Path directory;

  private S3Server server;

  @BeforeEach
  void start() throws Exception {
    server = new S3Server(directory);
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  private String quorate(int exitCode, String... arguments) {
    StringWriter out = new StringWriter();
    int ended = Quorate.execute(
        new PrintWriter(out, true), new PrintWriter(out, true), withEndpoint(arguments));
    assertThat(ended).as("%s: %s", List.of(arguments), out).isEqualTo(exitCode);
    return out.toString();
  }

  private String[] withEndpoint(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    line.add("--s3-endpoint=" + server.endpoint());
    return line.toArray(String[]::new);
  }

  /** Starts the archive as a process of its own. */
  private Process archive(EmbeddedCluster cluster) throws Exception {
    List<String> line = ChildJvm.command(
        S3Server.jvmOptions(directory),
        List.of(withEndpoint("archive", ARCHIVE, "--pd=" + cluster.pdAddresses())));
    // The test's own standard input and output are the build's channel to its JVM.
    return new ProcessBuilder(line)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static long write(QuorateClient client, int from) {
    long revision = 0;
    for (int i = from; i < from + 50; i++) {
      revision = client
          .put(Bytes.utf8("key-" + i % 70), Bytes.utf8("value " + i))
          .join()
          .revision();
    }
    return revision;
  }

  private static List<KeyValue> state(QuorateClient client, long revision) {
    return client
        .snapshotAt(revision)
        .range(KeyRange.ALL, RangeOptions.DEFAULT)
        .join()
        .kvs();
  }

  /** Waits until the archive has a revision, and returns what can be restored. */
  private static List<Range> awaitArchived(FileStorage archive, long revision) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(
            e -> e instanceof BackupException || e instanceof StorageException.Missing)
        .until(
            () -> ArchiveCheck.run(archive).restorable(),
            ranges -> ranges.stream().anyMatch(range -> range.to() >= revision));
  }

  @Test
  void aKilledArchiveLosesNothingAndIsRestored() throws Exception {
    FileStorage archive = server.storage("archive");
    try (EmbeddedCluster cluster =
        EmbeddedCluster.builder().stores(1).splitKeys("key-3").start()) {
      QuorateClient client = cluster.client();
      String pd = "--pd=" + cluster.pdAddresses();
      long backedUp = write(client, 0);
      quorate(ExitCode.OK, "backup", "s3://" + S3Server.BUCKET + "/daily/1", pd);
      assertThat(quorate(ExitCode.REFUSED, "backup", "s3://" + S3Server.BUCKET + "/daily/1", pd))
          .contains("is not empty");

      Process killed = archive(cluster);
      awaitArchived(archive, 1);
      long first = write(client, 50);
      awaitArchived(archive, first);
      write(client, 100);
      killed.destroyForcibly().waitFor();
      long missed = write(client, 150);
      Thread second = new Thread(() -> quorate(ExitCode.OK, "archive", ARCHIVE, pd));
      second.start();
      try {
        assertThat(awaitArchived(archive, missed)).as("no gap").hasSize(1);
      } finally {
        second.interrupt();
        second.join();
      }
      assertThat(quorate(ExitCode.OK, "archive", "verify", ARCHIVE)).contains("restorable: ");

      restored(client, backedUp, first);
    }
  }

  private void restored(QuorateClient from, long backedUp, long archived) {
    try (EmbeddedCluster other = EmbeddedCluster.builder().stores(1).start()) {
      String pd = "--pd=" + other.pdAddresses();
      quorate(ExitCode.OK, "restore", "s3://" + S3Server.BUCKET + "/daily/1", pd);
      assertThat(other.client().range(KeyRange.ALL).join().kvs())
          .isEqualTo(state(from, backedUp))
          .isNotEmpty();
      String revision = "--to-revision=" + archived;
      quorate(ExitCode.OK, "restore", ARCHIVE, revision, "--prefix=key", "--into-prefix=old", pd);
      assertThat(other.client().range(KeyRange.prefix(Bytes.utf8("old"))).join().kvs())
          .extracting(KeyValue::value)
          .isEqualTo(state(from, archived).stream().map(KeyValue::value).toList())
          .isNotEmpty();
    }
  }
}
