package io.quorate.raft.host.snapshot;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.file.OwnerOnly;
import io.quorate.proto.SnapshotChunkPart;
import io.quorate.proto.SnapshotEnd;
import io.quorate.proto.SnapshotFile;
import io.quorate.proto.SnapshotHead;
import io.quorate.proto.SnapshotPiece;
import io.quorate.proto.SnapshotPosition;
import io.quorate.raft.host.RangeSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Checks the pieces of one snapshot. Passes its chunks to the state machine, or writes its files.
 * Not thread-safe; used by one download.
 */
final class SnapshotReceiver implements AutoCloseable {
  private static final int BUFFER = 256 << 10;

  /** Longest wait for the disk before a chunk. The sender ends a download without progress. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final Path directory;
  private final RangeSnapshots ranges;

  private final Deque<SnapshotFile> expected = new ArrayDeque<>();
  private ChunkCodec codec = new ChunkCodec();
  private SnapshotHead firstHead = SnapshotHead.getDefaultInstance();

  /** Whether the head of a further connection comes next. */
  private boolean resuming;

  private @Nullable SnapshotMeta meta;
  private byte[] description = new byte[0];
  private ChunkedSnapshots.@Nullable Receiver chunks;
  private long receivedChunks;
  private boolean ended;
  private boolean listed;
  private @Nullable SnapshotFile current;
  private @Nullable OutputStream out;
  private CRC32C crc = new CRC32C();
  private long written;
  private long bytes;
  private long storedBytes;

  SnapshotReceiver(Path directory, RangeSnapshots ranges) {
    this.directory = directory;
    this.ranges = ranges;
  }

  /**
   * Processes the next piece.
   *
   * @throws IllegalStateException if the snapshot is rejected or corrupt
   */
  void take(SnapshotPiece piece) {
    try {
      switch (piece.getWhatCase()) {
        case HEAD -> begin(piece.getHead());
        case PART -> add(piece.getPart());
        case END -> end(piece.getEnd());
        case FILES -> begin(piece.getFiles().getFilesList());
        case DATA -> write(piece.getData());
        case WHAT_NOT_SET ->
          throw new IllegalStateException("snapshot piece type is not supported by this version");
      }
    } catch (IOException e) {
      throw new IllegalStateException("writing the snapshot failed: " + e.getMessage(), e);
    }
  }

  /**
   * Prepares for a further connection, and returns where it must continue. Empty if nothing has
   * arrived, or the sender cannot continue.
   */
  Optional<SnapshotPosition> resume() {
    if (chunks == null || receivedChunks == 0 || !firstHead.getResumable()) {
      return Optional.empty();
    }
    resuming = true;
    codec = new ChunkCodec();
    return Optional.of(SnapshotPosition.newBuilder()
        .setChunks(receivedChunks)
        .setCursor(ByteString.copyFrom(chunks.cursor()))
        .build());
  }

  private void begin(SnapshotHead head) throws IOException {
    if (resuming) {
      if (!head.equals(firstHead.toBuilder().setSkippedChunks(receivedChunks).build())) {
        throw new IllegalStateException("the sender did not continue the same snapshot");
      }
      resuming = false;
      return;
    }
    if (meta != null) {
      throw outOfOrder();
    }
    firstHead = head;
    meta = SnapshotMeta.parseFrom(head.getMeta());
    description = head.getDescription().toByteArray();
    ranges.refusal(description).ifPresent(reason -> {
      throw new IllegalStateException(reason);
    });
    if (head.getChunked()) {
      if (!(ranges instanceof ChunkedSnapshots chunked)) {
        throw new IllegalStateException("the state machine accepts snapshots only as files");
      }
      OwnerOnly.createDirectories(directory);
      chunks = chunked.receive(directory, description);
    }
  }

  private void add(SnapshotChunkPart part) {
    ChunkedSnapshots.Receiver to = expectedChunks();
    bytes += part.getSerializedSize();
    codec.decode(part).ifPresent(chunk -> {
      awaitDisk(to);
      to.accept(chunk);
      receivedChunks++;
      storedBytes += chunk.length;
    });
  }

  private static void awaitDisk(ChunkedSnapshots.Receiver to) {
    long startedAt = System.nanoTime();
    while (to.isDiskBehind() && System.nanoTime() - startedAt < MAX_WAIT_NANOS) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void end(SnapshotEnd end) {
    ChunkedSnapshots.Receiver to = expectedChunks();
    if (codec.isInsideChunk() || end.getChunks() != receivedChunks) {
      throw new CorruptDataException(
          "the snapshot has " + end.getChunks() + " chunks, but " + receivedChunks + " arrived");
    }
    to.finish();
    ended = true;
  }

  private ChunkedSnapshots.Receiver expectedChunks() {
    if (chunks == null || ended || resuming) {
      throw outOfOrder();
    }
    return chunks;
  }

  private static IllegalStateException outOfOrder() {
    return new IllegalStateException("snapshot pieces arrived out of order");
  }

  private void begin(List<SnapshotFile> files) throws IOException {
    if (meta == null || listed || chunks != null) {
      throw outOfOrder();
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
    storedBytes += data.size();
    endIfWhole(file);
    next();
  }

  private void endIfWhole(SnapshotFile file) throws IOException {
    if (written < file.getBytes()) {
      return;
    }
    closeFile();
    if ((int) crc.getValue() != file.getCrc()) {
      throw new CorruptDataException("file " + file.getName() + " is corrupt: checksum mismatch");
    }
    current = null;
  }

  boolean isComplete() {
    return chunks != null ? ended : listed && current == null && expected.isEmpty();
  }

  /** Returns the metadata after checking that the snapshot is complete. */
  SnapshotMeta finish() {
    SnapshotMeta whole = meta;
    if (whole == null || !isComplete()) {
      throw new IllegalStateException(
          resuming ? "the sender no longer has the snapshot" : "the snapshot stream ended early");
    }
    return whole;
  }

  /** Returns how the complete snapshot is installed. */
  RangeReader.Installation installation() {
    return chunks != null
        ? chunks::install
        : (index, term, raftState) ->
            ranges.install(directory, index, term, description, raftState);
  }

  /** Returns the bytes of the files, or of the complete chunks without their compression. */
  long storedBytes() {
    return storedBytes;
  }

  /** Returns the bytes that the connections have carried. */
  long bytes() {
    return bytes;
  }

  @Override
  public void close() throws IOException {
    if (chunks != null) {
      chunks.close();
    }
    closeFile();
  }

  private void closeFile() throws IOException {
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
