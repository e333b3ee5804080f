package io.quorate.raft.storage;

import io.quorate.file.FileStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Checks that the files of a RocksDB exist. RocksDB itself replaces some missing files by empty
 * ones, and notices others only when it reads them. Stateless. Blocks on disk I/O.
 */
final class RocksFiles {
  private static final String CURRENT = "CURRENT";
  private static final Pattern WAL = Pattern.compile("\\d+\\.log");

  private RocksFiles() {}

  /** Returns the files of the write-ahead log. */
  static List<Path> writeAheadLogs(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> WAL.matcher(String.valueOf(file.getFileName())).matches())
          .toList();
    }
  }

  /** Returns the name of the manifest. RocksDB begins a new one each time it opens the database. */
  static String manifest(Path directory) throws IOException {
    return Files.readString(directory.resolve(CURRENT), StandardCharsets.ISO_8859_1)
        .strip();
  }

  /**
   * Checks a closed database that was opened before.
   *
   * @throws DataLossException if a file is missing
   */
  static void requireExisting(Path directory) throws IOException {
    if (!FileStatus.exists(directory.resolve(CURRENT))) {
      throw new DataLossException(
          directory, "the database, or its file " + CURRENT + ", is missing");
    }
    String manifest = manifest(directory);
    if (!manifest.matches("MANIFEST-\\d+")) {
      throw new DataLossException(directory, "the file " + CURRENT + " is corrupt");
    }
    if (!FileStatus.exists(directory.resolve(manifest))) {
      throw new DataLossException(directory, "the file " + manifest + " is missing");
    }
    if (writeAheadLogs(directory).isEmpty()) {
      throw new DataLossException(directory, "the write-ahead log is missing");
    }
  }

  /**
   * Checks the table and blob files of an open database.
   *
   * @throws DataLossException if one is missing or truncated
   */
  static void requireTables(Path directory, RocksDB db) throws IOException, RocksDBException {
    // A compaction may already be running.
    db.disableFileDeletions();
    try {
      for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
        Path file = Path.of(table.path(), table.fileName());
        if (!FileStatus.exists(file) || Files.size(file) < table.size()) {
          throw new DataLossException(
              directory, "the file " + file.getFileName() + " is missing or truncated");
        }
      }
      for (String name : db.getLiveFiles(/* flushMemtable= */ false).files) {
        Path file = Path.of(directory.toString(), name);
        if (name.endsWith(".blob") && !FileStatus.exists(file)) {
          throw new DataLossException(directory, "the file " + file.getFileName() + " is missing");
        }
      }
    } finally {
      db.enableFileDeletions();
    }
  }
}
