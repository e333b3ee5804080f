package io.quorate.cli.datamove;

import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.SnapshotFile;
import io.quorate.datamove.Restore;
import io.quorate.datamove.archive.ArchivePoint;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.EtcdSnapshotSource;
import io.quorate.datamove.backup.SnapshotSource;
import io.quorate.datamove.storage.FileStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Options that select a backup, an archive or a snapshot file. Filled in by picocli. */
final class SourceOptions {
  private static final int HEADER_BYTES = 32;
  private static final Pattern DEFAULT_FOLDER = Pattern.compile("default(-0)?");

  @Spec(Spec.Target.MIXEE)
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR|FILE",
      arity = "0..1",
      description =
          "Directory or s3://BUCKET/PREFIX of a backup or an archive, or a snapshot file of Quorate or of etcd 3.4 to 3.6.")
  private Path path = Path.of("");

  @Option(
      names = "--skip-hash-check",
      description =
          "Accept a database of etcd without a checksum, such as a copy of member/snap/db.")
  private boolean skipHashCheck;

  @Mixin
  private StorageOptions storage = new StorageOptions();

  /** Fails like a required parameter if no source is named. */
  void require() {
    if (spec.commandLine().getParseResult().matchedPositionals().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "Missing required parameter: 'DIR|FILE'");
    }
  }

  /**
   * Returns whether the path is {@code COPY/default}. The keys of that namespace are in the copy
   * itself, but each namespace is selected by a folder.
   */
  boolean namesDefault() {
    Path parent = path.getParent();
    if (parent == null
        || !DEFAULT_FOLDER.matcher(String.valueOf(path.getFileName())).matches()
        || Files.isRegularFile(path)) {
      return false;
    }
    return storage.open(path).list().isEmpty()
        && (CopyContents.isBackup(storage.open(parent))
            || ArchiveSource.isArchive(storage.open(parent)));
  }

  private FileStorage place() {
    return storage.open(namesDefault() ? Objects.requireNonNull(path.getParent()) : path);
  }

  /** Returns the place if it contains an archive. */
  Optional<FileStorage> archive() {
    return Files.isRegularFile(path)
        ? Optional.empty()
        : Optional.of(place()).filter(ArchiveSource::isArchive);
  }

  /**
   * Returns what the source restores.
   *
   * @param unknownLeaseTtl for snapshots that do not record the time to live of leases
   */
  CopyContents contents(ArchivePoint point, Duration unknownLeaseTtl) {
    if (Files.isRegularFile(path)) {
      point.requireNone(path);
      return CopyContents.ofOne((name, begun) -> snapshot(unknownLeaseTtl));
    }
    CopyContents all = Restore.contents(place(), point);
    return namesDefault() ? all.onlyDefault() : all;
  }

  private BackupSource snapshot(Duration unknownLeaseTtl) {
    byte[] start = start();
    if (SnapshotFile.isSnapshot(start)) {
      return new SnapshotSource(path, unknownLeaseTtl, this::report);
    }
    if (!EtcdSnapshotSource.isSnapshot(start)) {
      throw new BackupException(
          path + " is not a snapshot of Quorate or etcd: for a backup, give its directory");
    }
    return new EtcdSnapshotSource(path, !skipHashCheck, this::report);
  }

  void report(String progress) {
    spec.commandLine().getErr().println(progress);
  }

  private byte[] start() {
    try (InputStream in = Files.newInputStream(path)) {
      return in.readNBytes(HEADER_BYTES);
    } catch (IOException e) {
      throw new BackupException("cannot read " + path + ": " + e, e);
    }
  }
}
