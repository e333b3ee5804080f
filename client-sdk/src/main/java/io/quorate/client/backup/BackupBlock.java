package io.quorate.client.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.file.Checksums;
import io.quorate.model.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * File format for keys in backups. A file is a sequence of blocks {@code length ‖ keys ‖ CRC-32C of
 * both}. A key is {@code length ‖ key ‖ length ‖ value ‖ create ‖ mod ‖ version ‖ lease}. If the
 * highest bit of the first length is set, a time to live follows. Numbers are big-endian. Pure.
 *
 * @hidden
 */
@Internal
public final class BackupBlock {
  private static final byte[] MAGIC = {'Q', 'U', 'O', 'R', 'A', 'T', 'E', 1};

  /** Size of a block without its keys. */
  public static final int FRAME_BYTES = 8;

  /** Maximum size of a block. A greater length is invalid. */
  public static final int MAX_BYTES = 64 << 20;

  private static final int WITH_TTL = Integer.MIN_VALUE;

  private BackupBlock() {}

  /**
   * Returns the first bytes of a file that contains only blocks. The last byte is the format
   * version.
   */
  public static byte[] magic() {
    return MAGIC.clone();
  }

  /** Returns the size of a block. */
  public static int encodedBytes(List<KeyValue> kvs) {
    int bytes = FRAME_BYTES;
    for (KeyValue kv : kvs) {
      bytes +=
          8 + (kv.ttlMillis() == 0 ? 32 : 40) + kv.key().length() + kv.value().length();
    }
    return bytes;
  }

  /** Encodes a block. Its size must not exceed {@link #MAX_BYTES}. */
  public static byte[] encode(List<KeyValue> kvs) {
    int bytes = encodedBytes(kvs) - FRAME_BYTES;
    ByteBuffer out = ByteBuffer.allocate(bytes + FRAME_BYTES);
    out.putInt(bytes);
    for (KeyValue kv : kvs) {
      out.putInt(kv.key().length() | (kv.ttlMillis() == 0 ? 0 : WITH_TTL))
          .put(kv.key().unsafeArray());
      out.putInt(kv.value().length()).put(kv.value().unsafeArray());
      out.putLong(kv.createRevision())
          .putLong(kv.modRevision())
          .putLong(kv.version())
          .putLong(kv.lease());
      if (kv.ttlMillis() != 0) {
        out.putLong(kv.ttlMillis());
      }
    }
    out.putInt(Checksums.of(out.array(), 0, bytes + 4));
    return out.array();
  }

  /**
   * Decodes the keys of a block.
   *
   * @param block starts with its length
   * @throws BackupException if the block is corrupt
   */
  public static List<KeyValue> decode(byte[] block) {
    ByteBuffer in = ByteBuffer.wrap(block);
    try {
      int bytes = in.getInt();
      if (bytes != block.length - FRAME_BYTES
          || in.getInt(4 + bytes) != Checksums.of(block, 0, 4 + bytes)) {
        throw new BackupException("a backup block is corrupt: checksum mismatch");
      }
      List<KeyValue> kvs = new ArrayList<>();
      while (in.position() < 4 + bytes) {
        int head = in.getInt();
        Bytes key = bytes(in, head & ~WITH_TTL);
        Bytes value = bytes(in, in.getInt());
        kvs.add(new KeyValue(
            key,
            value,
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            (head & WITH_TTL) == 0 ? 0 : in.getLong()));
      }
      return kvs;
    } catch (BufferUnderflowException | NegativeArraySizeException e) {
      throw new BackupException("a backup block is corrupt: it is truncated", e);
    }
  }

  /**
   * Returns whether a whole valid block with keys starts at a position. Other bytes are mostly
   * rejected by their lengths, without a checksum.
   */
  public static boolean startsAt(byte[] bytes, int position, int limit) {
    ByteBuffer in = ByteBuffer.wrap(bytes, 0, limit);
    if (in.limit() - position < FRAME_BYTES) {
      return false;
    }
    long at = position + 4L;
    long end = at + in.getInt(position);
    if (end <= at || end + 4 > in.limit()) {
      return false;
    }
    while (at < end) {
      int head = in.getInt((int) at);
      at += 4L + (head & ~WITH_TTL);
      if (at >= end) {
        return false;
      }
      at += 4L + Integer.toUnsignedLong(in.getInt((int) at)) + ((head & WITH_TTL) == 0 ? 32 : 40);
    }
    return at == end && in.getInt((int) end) == Checksums.of(bytes, position, (int) end);
  }

  private static Bytes bytes(ByteBuffer in, int length) {
    byte[] taken = new byte[Math.min(length, in.remaining())];
    in.get(taken);
    return Bytes.wrap(taken);
  }
}
