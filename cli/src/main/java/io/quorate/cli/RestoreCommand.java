package io.quorate.cli;

import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.archive.PrefixRestore;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.model.Bytes;
import io.quorate.raft.storage.NativeLibrary;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate restore}. */
@Command(
    name = "restore",
    description = {
      "Restores a backup into a new cluster. Keys keep their revisions and versions, and new revisions start above them.",
      "No client may write to the cluster during the restore.",
      "From an archive, --prefix restores some keys into a cluster that is in use. They get new revisions."
    })
final class RestoreCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR|FILE",
      description =
          "Directory or s3://BUCKET/PREFIX of a complete backup or of an archive, or a snapshot file saved by etcdctl.")
  private Path directory = Path.of("");

  @Mixin
  private TransferOptions transfer = new TransferOptions();

  @Mixin
  private StorageOptions storage = new StorageOptions();

  @Option(names = "--resume", description = "Continue an interrupted restore of the same backup.")
  private boolean resume;

  @Option(
      names = "--to-revision",
      paramLabel = "REV",
      defaultValue = "0",
      description = "Revision of an archive. Default: the last one.")
  private long revision;

  @Option(
      names = "--to-time",
      paramLabel = "TIME",
      description =
          "The last revision of an archive at this time, for example 2026-03-01T12:30:00Z, by the clock of the archiving host.")
  private @Nullable Instant time;

  @Option(
      names = "--prefix",
      paramLabel = "KEY",
      description = "Restore only keys with this prefix, into a cluster that has none of them.")
  private @Nullable String prefix;

  @Option(
      names = "--into-prefix",
      paramLabel = "KEY",
      description = "Replace the prefix of the restored keys by this one.")
  private @Nullable String intoPrefix;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    boolean isFile = Files.isRegularFile(directory);
    FileStorage from = storage.open(directory);
    if (!isFile && ArchiveSource.isArchive(from)) {
      if (resume && revision == 0) {
        throw new IllegalArgumentException(
            "--resume needs --to-revision with the revision that the first run printed: the archive may have grown");
      }
      // RocksDB's own loader leaves a copy of its library behind if the process is killed.
      NativeLibrary.load(Path.of(System.getProperty("java.io.tmpdir")));
      long to = time == null ? revision : ArchiveSource.revisionAt(from, time);
      try (ArchiveSource archive = ArchiveSource.at(from, to)) {
        spec.commandLine()
            .getErr()
            .println("restoring revision " + archive.manifest().revision());
        return restore(archive);
      }
    }
    if (revision != 0 || time != null || prefix != null) {
      throw new IllegalArgumentException(
          "--to-revision, --to-time and --prefix need an archive; " + from + " is none");
    }
    return restore(isFile ? new SnapshotSource(directory) : BackupStore.open(from));
  }

  private int restore(BackupSource source) {
    int parallel = transfer.parallel();
    PrintWriter err = spec.commandLine().getErr();
    if (prefix != null) {
      Bytes from = cluster.bytes(prefix);
      Bytes into = intoPrefix == null ? from : cluster.bytes(intoPrefix);
      long keys = cluster.withClient(client -> new PrefixRestore(client, source, from, into).run());
      long of = source.manifest().revision();
      output.print(
          Map.of("revision", of, "keys", keys),
          out -> out.println("restored " + keys + " keys of revision " + of));
      return ExitCode.OK;
    }
    if (intoPrefix != null) {
      throw new IllegalArgumentException("--into-prefix needs --prefix");
    }
    RestoreLoop.Restored restored = cluster.withClient(client ->
        new RestoreLoop(client, source, parallel, transfer.rate(), resume, err::println).run());
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("revision", restored.revision());
    json.put("keys", restored.keys());
    json.put("leases", restored.leases());
    output.print(
        json,
        out -> out.println("restored " + restored.keys() + " keys and " + restored.leases()
            + " leases of revision " + restored.revision()));
    return ExitCode.OK;
  }
}
