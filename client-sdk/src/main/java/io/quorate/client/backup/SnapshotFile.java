package io.quorate.client.backup;

import io.quorate.api.Internal;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Format of a streamed snapshot in one file: header, blocks of {@link BackupBlock}, trailer, zeros
 * up to a multiple of 512 bytes, SHA-256 of everything before it. The blocks contain
 * {@link BackupRecords}, which version 1 lacks, and then the keys in their order. etcd's tools
 * expect the padding and the checksum (etcdctl snapshot save only checks the length). Pure.
 *
 * @hidden
 */
@Internal
public final class SnapshotFile {
  private static final byte[] MAGIC = {'Q', 'U', 'O', 'R', 'S', 'N', 'A', 2};

  /** Length of the magic bytes without the last one, which is the format version. */
  private static final int NAME_BYTES = 7;

  /** Length of the header. */
  public static final int HEAD_BYTES = 32;

  /** Marks the trailer, in place of a block length. */
  public static final int END = -1;

  /** Length of the trailer without the padding. */
  public static final int END_BYTES = 12;

  /** Length of the checksum. */
  public static final int SUM_BYTES = 32;

  private static final int UNIT_BYTES = 512;

  /**
   * Header of a snapshot.
   *
   * @param clusterId id of the cluster
   * @param revision revision of the snapshot
   * @param takenMillis time of the snapshot by the wall clock, only for display
   */
  public record Head(long clusterId, long revision, long takenMillis) {
    public byte[] encode() {
      return ByteBuffer.allocate(HEAD_BYTES)
          .put(MAGIC)
          .putLong(clusterId)
          .putLong(revision)
          .putLong(takenMillis)
          .array();
    }

    /** Decodes a header. Throws {@link BackupException} if the bytes are not a snapshot header. */
    public static Head decode(byte[] bytes) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      byte[] magic = new byte[MAGIC.length];
      if (bytes.length == HEAD_BYTES) {
        in.get(magic);
      }
      if (!isSnapshot(magic) || magic[NAME_BYTES] < 1 || magic[NAME_BYTES] > MAGIC[NAME_BYTES]) {
        throw new BackupException(
            "the file is not a snapshot, or has a format that this version does not support");
      }
      return new Head(in.getLong(), in.getLong(), in.getLong());
    }
  }

  private SnapshotFile() {}

  /** Returns whether a file with these first bytes is a snapshot of any format version. */
  public static boolean isSnapshot(byte[] start) {
    return start.length >= NAME_BYTES && Arrays.equals(start, 0, NAME_BYTES, MAGIC, 0, NAME_BYTES);
  }

  /**
   * Returns the trailer with its padding.
   *
   * @param before number of bytes before it
   * @param keys number of keys in all blocks
   */
  public static byte[] end(long before, long keys) {
    long length = before + END_BYTES;
    int zeros = (int) ((UNIT_BYTES - length % UNIT_BYTES) % UNIT_BYTES);
    return ByteBuffer.allocate(END_BYTES + zeros).putInt(END).putLong(keys).array();
  }
}
