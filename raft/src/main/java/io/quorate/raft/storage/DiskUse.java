package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.file.FileStatus;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Disk space that a database uses. Immutable.
 *
 * @param files size of all its files, including write-ahead logs
 * @param live the part of it that is not waiting for deletion
 * @hidden
 */
@Internal
public record DiskUse(long files, long live) {
  /**
   * Measures the files of the directory. The database reports the sizes of the table files, since
   * there may be many.
   *
   * @param tables size of all table files
   * @param liveTables size of the table files that still contain data
   */
  static DiskUse of(Path directory, long tables, long liveTables) throws IOException {
    long others = 0;
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(directory, file -> !file.toString().endsWith(".sst"))) {
      for (Path file : files) {
        others += FileStatus.sizeOrZero(file);
      }
    } catch (DirectoryIteratorException unreadable) {
      throw unreadable.getCause();
    }
    return new DiskUse(tables + others, liveTables + others);
  }

  DiskUse plus(long bytes) {
    return new DiskUse(files + bytes, live + bytes);
  }
}
