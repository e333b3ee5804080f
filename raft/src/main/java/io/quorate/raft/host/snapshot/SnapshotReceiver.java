package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.file.OwnerOnly;
import io.quorate.proto.SnapshotFile;
import io.quorate.proto.SnapshotPiece;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Writes the pieces of one snapshot to files and checks them. Not thread-safe; used by one
 * download.
 */
final class SnapshotReceiver implements AutoCloseable {
  private static final int BUFFER = 256 << 10;

  private final Path directory;
  private final Function<byte[], Optional<String>> refusal;
  private final Deque<SnapshotFile> expected = new ArrayDeque<>();
  private @Nullable SnapshotMeta meta;
  private byte[] description = new byte[0];
  private boolean listed;
  private @Nullable SnapshotFile current;
  private @Nullable OutputStream out;
  private CRC32C crc = new CRC32C();
  private long written;
  private long bytes;

  /**
   * @param refusal checks the snapshot's description before any file is accepted; returns the
   *     reason for a rejection
   */
  SnapshotReceiver(Path directory, Function<byte[], Optional<String>> refusal) {
    this.directory = directory;
    this.refusal = refusal;
  }

  /**
   * Processes the next piece.
   *
   * @throws IllegalStateException if the snapshot is rejected or corrupt
   */
  void take(SnapshotPiece piece) {
    try {
      switch (piece.getWhatCase()) {
        case HEAD -> {
          meta = SnapshotMeta.parseFrom(piece.getHead().getMeta());
          description = piece.getHead().getDescription().toByteArray();
          refusal.apply(description).ifPresent(reason -> {
            throw new IllegalStateException(reason);
          });
        }
        case FILES -> begin(piece.getFiles().getFilesList());
        case DATA -> write(piece.getData());
        case WHAT_NOT_SET ->
          throw new IllegalStateException("snapshot chunk type is not supported by this version");
      }
    } catch (IOException e) {
      throw new IllegalStateException("writing the snapshot failed: " + e.getMessage(), e);
    }
  }

  private void begin(List<SnapshotFile> files) throws IOException {
    if (meta == null || listed) {
      throw new IllegalStateException("snapshot chunks arrived out of order");
    }
    listed = true;
    OwnerOnly.createDirectories(directory);
    expected.addAll(files);
    next();
  }

  private void next() throws IOException {
    while (current == null && !expected.isEmpty()) {
      SnapshotFile file = expected.remove();
      Path place = directory.resolve(file.getName()).normalize();
      if (!directory.equals(place.getParent())) {
        throw new IllegalStateException("invalid file name in a snapshot: " + file.getName());
      }
      out = Files.newOutputStream(place);
      current = file;
      crc = new CRC32C();
      written = 0;
      endIfWhole(file);
    }
  }

  private void write(ByteString data) throws IOException {
    SnapshotFile file = current;
    OutputStream to = out;
    if (file == null || to == null || written + data.size() > file.getBytes()) {
      throw new IllegalStateException("the snapshot is larger than announced");
    }
    crc.update(data.asReadOnlyByteBuffer());
    data.writeTo(to);
    written += data.size();
    bytes += data.size();
    endIfWhole(file);
    next();
  }

  private void endIfWhole(SnapshotFile file) throws IOException {
    if (written < file.getBytes()) {
      return;
    }
    close();
    if ((int) crc.getValue() != file.getCrc()) {
      throw new CorruptDataException("file " + file.getName() + " is corrupt: checksum mismatch");
    }
    current = null;
  }

  /** Returns the metadata after checking that the snapshot is complete. */
  SnapshotMeta finish() {
    SnapshotMeta whole = meta;
    if (whole == null || !listed || current != null || !expected.isEmpty()) {
      throw new IllegalStateException("the snapshot stream ended early");
    }
    return whole;
  }

  byte[] description() {
    return description.clone();
  }

  long bytes() {
    return bytes;
  }

  @Override
  public void close() throws IOException {
    OutputStream open = out;
    out = null;
    if (open != null) {
      open.close();
    }
  }

  static int crc(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[BUFFER];
    try (var in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        crc.update(buffer, 0, read);
      }
    }
    return (int) crc.getValue();
  }
}
