package io.quorate.datamove.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.BackupRecords;
import io.quorate.client.backup.SnapshotFile;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot file, which {@code etcdctl snapshot save} writes from a store's stream. Thread-safe.
 * Blocks on I/O.
 */
@Api
public final class SnapshotSource implements BackupSource {
  /** Default time to live for the leases of a snapshot that names them without their times. */
  public static final Duration UNKNOWN_LEASE_TTL = Duration.ofMinutes(10);

  private static final int BUFFER_BYTES = 1 << 20;

  private final Path file;
  private final Duration unknownLeaseTtl;
  private final Consumer<String> progress;

  @GuardedBy("this")
  private @Nullable Content content;

  private record Content(Manifest manifest, Optional<AuthImage> auth, Optional<String> namespace) {}

  public SnapshotSource(Path file) {
    this(file, UNKNOWN_LEASE_TTL);
  }

  /**
   * Opens a snapshot.
   *
   * @param unknownLeaseTtl time to live of the leases if an older version wrote the file, which did
   *     not record it
   */
  public SnapshotSource(Path file, Duration unknownLeaseTtl) {
    this(file, unknownLeaseTtl, line -> {});
  }

  /**
   * Same, with lines of progress while the checksum is verified.
   *
   * @hidden
   */
  public SnapshotSource(Path file, Duration unknownLeaseTtl, Consumer<String> progress) {
    this.file = file;
    this.progress = progress;
    this.unknownLeaseTtl = unknownLeaseTtl;
  }

  @Override
  public Manifest manifest() {
    return content().manifest();
  }

  @Override
  public Optional<AuthImage> auth() {
    return content().auth();
  }

  @Override
  public Optional<String> namespace() {
    return content().namespace();
  }

  /** Reads the file once, to find the leases that keys name. */
  private synchronized Content content() {
    Content known = content;
    if (known == null) {
      long bytes = FileChecksum.verifySha256(file, progress);
      KeyCensus census = new KeyCensus();
      List<AuthImage> auth = new ArrayList<>(1);
      List<String> namespace = new ArrayList<>(1);
      SnapshotFile.Head head = readBlocks(records -> records.forEach(record -> {
        if (BackupRecords.isAuth(record)) {
          auth.add(BackupRecords.authImage(record));
        } else if (BackupRecords.isLease(record)) {
          census.addLease(record.lease(), BackupRecords.ttlSeconds(record));
        } else {
          BackupRecords.namespaceOf(record)
              .ifPresentOrElse(namespace::add, () -> census.add(record));
        }
      }));
      // A lease that a snapshot with records does not list ended while it was taken.
      long unlistedTtl = auth.isEmpty() ? unknownLeaseTtl.toSeconds() : 0;
      known = new Content(
          new Manifest(
              Manifest.FORMAT,
              Long.toHexString(head.clusterId()),
              head.revision(),
              head.takenMillis(),
              census.keys(),
              census.leases(unlistedTtl),
              List.of(new Manifest.BackupFile(
                  String.valueOf(file.getFileName()),
                  Manifest.BackupFile.KEYS,
                  census.keys(),
                  bytes,
                  0))),
          auth.stream().findFirst(),
          namespace.stream().findFirst());
      content = known;
    }
    return known;
  }

  @Override
  public void verify(Manifest.BackupFile all) {
    // The manifest exists only if the checksum is right.
    content();
  }

  @Override
  public void read(Manifest.BackupFile all, Consumer<List<KeyValue>> each) {
    readBlocks(records ->
        each.accept(records.stream().filter(record -> !record.key().isEmpty()).toList()));
  }

  private SnapshotFile.Head readBlocks(Consumer<List<KeyValue>> each) {
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES))) {
      SnapshotFile.Head head = SnapshotFile.Head.decode(in.readNBytes(SnapshotFile.HEAD_BYTES));
      while (true) {
        Optional<List<KeyValue>> block = BlockReader.next(in, file.toString(), SnapshotFile.END);
        if (block.isEmpty()) {
          return head;
        }
        each.accept(block.get());
      }
    } catch (EOFException e) {
      throw new BackupException(file + " is truncated", e);
    } catch (IOException e) {
      throw new BackupException("cannot read " + file + ": " + e, e);
    }
  }
}
