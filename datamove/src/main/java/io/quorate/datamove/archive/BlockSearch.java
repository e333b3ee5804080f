package io.quorate.datamove.archive;

import io.quorate.client.backup.BackupBlock;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.FileStorage;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.OptionalLong;

/** Finds the next valid block in a file after an invalid one. Stateless. Blocks on I/O. */
final class BlockSearch {
  /** The windows overlap by this size, which exceeds that of a block with the largest value. */
  private static final int STEP_BYTES = 32 << 20;

  private BlockSearch() {}

  /** Returns the position of the first valid block that lies between two positions. */
  static OptionalLong first(FileStorage storage, String name, long from, long end) {
    for (long start = from; start < end; start += STEP_BYTES) {
      byte[] window = new byte[(int) Math.min(2L * STEP_BYTES, end - start)];
      int length;
      try (InputStream in = storage.read(name)) {
        in.skipNBytes(start);
        length = in.readNBytes(window, 0, window.length);
      } catch (EOFException cutByItsWriter) {
        break;
      } catch (IOException e) {
        throw new BackupException(
            "cannot read " + TimelineStorage.path(storage, name) + ": " + e.getMessage(), e);
      }

      for (int at = 0; at < Math.min(length, STEP_BYTES); at++) {
        if (BackupBlock.startsAt(window, at, length)) {
          return OptionalLong.of(start + at);
        }
      }
    }
    return OptionalLong.empty();
  }
}
