package io.quorate.datamove.archive;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.datamove.feed.FeedNames;
import io.quorate.datamove.feed.FeedRunner;
import io.quorate.datamove.feed.FeedStatus;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.FileStorage.WriterLock;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Archives all changes of a cluster, with base backups from time to time, until its thread is
 * interrupted. A later run continues where this one stopped.
 */
public final class ArchiveLoop {
  private static final String ID_FILE = "archive.id";

  /** Exists only in the archive of a prefix view, and contains that prefix. */
  private static final String PREFIX_FILE = "archive.prefix";

  private final KvClient client;
  private final Settings settings;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final int takeOver;

  /**
   * Settings of an archive.
   *
   * @param storage the archive, or an empty place for it
   * @param name distinguishes the archives of one cluster
   * @param baseEvery time between two base backups
   * @param keep age up to which every revision can be restored; older files are deleted
   * @param keepHistory how long the cluster keeps changes for an archive that is not running or
   *     cannot write
   * @param parallel ranges read at once for a base backup
   * @param bytesPerSecond maximum rate of a base backup; 0: no limit
   */
  public record Settings(
      FileStorage storage,
      String name,
      Duration baseEvery,
      Duration keep,
      Duration keepHistory,
      int parallel,
      long bytesPerSecond) {}

  public ArchiveLoop(QuorateClient client, Settings settings, Consumer<String> progress) {
    this(client, settings, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress, for the keys of any client. */
  public ArchiveLoop(KvClient client, Settings settings, ProgressListener listener) {
    this(client, settings, listener, 0);
  }

  /**
   * Same, for a cluster that need not descend from the archived one.
   *
   * @param takeOver the newest timeline, which this cluster ends; 0: none
   * @hidden
   */
  public ArchiveLoop(KvClient client, Settings settings, ProgressListener listener, int takeOver) {
    this.takeOver = takeOver;
    this.client = client;
    this.settings = settings;
    this.listener = listener;
    this.progress = listener::onLine;
  }

  /**
   * Runs until the thread is interrupted. Waits while the storage or the cluster is unavailable,
   * unless it has been so from the start.
   *
   * @throws StorageException if the storage cannot be used
   * @throws BackupException if the archive is that of another cluster, from which this one does not
   *     descend
   */
  public void run() {
    // A wrong address is reported at once.
    client.base().placement().oracle().current().join();
    requireSamePrefix();
    try {
      while (true) {
        try {
          archive(new Retries(progress).call(() -> ArchivedCluster.of(client.base())));
        } catch (ArchiveSink.EpochEndedException e) {
          progress.accept(String.valueOf(e.getMessage()));
        }
      }
    } catch (InterruptedException e) {
      progress.accept("archive stopped");
    }
  }

  private void archive(ArchivedCluster cluster) throws InterruptedException {
    TimelineHistory history = new TimelineHistory(settings.storage());
    int timeline = history.enter(cluster, takeOver);
    ArchiveStore store = new ArchiveStore(TimelineStorage.of(settings.storage(), timeline));
    try (WriterLock lock = history.lock(timeline, "archive.lock")) {
      lock.check();
      if (timeline > TimelineStorage.FIRST) {
        progress.accept("this cluster writes timeline " + timeline + " of the archive");
      }
      listener.onWriting();
      ChangeFeedOptions feed = ChangeFeedOptions.of(
              FeedNames.of(
                  "archive-" + settings.name(), FeedNames.storedId(settings.storage(), ID_FILE)),
              KeyRange.ALL)
          .withKeepHistory(settings.keepHistory());
      try (BaseSchedule bases = new BaseSchedule(
              client, settings, store, () -> history.deleteBefore(timeline), progress);
          ArchiveSink sink =
              new ArchiveSink(client, store, lock, bases, cluster.keyspace(), progress)) {
        follow(feed, sink);
      }
    }
  }

  /** The keys of two views must not meet in one archive. */
  private void requireSamePrefix() {
    FileStorage storage = settings.storage();
    List<String> files = storage.list().stream().map(FileStorage.Entry::name).toList();
    Bytes archived = Bytes.EMPTY;
    if (files.contains(PREFIX_FILE)) {
      try (InputStream in = storage.read(PREFIX_FILE)) {
        archived = Bytes.wrap(in.readAllBytes());
      } catch (IOException e) {
        throw new StorageException(
            "cannot read " + storage + "/" + PREFIX_FILE + ": " + e.getMessage(), e);
      }
    } else if (!client.prefix().isEmpty()
        && !files.contains(ID_FILE)
        && !ArchiveStore.isArchive(storage)) {
      archived = client.prefix();
      storage.put(PREFIX_FILE, archived.toByteArray());
    }
    if (!archived.equals(client.prefix())) {
      throw new BackupException(storage + " is the archive of "
          + (archived.isEmpty() ? "a whole cluster" : "the prefix " + archived)
          + ": use an empty directory");
    }
  }

  private void follow(ChangeFeedOptions feed, ArchiveSink sink) throws InterruptedException {
    // Each batch is appended at once, with the time of its arrival.
    ChangeSinkOptions options =
        ChangeSinkOptions.DEFAULT.withLinger(Duration.ZERO).withRetryFor(settings.keepHistory());
    while (true) {
      try {
        new FeedRunner(client, feed, options, listener, this::report).run(sink);
      } catch (ChangeSinkException e) {
        if (!e.isCompacted()) {
          throw e;
        }
        sink.skipToNewest();
      }
    }
  }

  private void report(FeedStatus status) {
    if (!status.isFollowing()) {
      progress.accept(status.text("archived"));
      return;
    }
    if (status.behind() > 0) {
      progress.accept("the archive is " + status.behind() + " revisions behind");
    }
    // Scripts read the rest of this line as a number.
    progress.accept("archived up to revision " + status.revision());
  }
}
