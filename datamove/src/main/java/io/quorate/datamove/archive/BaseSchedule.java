package io.quorate.datamove.archive;

import io.quorate.client.KvClient;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.Termination;
import io.quorate.datamove.archive.ArchiveStore.Base;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.ProgressListener;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the base backups of an archive when they are due, and then deletes files that are too old.
 * It is called by the archive's thread, and works on a thread of its own.
 */
final class BaseSchedule implements AutoCloseable {
  private static final Duration FIRST_RETRY = Duration.ofMinutes(1);
  private static final int MAX_DOUBLINGS = 6;
  private static final long STOP_SECONDS = 10;

  private final KvClient client;
  private final ArchiveLoop.Settings settings;
  private final Consumer<String> progress;
  private final ArchiveStore store;
  private final Runnable deletePredecessors;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(DaemonThreads.named("archive-base"));
  private @Nullable Future<Long> running;
  private long dueMillis;
  private int failures;

  /** Whether no base backup that has begun so far leads to the newest changes. */
  private boolean needed;

  private boolean hasBase;

  /**
   * Deletes what interrupted processes left. The caller has the lock of the timeline.
   *
   * @param deletePredecessors deletes the earlier timelines
   */
  BaseSchedule(
      KvClient client,
      ArchiveLoop.Settings settings,
      ArchiveStore store,
      Runnable deletePredecessors,
      Consumer<String> progress) {
    this.client = client;
    this.settings = settings;
    this.store = store;
    this.deletePredecessors = deletePredecessors;
    this.progress = progress;
    store.deleteIncompleteBases();
    this.dueMillis = store.bases().stream()
        .mapToLong(base -> base.manifest().takenMillis() + settings.baseEvery().toMillis())
        .max()
        .orElse(0);
    this.hasBase = dueMillis > 0;
  }

  /** Takes the next base backup as soon as possible, since the changes have a gap. */
  void takeNow() {
    dueMillis = 0;
    needed = true;
    hasBase = false;
  }

  /** Returns whether a complete base backup leads to the newest changes. */
  boolean hasBase() {
    return hasBase;
  }

  /** Starts a base backup if one is due, and reports one that has ended. */
  void run(WriterLock lock) {
    Future<Long> ended = running;
    if (ended != null && ended.isDone()) {
      running = null;
      finish(ended);
    }
    long now = System.currentTimeMillis();
    if (running == null && now >= dueMillis) {
      lock.check();
      dueMillis = now + settings.baseEvery().toMillis();
      needed = false;
      running = thread.submit(() -> take(lock));
    }
  }

  private void finish(Future<Long> ended) {
    try {
      progress.accept("base backup of revision " + ended.get() + " complete");
      failures = 0;
      hasBase = !needed;
    } catch (ExecutionException e) {
      Duration pause = FIRST_RETRY.multipliedBy(1L << Math.min(failures, MAX_DOUBLINGS));
      failures++;
      String reason = e.getCause() instanceof RuntimeException known
          ? String.valueOf(Futures.cause(known).getMessage())
          : e.toString();
      progress.accept(
          "the base backup failed: " + reason + "; next attempt in " + pause.toMinutes() + " min");
      dueMillis = System.currentTimeMillis() + pause.toMillis();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private long take(WriterLock lock) {
    store.deleteIncompleteBases();
    long revision;
    try {
      BackupLoop backup = new BackupLoop(
          client,
          store.nextBase(),
          settings.parallel(),
          settings.bytesPerSecond(),
          ProgressListener.ofLines(message -> progress.accept("base backup: " + message)));
      revision = backup.runIfEmpty().orElseGet(backup::run).revision();
    } catch (RuntimeException e) {
      deleteAfter(e);
      throw e;
    }
    // A successor needs the old base backups of this timeline, and has no use for the new one.
    lock.check();
    deleteOld();
    return revision;
  }

  /** On a full disk, the changes need the space of a failed base backup. */
  private void deleteAfter(RuntimeException failure) {
    try {
      store.deleteIncompleteBases();
    } catch (StorageException e) {
      failure.addSuppressed(e);
    }
  }

  private void deleteOld() {
    long oldest = System.currentTimeMillis() - settings.keep().toMillis();
    List<Base> bases = store.bases();
    // The newest base from before the limit is needed for the revisions right after the limit.
    Optional<Base> first = bases.stream()
        .filter(base -> base.manifest().takenMillis() <= oldest)
        .max(Comparator.comparingLong(Base::number));
    if (first.isEmpty()) {
      return;
    }
    // The new base must survive a power failure before the old ones are gone.
    store.storage().sync();
    for (Base base : bases) {
      if (base.number() < first.get().number()) {
        base.folder().deleteAll();
      }
    }
    for (ChangeFile file : store.changes()) {
      if (file.span().to() <= first.get().revision()) {
        store.storage().delete(file.name());
      }
    }
    new AuthFiles(store.storage()).deleteBefore(first.get().revision());
    deletePredecessors.run();
  }

  @Override
  public void close() {
    // The next owner of the archive's lock deletes an incomplete base backup.
    Termination.interrupt(thread, Duration.ofSeconds(STOP_SECONDS));
  }
}
