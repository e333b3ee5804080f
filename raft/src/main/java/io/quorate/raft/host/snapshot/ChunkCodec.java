package io.quorate.raft.host.snapshot;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.failure.CorruptDataException;
import io.quorate.proto.SnapshotBlock;
import io.quorate.proto.SnapshotChunkPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/**
 * Divides the chunks of a snapshot into compressed messages, and joins them again. An instance
 * encodes or decodes one stream. Not thread-safe.
 */
final class ChunkCodec {
  /** The implementation in plain Java: it unpacks no native library, and checks all bounds. */
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();

  /** LZ4 finds no repetition at a greater distance. */
  private static final int BLOCK_BYTES = 64 << 10;

  /** Shorter blocks are not worth a compression. */
  private static final int MIN_COMPRESSED_BYTES = 64;

  /** Far above the largest record, which a chunk must contain whole. */
  private static final int MAX_CHUNK_BYTES = 256 << 20;

  /** Most blocks that are sent uncompressed before the next attempt. */
  private static final int MAX_SKIPPED_BLOCKS = 16;

  /** A block shrinks if it loses this share. The keys between random values save less. */
  private static final double MIN_SAVING = 0.03;

  /** Blocks to skip after the next one that does not shrink. */
  private int backoff = 1;

  private int blocksToSkip;

  /** The parts of the current chunk. */
  private ByteString received = ByteString.EMPTY;

  /** Returns the parts of a chunk, each with at most so many of its bytes. */
  List<SnapshotChunkPart> encode(byte[] chunk, int partBytes) {
    List<SnapshotChunkPart> parts = new ArrayList<>();
    int at = 0;
    do {
      SnapshotChunkPart.Builder part = SnapshotChunkPart.newBuilder();
      int end = Math.min(chunk.length, at + partBytes);
      while (at < end) {
        int length = Math.min(BLOCK_BYTES, end - at);
        part.addBlocks(compress(chunk, at, length));
        at += length;
      }
      if (at == chunk.length) {
        part.setEndsChunk(true).setCrc(crc(chunk));
      }
      parts.add(part.build());
    } while (at < chunk.length);
    return parts;
  }

  private SnapshotBlock compress(byte[] chunk, int from, int length) {
    if (blocksToSkip > 0) {
      blocksToSkip--;
    } else if (length >= MIN_COMPRESSED_BYTES) {
      byte[] compressed = LZ4.fastCompressor().compress(chunk, from, length);
      if (compressed.length <= (1 - MIN_SAVING) * length) {
        backoff = 1;
        return SnapshotBlock.newBuilder()
            .setData(UnsafeByteOperations.unsafeWrap(compressed))
            .setLz4(true)
            .build();
      }
      blocksToSkip = backoff;
      backoff = Math.min(MAX_SKIPPED_BLOCKS, 2 * backoff);
    }
    return SnapshotBlock.newBuilder()
        .setData(UnsafeByteOperations.unsafeWrap(chunk, from, length))
        .build();
  }

  /**
   * Adds the next part, and returns the chunk if the part ends it.
   *
   * @throws CorruptDataException if the chunk differs from the one that was sent
   */
  Optional<byte[]> decode(SnapshotChunkPart part) {
    for (SnapshotBlock block : part.getBlocksList()) {
      received = received.concat(block.getLz4() ? expand(block.getData()) : block.getData());
      if (received.size() > MAX_CHUNK_BYTES) {
        throw new CorruptDataException("snapshot chunk exceeds " + MAX_CHUNK_BYTES + " bytes");
      }
    }
    if (!part.getEndsChunk()) {
      return Optional.empty();
    }
    byte[] chunk = received.toByteArray();
    received = ByteString.EMPTY;
    if (crc(chunk) != part.getCrc()) {
      throw new CorruptDataException("snapshot chunk is corrupt: checksum mismatch");
    }
    return Optional.of(chunk);
  }

  /** Returns whether the last part has left its chunk incomplete. */
  boolean isInsideChunk() {
    return !received.isEmpty();
  }

  private static ByteString expand(ByteString block) {
    try {
      return UnsafeByteOperations.unsafeWrap(
          LZ4.safeDecompressor().decompress(block.toByteArray(), BLOCK_BYTES));
    } catch (LZ4Exception | IndexOutOfBoundsException e) {
      throw new CorruptDataException("snapshot chunk is corrupt: " + e.getMessage(), e);
    }
  }

  private static int crc(byte[] chunk) {
    CRC32C crc = new CRC32C();
    crc.update(chunk);
    return (int) crc.getValue();
  }
}
