package io.quorate.raft.host.snapshot;

import com.google.protobuf.ByteString;
import io.quorate.concurrent.TokenBucket;
import io.quorate.proto.SnapshotChunkPart;
import io.quorate.proto.SnapshotEnd;
import io.quorate.proto.SnapshotFile;
import io.quorate.proto.SnapshotFiles;
import io.quorate.proto.SnapshotHead;
import io.quorate.proto.SnapshotPiece;
import io.quorate.raft.host.SnapshotConfig;
import io.quorate.raft.transport.SnapshotOutput;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends one snapshot to one receiver. Not thread-safe. Waits for the disk and the receiver. */
final class SnapshotSender {
  /**
   * A receiver must take so many bytes a second, once it has used up the install timeout. It
   * occupies one of few senders, and the pinned state keeps garbage on the disk.
   */
  private static final double MIN_BYTES_PER_SECOND = 64 << 10;

  private final OutgoingSnapshot snapshot;
  private final SnapshotOutput out;
  private final SnapshotConfig config;
  private final TokenBucket rate;
  private final AtomicLong storeBytes;
  private long bytes;
  private long waitedNanos;

  /**
   * @param rate limits all senders of the store
   * @param storeBytes counts the bytes of all senders of the store
   */
  SnapshotSender(
      OutgoingSnapshot snapshot,
      SnapshotOutput out,
      SnapshotConfig config,
      TokenBucket rate,
      AtomicLong storeBytes) {
    this.snapshot = snapshot;
    this.out = out;
    this.config = config;
    this.rate = rate;
    this.storeBytes = storeBytes;
  }

  /** Returns the number of bytes that were sent. */
  long bytes() {
    return bytes;
  }

  /** Returns whether the receiver was dropped for its low rate. */
  boolean isTooSlow() {
    return (waitedNanos - config.installTimeout().toNanos()) / 1e9 > bytes / MIN_BYTES_PER_SECOND;
  }

  /** @param skipped number of the chunks before the source's first one */
  void sendChunks(ChunkedSnapshots.Source source, long skipped) throws InterruptedException {
    sendHead(
        SnapshotHead.newBuilder().setChunked(true).setResumable(true).setSkippedChunks(skipped));
    ChunkCodec codec = new ChunkCodec();
    long chunks = skipped;
    for (Optional<byte[]> chunk = source.next(); chunk.isPresent(); chunk = source.next()) {
      for (SnapshotChunkPart part : codec.encode(chunk.get(), config.pieceBytes())) {
        send(SnapshotPiece.newBuilder().setPart(part), part.getSerializedSize());
      }
      chunks++;
    }
    out.send(SnapshotPiece.newBuilder()
        .setEnd(SnapshotEnd.newBuilder().setChunks(chunks))
        .build());
    out.end();
  }

  void sendFiles() throws Exception {
    sendHead(SnapshotHead.newBuilder());
    SnapshotFiles files = snapshot.files();
    out.send(SnapshotPiece.newBuilder().setFiles(files).build());
    byte[] buffer = new byte[config.pieceBytes()];
    for (SnapshotFile file : files.getFilesList()) {
      try (InputStream in = Files.newInputStream(snapshot.directory().resolve(file.getName()))) {
        for (int read = in.readNBytes(buffer, 0, buffer.length);
            read > 0;
            read = in.readNBytes(buffer, 0, buffer.length)) {
          send(SnapshotPiece.newBuilder().setData(ByteString.copyFrom(buffer, 0, read)), read);
        }
      }
    }
    out.end();
  }

  private void sendHead(SnapshotHead.Builder head) throws InterruptedException {
    out.send(SnapshotPiece.newBuilder()
        .setHead(
            head.setMeta(snapshot.meta().toByteString()).setDescription(snapshot.description()))
        .build());
  }

  private void send(SnapshotPiece.Builder piece, int length) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(rate.reserve(length, System.nanoTime()));
    long startedAt = System.nanoTime();
    out.send(piece.build());
    waitedNanos += System.nanoTime() - startedAt;
    bytes += length;
    storeBytes.addAndGet(length);
    if (isTooSlow()) {
      throw new IllegalStateException("snapshot receiver is too slow: it took " + bytes
          + " bytes in " + TimeUnit.NANOSECONDS.toSeconds(waitedNanos) + " s");
    }
  }
}
