package io.quorate.raft.storage;

import io.quorate.api.Internal;
import io.quorate.failure.ClosedException;
import io.quorate.failure.DiskFailedException;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Writes records of the Raft state to the database and makes them durable, with one write and one
 * sync for as many appends of all groups as possible ({@link GroupCommitLoop}). Thread-safe.
 *
 * @hidden
 */
@Internal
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

  /**
   * The database of the writer.
   *
   * @param suspendBypass makes replayable writes durable; throws {@link IllegalStateException} if
   *     it cannot
   * @param onFailure receives the reason when a write has failed
   * @param segments returns the totals of the appends to the segmented log
   * @param operations receives each write
   */
  record Owner(
      Runnable suspendBypass,
      Consumer<String> onFailure,
      Supplier<GroupCommitLoop.Totals> segments,
      DiskOperations operations) {}

  private final RocksDB db;
  private final WalBypass bypass;
  private final SyncedSequenceFile syncMarker;
  private final boolean sync;
  private final GroupCommitLoop<WriteBatchEncoder> commits;
  private final Owner owner;

  /** Starts the writer. */
  LogWriter(
      RocksDB db,
      WalBypass bypass,
      SyncedSequenceFile syncMarker,
      RaftDatabaseConfig config,
      String name,
      Owner owner) {
    this.db = db;
    this.bypass = bypass;
    this.syncMarker = syncMarker;
    this.sync = config.syncLog();
    this.owner = owner;
    this.commits = new GroupCommitLoop<>(
        "raft-log-writer-" + name,
        config,
        owner.operations(),
        WriteBatchEncoder::length,
        this::write,
        owner.onFailure());
  }

  /**
   * Appends the records and returns when they and all earlier writes are durable. Batches of one
   * thread are written in the order of the calls.
   *
   * @throws IllegalStateException if the disk has failed or the database is closed
   */
  public void append(WriteBatchEncoder batch) {
    owner.suspendBypass().run();
    appendIndependent(batch);
  }

  /**
   * Like {@link #append}, for records that stay correct if a crash loses earlier
   * {@linkplain RaftDatabase#writeReplayable replayable writes}. Never waits for a flush.
   */
  void appendIndependent(WriteBatchEncoder batch) {
    if (!tryAppendIndependent(batch)) {
      String failure = commits.failure();
      throw failure == null
          ? new ClosedException("the database is closed")
          : new DiskFailedException(failure);
    }
  }

  /**
   * Makes earlier replayable writes durable not later than the next append. Returns false like
   * {@link #tryAppendIndependent}.
   */
  boolean trySuspendBypass() {
    try {
      owner.suspendBypass().run();
      return true;
    } catch (DiskFailedException | ClosedException e) {
      return false;
    }
  }

  /**
   * Like {@link #appendIndependent}, but returns false if the disk has failed or the database is
   * closed.
   */
  boolean tryAppendIndependent(WriteBatchEncoder batch) {
    return batch.isEmpty() ? commits.failure() == null : commits.append(batch);
  }

  public Stats stats() {
    GroupCommitLoop.Totals all = commits.totals().plus(owner.segments().get());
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
      bypass.writeLogged(batch);
    }
    long written = bypass.recoverableSequence();
    // Write and sync separately. A synced write would hold RocksDB's write queue, and all apply
    // writes in it, until the disk has finished.
    db.flushWal(sync);
    if (sync) {
      syncMarker.synced(written);
    }
  }

  /** Writes everything that was submitted before and ends the thread. */
  void close() {
    commits.close();
  }
}
