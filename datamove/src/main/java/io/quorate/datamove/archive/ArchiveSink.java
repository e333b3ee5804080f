package io.quorate.datamove.archive;

import io.quorate.client.KvClient;
import io.quorate.client.changes.BufferedChangeSink;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.changes.Outage;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.storage.AppendableStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.LockLostException;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CopyRun;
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
  private final ArchivedCluster cluster;
  private final ArchiveStatus status;
  private final Consumer<String> progress;
  private final ArchiveClock clock = new ArchiveClock();
  private final ExecutorService mergeThread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("archive-merge"));
  private CompletableFuture<?> merge = CompletableFuture.completedFuture(null);
  private CompletableFuture<Sample> sample = new CompletableFuture<>();
  private long upkeepNanos = System.nanoTime();
  private @Nullable AuthArchiver users;

  /**
   * Whether the history was checked since the feed was opened, which holds a GC barrier from then
   * on.
   */
  private boolean checked;

  private boolean skip;
  private Optional<Long> started = Optional.empty();
  private @Nullable Open open;

  private record Open(ChangeWriter file, BatchWriter batches, LeaseTimes leases) {}

  private record Sample(Moment moment, long authRevision, long nanos) {}

  private interface Step<T> {
    T run() throws InterruptedException;
  }

  /** The keys have changed without events, so that only a new base backup continues the archive. */
  static final class HistoryEndedException extends RuntimeException {
    HistoryEndedException(String cause) {
      super(cause + ": the archive continues with a new base backup");
    }
  }

  /**
   * Creates the sink of a timeline whose lock the caller holds.
   *
   * @param cluster whose namespace is open
   */
  ArchiveSink(
      KvClient client,
      ArchiveStore store,
      WriterLock lock,
      BaseSchedule bases,
      ArchivedCluster cluster,
      ArchiveStatus status,
      Consumer<String> progress) {
    this.client = client;
    this.store = store;
    this.lock = lock;
    this.bases = bases;
    this.cluster = cluster;
    this.status = status;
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
      // Without changes there is no file, and the first base backup may be on its way.
      Optional<Long> last = store.recover().or(() -> started);
      Sample now = requestSample().join();
      Moment newest = now.moment();
      // In this order: the revision must be one of the timeline's history.
      checkHistory();
      checked = false;
      if (users == null) {
        Moment unchanged = status
            .start()
            .or(() -> last.map(revision -> new Moment(revision, 0)))
            .orElse(newest);
        skip |= wasRefilled();
        users = new AuthArchiver(client, new AuthFiles(store.storage()), lock, unchanged);
      }
      // Before any key: authentication may have been enabled while the archive was not running.
      users.archive(newest, now.authRevision());
      long from = skip ? newest.revision() : last.orElse(newest.revision());
      if (last.isPresent() && last.get() < from) {
        progress.accept("the cluster no longer has the changes after revision " + last.get()
            + ": the archive continues with a new base backup");
        bases.takeNow();
      } else if (skip || (last.isPresent() && store.timeline().baseFor(from).isEmpty())) {
        // An earlier run ended after such a gap, before its base backup was complete.
        bases.takeNow();
      }
      ChangeWriter file = store.write(from);
      open = new Open(
          file, new BatchWriter(file, from, this::millis), new LeaseTimes(client.leases()));
      skip = false;
      started = Optional.of(from);
      return Optional.of(Checkpoint.after(from));
    });
  }

  /** Returns whether a restore or a migration has written keys since the last base backup. */
  private boolean wasRefilled() {
    return store
        .newestIndex()
        .filter(index -> index.copyRun() != cluster.copy().getRun())
        .isPresent();
  }

  /** Throws {@link HistoryEndedException} unless all changes so far have had events. */
  void requireSameHistory() throws IOException, InterruptedException {
    checked = retriable(() -> {
      checkHistory();
      return true;
    });
  }

  private void checkHistory() {
    if (!Long.toHexString(client.base().placement().keyspaceId().join())
        .equals(cluster.keyspace())) {
      throw new HistoryEndedException("a recovery of the cluster has lost data");
    }
    if (CopyRun.stateOf(client.base()).getRun() != cluster.copy().getRun()) {
      throw new HistoryEndedException("a restore or migration has begun");
    }
  }

  private CompletableFuture<Sample> requestSample() {
    long nanos = System.nanoTime();
    long millis = System.currentTimeMillis();
    sample = client.base().placement().oracle().current().thenApply(state -> {
      clock.sample(state.revision(), nanos);
      return new Sample(new Moment(state.revision(), millis), state.authRevision(), nanos);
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
    if (!checked) {
      requireSameHistory();
    }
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
        Optional<Sample> seen = sample
            .thenApply(Optional::of)
            .exceptionally(unavailable -> Optional.empty())
            .join();
        Futures.ignore(requestSample());
        seen.ifPresent(one -> {
          Objects.requireNonNull(users).archive(one.moment(), one.authRevision());
          status.onSample(one.moment(), one.nanos());
        });
      }
      if (System.nanoTime() - upkeepNanos >= UPKEEP_NANOS) {
        upkeepNanos = System.nanoTime();
        lock.check();
        merge();
      }
      bases.run(lock);
      status.onDurable(durable, bases.hasBase());
      return Optional.of(Checkpoint.after(durable));
    });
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
