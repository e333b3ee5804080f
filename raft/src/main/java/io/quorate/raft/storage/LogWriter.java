package io.quorate.raft.storage;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes records of the Raft state to the database and makes them durable, with one write and one sync for as many
 * appends of all groups as possible ({@link GroupCommitLoop}). Thread-safe.
 */
public final class LogWriter {
  /**
   * Totals since the start, of the Raft log and the other Raft state.
   *
   * @param appends number of submitted batches
   * @param syncs number of writes with a sync that these were merged into
   * @param bytes size of the records
   * @param nanos total duration of the writes
   */
  public record Stats(long appends, long syncs, long bytes, long nanos) {}

  private final RocksDB db;
  private final SyncedSequenceFile note;
  private final WriteOptions options = new WriteOptions();
  private final boolean sync;
  private final GroupCommitLoop<WriteBatchEncoder> commits;
  private final Supplier<GroupCommitLoop.Totals> segments;

  /**
   * Starts the writer.
   *
   * @param segments returns the totals of the appends to the segmented log
   */
  LogWriter(
      RocksDB db,
      SyncedSequenceFile note,
      RaftDatabaseConfig config,
      String name,
      Consumer<String> onFailure,
      Supplier<GroupCommitLoop.Totals> segments) {
    this.db = db;
    this.note = note;
    this.sync = config.syncLog();
    this.segments = segments;
    this.commits = new GroupCommitLoop<>(
        "raft-log-writer-" + name, config, WriteBatchEncoder::length, this::write, onFailure);
  }

  /**
   * @deprecated pass a {@link WriteBatchEncoder}
   */
  @Deprecated
  @SuppressWarnings(
      "InlineMeSuggester") // The annotation that it suggests would add a dependency for every user.
  public void append(BatchBytes batch) {
    append((WriteBatchEncoder) batch);
  }

  /**
   * Appends the records and returns when they are durable. Batches of one thread are written in the order of the calls.
   *
   * @throws IllegalStateException if the disk has failed or the database is closed
   */
  public void append(WriteBatchEncoder batch) {
    if (!tryAppend(batch)) {
      String failure = commits.failure();
      throw new IllegalStateException(failure == null ? "the database is closed" : failure);
    }
  }

  /** Like {@link #append}, but returns false if the disk has failed or the database is closed. */
  boolean tryAppend(WriteBatchEncoder batch) {
    return batch.isEmpty() ? commits.failure() == null : commits.append(batch);
  }

  public Stats stats() {
    GroupCommitLoop.Totals all = commits.totals().plus(segments.get());
    return new Stats(all.appends(), all.writes(), all.bytes(), all.nanos());
  }

  /** Returns the size of the records that wait for the writer. */
  long queuedBytes() {
    return commits.queuedBytes();
  }

  /** Returns why writes are no longer possible; null if they are. */
  public @Nullable String failure() {
    return commits.failure();
  }

  private void write(List<WriteBatchEncoder> batches) throws RocksDBException, IOException {
    try (WriteBatch batch = new WriteBatch(WriteBatchEncoder.toBatch(batches))) {
      db.write(options, batch);
    }
    long written = db.getLatestSequenceNumber();
    // Write and sync separately. A synced write would hold RocksDB's write queue, and all apply
    // writes in it, until the disk has finished.
    db.flushWal(sync);
    if (sync) {
      note.synced(written);
    }
  }

  /** Writes everything that was submitted before and ends the thread. */
  void close() {
    commits.close();
    options.close();
  }
}
