package io.quorate.lab.watch;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Measures the disk usage of running stores. Logs have a limited size, so they are counted
 * separately from data and history. Not thread-safe.
 */
final class StoreFiles {
  private static final String TABLE = ".sst";
  private static final String WRITE_AHEAD_LOG = ".log";
  private static final String RAFT_LOG = "log";

  /** Directory of the newest entries of the Raft log. */
  private static final String SEGMENTS = "raft-log";

  /**
   * Disk usage in bytes.
   *
   * @param data keys, versions and change index
   * @param logs Raft logs and write-ahead logs, which have their own size limits
   */
  record Use(long data, long logs) {
    Use plus(Use other) {
      return new Use(data + other.data, logs + other.logs);
    }
  }

  private static final Use NOTHING = new Use(0, 0);

  private final List<Path> directories;
  /**
   * Whether a table belongs to the Raft log. This never changes, so each table is opened only once.
   */
  private final Map<File, Boolean> ofRaftLog = new HashMap<>();

  StoreFiles(List<Path> directories) {
    this.directories = List.copyOf(directories);
  }

  Use use() {
    return directories.stream().map(Path::toFile).map(this::use).reduce(NOTHING, Use::plus);
  }

  /** Files may be deleted during the measurement. */
  private Use use(File file) {
    File[] inside = file.listFiles();
    if (inside != null) {
      return Arrays.stream(inside).map(this::use).reduce(NOTHING, Use::plus);
    }
    long bytes = file.length();
    boolean log = file.getName().endsWith(WRITE_AHEAD_LOG)
        || SEGMENTS.equals(file.getParentFile().getName())
        || (file.getName().endsWith(TABLE)
            && ofRaftLog.computeIfAbsent(file, StoreFiles::isRaftLog));
    return log ? new Use(0, bytes) : new Use(bytes, 0);
  }

  private static boolean isRaftLog(File table) {
    try (Options options = new Options();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(table.getPath());
      byte[] family = reader.getTableProperties().getColumnFamilyName();
      return RAFT_LOG.equals(new String(family, StandardCharsets.UTF_8));
    } catch (RocksDBException missing) {
      return false;
    }
  }
}
