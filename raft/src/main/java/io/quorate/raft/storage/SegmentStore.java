package io.quorate.raft.storage;

import io.quorate.concurrent.Termination;
import io.quorate.file.DurableFile;
import io.quorate.raft.GroupId;
import io.quorate.raft.segment.GroupEntries;
import io.quorate.raft.segment.SegmentBatch;
import io.quorate.raft.segment.SegmentedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The segmented log of a database with its writer and its cleaner. It contains the newest log
 * entries of all groups. The cleaner moves entries that are still needed when a segment is to be
 * reused to {@link EntryRows}. Thread-safe.
 */
final class SegmentStore implements AutoCloseable {
  static final String DIRECTORY = "raft-log";
  /** Least number of segments that are kept. */
  static final int SEGMENTS = 4;

  /** Above this number of segments each write is delayed, so that the cleaner catches up. */
  static final int SEGMENTS_MAX = 16;

  /** Most segments that are kept while the disk is saturated. */
  static final int SEGMENTS_IF_SATURATED = 12;

  private static final int SEGMENT_MIN = 64 << 10;
  private static final int SEGMENT_MAX = 32 << 20;

  private final SegmentedLog log;
  private final SyncedSequenceFile syncMarker;
  private final SegmentInventory inventory;
  private final GroupCommitLoop<SegmentBatch> appends;
  private final SegmentCleaner cleaner;
  private final Consumer<String> onFailure;

  private SegmentStore(
      RaftDatabase database,
      SegmentedLog log,
      SyncedSequenceFile syncMarker,
      SegmentInventory inventory,
      int keptIfSaturated,
      String name,
      Consumer<String> onFailure) {
    this.log = log;
    this.syncMarker = syncMarker;
    this.inventory = inventory;
    this.onFailure = onFailure;
    this.cleaner = new SegmentCleaner(database, log, inventory, name);
    this.appends = new GroupCommitLoop<>(
        "raft-log-appender-" + name,
        database.config(),
        database.operations(),
        SegmentBatch::length,
        batches -> {
          boolean saturated = database.isDiskSaturated();
          log.setPreallocating(!saturated);
          log.setKeptSegments(saturated ? keptIfSaturated : 0);
          log.write(batches);
          inventory.extendTo(log.newestSegment());
          if (log.isFull()) {
            cleaner.start();
          }
          if (log.segments() > SEGMENTS_MAX) {
            cleaner.slowDown();
          }
        },
        onFailure);
  }

  /**
   * Opens or creates the segments.
   *
   * @throws DataLossException if acknowledged entries are missing
   */
  static SegmentStore open(
      RaftDatabase database, RaftDatabaseConfig config, String name, Consumer<String> onFailure) {
    Path directory = database.directory().resolve(DIRECTORY);
    Deque<AutoCloseable> opened = new ArrayDeque<>();
    try {
      DurableFile.createDirectories(directory);
      long synced = SyncedSequenceFile.read(directory);
      SyncedSequenceFile syncMarker = SyncedSequenceFile.open(directory, synced);
      opened.push(syncMarker);
      long diskBytes = DiskSpace.of(directory).capacity();
      SegmentedLog.deleteBelow(directory, SegmentInventory.oldest(database.directory()));
      SegmentedLog log = SegmentedLog.open(
          directory,
          sizes(config, diskBytes),
          group -> LogBounds.read(database, new GroupId(group))
              .map(LogBounds::start)
              .orElse(Long.MAX_VALUE),
          synced,
          syncMarker::synced);
      opened.push(log);
      deleteOutdatedRows(database, log);
      SegmentInventory inventory =
          SegmentInventory.create(database.directory(), log, config.syncLog());
      opened.clear();
      return new SegmentStore(
          database,
          log,
          syncMarker,
          inventory,
          keptIfSaturated(config, diskBytes),
          name,
          onFailure);
    } catch (SegmentedLog.LossException e) {
      throw new DataLossException(database.directory(), String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(
          "the Raft log in " + directory + " cannot be opened: " + e.getMessage(), e);
    } finally {
      Termination.closeAll(opened);
    }
  }

  /**
   * An entry is needed until its data are flushed. So the segments are as large as the write
   * buffers, if the disk permits. Otherwise the cleaner would move entries that the next flush
   * makes unnecessary, which writes each of them twice more.
   */
  static SegmentedLog.Config sizes(RaftDatabaseConfig config, long diskBytes) {
    long least = SpaceLimits.logBytes(config.walBytes() / 2, diskBytes);
    int segmentBytes = (int) Math.max(SEGMENT_MIN, Math.min(SEGMENT_MAX, least / SEGMENTS));
    long wanted =
        SpaceLimits.logBytes(Math.min(config.walBytes(), config.writeBufferBytes()), diskBytes);
    int segments = (int) Math.max(SEGMENTS, Math.min(SEGMENTS_MAX / 2, wanted / SEGMENT_MAX));
    return new SegmentedLog.Config(segmentBytes, segments, config.syncLog());
  }

  /**
   * Returns how many segments are kept while the disk is saturated. A replica that receives a
   * snapshot or lags behind holds entries back for a while. Moving them to the database would
   * double the writes of its group's stores.
   */
  static int keptIfSaturated(RaftDatabaseConfig config, long diskBytes) {
    long bytes = SpaceLimits.logBytes(config.walBytes() / 2 * 3, diskBytes);
    return (int) Math.min(SEGMENTS_IF_SATURATED, bytes / SEGMENT_MAX);
  }

  /**
   * Deletes entries that were replaced by later ones or truncated before the last process could
   * delete them.
   */
  private static void deleteOutdatedRows(RaftDatabase database, SegmentedLog log) {
    WriteBatchEncoder batch = new WriteBatchEncoder(256);
    log.lowestAtStart().forEach((group, lowest) -> {
      EntryRows rows = new EntryRows(database, new GroupId(group));
      long last = rows.last(lowest);
      if (last > 0) {
        rows.delete(batch, lowest, last);
      }
    });
    if (!batch.isEmpty()) {
      database.logWriter().append(batch);
    }
  }

  SegmentedLog log() {
    return log;
  }

  /** Appends the records and returns true when they are durable; false if the disk has failed. */
  boolean append(SegmentBatch batch) {
    return appends.append(batch);
  }

  /** Like {@link #append(SegmentBatch)}, for the records of several groups in one write. */
  boolean append(List<SegmentBatch> batches) {
    return appends.appendAll(batches);
  }

  /** Returns an encoded entry; empty if it is in no segment. See {@link SegmentedLog#read}. */
  Optional<byte[]> read(GroupEntries entries, long index) {
    try {
      return log.read(entries, index);
    } catch (IOException e) {
      onFailure.accept("reading the Raft log failed, the store stops: " + e.getMessage());
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Replaces all present segments after a corrupt entry was found. A start refuses a corrupt block
   * even if none of its entries is needed any more, and there may be others that were not read.
   * Does not block.
   */
  void replaceSegments(long corruptPosition) {
    if (log.retireSegments(corruptPosition)) {
      // An empty block begins the next segment.
      cleaner.startAfter(() -> appends.appendAll(List.of()));
    }
  }

  /** Makes the recorded position of the last synced block durable. */
  void syncMarker() throws IOException {
    syncMarker.sync();
  }

  GroupCommitLoop.Totals totals() {
    return appends.totals();
  }

  long queuedBytes() {
    return appends.queuedBytes();
  }

  /** Ends the cleaning, which uses the database. */
  void stopReclaiming() {
    cleaner.close();
  }

  /** Writes everything that was submitted before. */
  @Override
  public void close() {
    appends.close();
    log.close();
    try (inventory) {
      syncMarker.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
