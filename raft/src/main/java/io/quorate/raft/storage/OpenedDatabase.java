package io.quorate.raft.storage;

import io.quorate.file.DurableFile;
import io.quorate.file.FileStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * A RocksDB that was opened and has lost nothing that was synced.
 *
 * @param segmented whether the newest log entries are in segments
 */
record OpenedDatabase(
    RocksDB db,
    ColumnFamilies families,
    SyncedSequenceFile syncMarker,
    CommitIndexFile commits,
    RateLimiter limiter,
    long memtableBytes,
    boolean segmented) {
  /** RocksDB has no status code for a locked directory, only these messages. */
  private static final List<String> LOCKED =
      List.of("While lock file", "lock hold by current process");

  /**
   * Opens or creates the database. Blocks on disk I/O.
   *
   * @param withoutSpace see {@link RaftDatabase#openWithoutSpace}
   * @param opened receives everything that must be closed, also if the method fails
   * @throws IllegalStateException with the reason in one line
   */
  static OpenedDatabase open(
      Path directory,
      List<FamilySpec> callerFamilies,
      RaftDatabaseConfig config,
      boolean withoutSpace,
      Deque<AutoCloseable> opened) {
    try {
      DurableFile.createDirectories(directory);
      NativeLibrary.load(directory);
      long diskBytes = DiskSpace.of(directory).capacity();
      DatabaseOptions sizes = new DatabaseOptions(config, diskBytes, opened);
      Map<String, ColumnFamilyOptions> specs = sizes.families(callerFamilies);
      boolean segmented = checkFiles(directory, specs, opened);
      Map<String, ColumnFamilyOptions> missing =
          KnownFamilies.removeMissing(directory, callerFamilies, specs);
      long synced = SyncedSequenceFile.read(directory);
      List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
      specs.forEach((name, spec) ->
          descriptors.add(new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), spec)));
      DBOptions dbOptions = sizes.database(SpaceLimits.logBytes(config.walBytes(), diskBytes));
      if (withoutSpace) {
        DatabaseOptions.avoidWrites(dbOptions, specs.values());
      }
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB db = RocksDB.open(dbOptions, directory.toString(), descriptors, handles);
      opened.push(db);
      handles.forEach(opened::push);
      requireSyncedRecords(directory, db, synced);
      RocksFiles.requireTables(directory, db);
      SyncedSequenceFile syncMarker = SyncedSequenceFile.open(directory, synced);
      opened.push(syncMarker);
      CommitIndexFile commits = CommitIndexFile.open(directory);
      opened.push(commits);
      Map<String, ColumnFamilyHandle> families = new LinkedHashMap<>();
      for (String name : specs.keySet()) {
        families.put(name, handles.get(families.size()));
      }
      return new OpenedDatabase(
          db,
          new ColumnFamilies(db, families, missing),
          syncMarker,
          commits,
          sizes.limiter(),
          sizes.memtableBytes(),
          segmented);
    } catch (RocksDBException e) {
      throw explain(directory, e);
    } catch (IOException e) {
      throw new UncheckedIOException(
          "data directory " + directory + " cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Checks the files before RocksDB changes any, so that a missing one can still be put back.
   * Returns whether the database has segments.
   */
  private static boolean checkFiles(
      Path directory, Map<String, ColumnFamilyOptions> specs, Deque<AutoCloseable> opened)
      throws IOException, RocksDBException {
    // Both are created after RocksDB has made its own files durable.
    if (FileStatus.exists(directory.resolve(SyncedSequenceFile.FILE))
        || FileStatus.exists(directory.resolve(SegmentStore.DIRECTORY))) {
      RocksFiles.requireExisting(directory);
    }
    boolean segmented = KnownFamilies.check(directory, specs, opened);
    if (segmented) {
      SegmentInventory.check(directory);
    }
    for (Path wal : RocksFiles.writeAheadLogs(directory)) {
      WalHoles.truncateAtFirst(wal);
    }
    return segmented;
  }

  /**
   * RocksDB truncates its write-ahead log at the first unreadable record, even if it was synced.
   */
  private static void requireSyncedRecords(Path directory, RocksDB db, long synced) {
    long readable = db.getLatestSequenceNumber();
    if (readable < synced) {
      throw new DataLossException(
          directory,
          "the write-ahead log is corrupt: it is readable up to record " + readable
              + ", but was synced up to " + synced);
    }
  }

  private static IllegalStateException explain(Path directory, RocksDBException cause) {
    String message = String.valueOf(cause.getMessage());
    if (isCorruption(cause)) {
      return new DataLossException(directory, "the database cannot be opened: " + message);
    }
    return new IllegalStateException(
        LOCKED.stream().anyMatch(message::startsWith)
            ? "data directory " + directory + " is in use by another process"
            : "database in " + directory + " cannot be opened: " + message,
        cause);
  }

  static boolean isCorruption(RocksDBException failure) {
    return failure.getStatus() != null && failure.getStatus().getCode() == Status.Code.Corruption;
  }
}
