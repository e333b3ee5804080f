package io.quorate.datamove.archive;

import io.quorate.auth.AuthImage;
import io.quorate.client.KvClient;
import io.quorate.client.changes.BufferedChangeSink;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.changes.Outage;
import io.quorate.client.placement.OracleState;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.auth.AuthExport;
import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores a feed of all keys in an archive, and starts its base backups and merges. After a failure
 * it continues at the last complete revision. Not thread-safe. Blocks on I/O.
 */
final class ArchiveSink implements BufferedChangeSink {
  private static final long UPKEEP_NANOS = Duration.ofSeconds(10).toNanos();

  private final KvClient client;
  private final ArchiveStore store;
  private final WriterLock lock;
  private final BaseSchedule bases;
  private final String keyspace;
  private final Consumer<String> progress;
  private final ArchiveClock clock = new ArchiveClock();
  private final ExecutorService mergeThread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("archive-merge"));
  private CompletableFuture<?> merge = CompletableFuture.completedFuture(null);
  private CompletableFuture<OracleState> sample =
      CompletableFuture.completedFuture(OracleState.NONE);
  private long upkeepNanos = System.nanoTime();
  private long authRevision;
  private boolean skip;
  private @Nullable Open open;

  private record Open(ChangeWriter file, BatchWriter batches, LeaseTimes leases) {}

  private interface Step<T> {
    T run() throws InterruptedException;
  }

  /** A recovery of the cluster has lost data. Its changes now belong to a new timeline. */
  static final class EpochEndedException extends RuntimeException {
    EpochEndedException() {
      super(
          "a recovery of the cluster has lost data: the archive continues with a new base backup");
    }
  }

  /**
   * Creates the sink of a timeline whose lock the caller holds.
   *
   * @param keyspace of that timeline
   */
  ArchiveSink(
      KvClient client,
      ArchiveStore store,
      WriterLock lock,
      BaseSchedule bases,
      String keyspace,
      Consumer<String> progress) {
    this.client = client;
    this.store = store;
    this.lock = lock;
    this.bases = bases;
    this.keyspace = keyspace;
    this.progress = progress;
  }

  /**
   * Lets the next start continue at the newest revision, since the cluster has removed the changes
   * before it.
   */
  void skipToNewest() {
    skip = true;
  }

  @Override
  public Optional<Checkpoint> resume() throws IOException, InterruptedException {
    return retriable(() -> {
      closeFile();
      lock.check();
      if (store.hasCorruptGrowingFile()) {
        progress.accept(
            "the last file of changes is corrupt: the archive continues with a new base backup");
        bases.takeNow();
      }
      Optional<Long> last = store.recover();
      long newest = requestSample().join().revision();
      // In this order: the revision must be one of the timeline's epoch.
      if (!Long.toHexString(client.base().placement().keyspaceId().join()).equals(keyspace)) {
        throw new EpochEndedException();
      }
      long from = skip ? newest : last.orElse(newest);
      if (last.isPresent() && last.get() < from) {
        progress.accept("the cluster no longer has the changes after revision " + last.get()
            + ": the archive continues with a new base backup");
        bases.takeNow();
      } else if (last.isPresent() && store.timeline().baseFor(from).isEmpty()) {
        // An earlier run ended after such a gap, before its base backup was complete.
        bases.takeNow();
      }
      ChangeWriter file = store.write(from);
      open = new Open(
          file, new BatchWriter(file, from, this::millis), new LeaseTimes(client.leases()));
      skip = false;
      return Optional.of(Checkpoint.after(from));
    });
  }

  private CompletableFuture<OracleState> requestSample() {
    long nanos = System.nanoTime();
    sample = client.base().placement().oracle().current().thenApply(state -> {
      clock.sample(state.revision(), nanos);
      return state;
    });
    return sample;
  }

  private long millis(long revision) {
    return clock.isCurrent(revision, System.nanoTime())
        ? System.currentTimeMillis()
        : ArchiveRecord.UNKNOWN_TIME;
  }

  @Override
  public void store(ChangeBatch batch) throws IOException, InterruptedException {
    Open to = Objects.requireNonNull(open);
    retriable(() -> {
      to.batches().append(batch, to.leases().of(batch.changes()));
      return true;
    });
  }

  @Override
  public Optional<Checkpoint> sync() throws IOException, InterruptedException {
    Open to = Objects.requireNonNull(open);
    return retriable(() -> {
      long durable = to.file().sync();
      if (sample.isDone()) {
        OracleState seen = sample.exceptionally(unavailable -> OracleState.NONE).join();
        Futures.ignore(requestSample());
        archiveAuth(seen);
      }
      if (System.nanoTime() - upkeepNanos >= UPKEEP_NANOS) {
        upkeepNanos = System.nanoTime();
        lock.check();
        merge();
      }
      bases.run(lock);
      return Optional.of(Checkpoint.after(durable));
    });
  }

  private void archiveAuth(OracleState seen) {
    if (seen.authRevision() > authRevision) {
      AuthImage auth = AuthExport.of(client).join();
      // The revision may be an old one, which a successor's history includes.
      lock.check();
      new AuthFiles(store.storage()).write(seen.revision(), auth);
      authRevision = seen.authRevision();
    }
  }

  /** Merges small files, unless the storage has none because its files grow. */
  private void merge() {
    if (merge.isDone() && !(store.storage() instanceof AppendableStorage)) {
      merge = CompletableFuture.runAsync(new ChangeMerger(store)::run, mergeThread)
          .exceptionally(e -> {
            progress.accept("merging small files failed: " + Futures.cause(e).getMessage()
                + "; it is repeated");
            return null;
          });
    }
  }

  /** The cluster keeps the changes for a while, so that a full disk or an outage leaves no gap. */
  private static <T> T retriable(Step<T> step) throws IOException, InterruptedException {
    try {
      return step.run();
    } catch (RuntimeException e) {
      Throwable cause = Futures.cause(e);
      if (Outage.isTemporary(cause)
          || (cause instanceof StorageException && !(cause instanceof LockLostException))) {
        throw new IOException(cause.getMessage(), cause);
      }
      throw e;
    }
  }

  private void closeFile() {
    Open last = open;
    open = null;
    if (last != null) {
      try {
        last.file().close();
      } catch (StorageException e) {
        progress.accept("the last file is completed at the next start: " + e.getMessage());
      }
    }
  }

  @Override
  public void close() {
    mergeThread.shutdownNow();
    closeFile();
  }
}
