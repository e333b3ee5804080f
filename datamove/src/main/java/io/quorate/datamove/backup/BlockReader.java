package io.quorate.datamove.backup;

import io.quorate.api.Internal;
import io.quorate.client.KeyValue;
import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads blocks one after the other. Stateless. Blocks on I/O.
 *
 * @hidden
 */
@Internal
public final class BlockReader {
  private BlockReader() {}

  /**
   * Returns the keys of the next block; empty at the end of the input, or if the length equals
   * {@code end}.
   *
   * @param name name of the input for error messages
   */
  public static Optional<List<KeyValue>> next(DataInputStream in, String name, int end)
      throws IOException {
    byte[] length = in.readNBytes(Integer.BYTES);
    if (length.length == 0) {
      return Optional.empty();
    }
    int bytes = length.length < Integer.BYTES
        ? Integer.MIN_VALUE
        : ByteBuffer.wrap(length).getInt();
    if (bytes == end && end < 0) {
      return Optional.empty();
    }
    if (bytes < 0 || bytes > BackupBlock.MAX_BYTES) {
      throw new BackupException(name + " is corrupt");
    }
    byte[] block = new byte[bytes + BackupBlock.FRAME_BYTES];
    System.arraycopy(length, 0, block, 0, Integer.BYTES);
    in.readFully(block, Integer.BYTES, block.length - Integer.BYTES);
    return Optional.of(BackupBlock.decode(block));
  }
}
