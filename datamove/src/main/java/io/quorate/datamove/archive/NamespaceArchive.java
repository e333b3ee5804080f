package io.quorate.datamove.archive;

import io.quorate.client.BlockingWatch;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.ChangeBatch;
import io.quorate.client.changes.ChangeFeedOptions;
import io.quorate.client.changes.ChangeSinkException;
import io.quorate.client.changes.ChangeSinkOptions;
import io.quorate.client.changes.Checkpoint;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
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
import io.quorate.namespace.InboundCopies;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Archives all changes of one namespace or prefix view, with base backups. Used once. Blocks. */
final class NamespaceArchive {
  private static final String ID_FILE = "archive.id";

  /** Exists only in the archive of a prefix view, and contains that prefix. */
  private static final String PREFIX_FILE = "archive.prefix";

  private static final Duration POLL = Duration.ofSeconds(1);

  private final KvClient client;
  private final FileStorage storage;
  private final ArchiveLoop.Settings settings;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final ArchiveRole role;

  /** @param storage replaces that of the settings */
  NamespaceArchive(
      KvClient client,
      FileStorage storage,
      ArchiveLoop.Settings settings,
      ProgressListener listener,
      ArchiveRole role) {
    this.client = client;
    this.storage = storage;
    this.settings = settings;
    this.listener = listener;
    this.progress = listener::onLine;
    this.role = role;
  }

  /** @param takeOver see {@link io.quorate.datamove.Archive#takeOverTimeline} */
  void run(int takeOver) throws InterruptedException {
    requireSamePrefix();
    while (true) {
      ArchivedCluster cluster = new Retries(progress).call(() -> ArchivedCluster.of(client.base()));
      if (role instanceof ArchiveRole.Tenant tenant && InboundCopies.isClosed(cluster.copy())) {
        // It has no data until its restore or migration has finished.
        tenant.onRestorable().accept(Long.MAX_VALUE);
        Thread.sleep(POLL.toMillis());
        continue;
      }
      try {
        archive(cluster, takeOver);
      } catch (ArchiveSink.HistoryEndedException e) {
        progress.accept(String.valueOf(e.getMessage()));
      }
    }
  }

  private void archive(ArchivedCluster cluster, int takeOver) throws InterruptedException {
    TimelineHistory history = new TimelineHistory(storage);
    int timeline = history.enter(cluster, takeOver);
    ArchiveStore store = new ArchiveStore(TimelineStorage.of(storage, timeline));
    try (WriterLock lock = history.lock(timeline, "archive.lock")) {
      lock.check();
      if (timeline > TimelineStorage.FIRST) {
        progress.accept("this cluster writes timeline " + timeline + " of the archive");
      }
      listener.onWriting();
      String name =
          FeedNames.of("archive-" + settings.name(), FeedNames.storedId(storage, ID_FILE));
      ArchiveStatus status = new ArchiveStatus(
          role,
          MomentFile.ofChanges(storage, timeline),
          new ArchiveHeartbeat(
              client.base().placement().history(), name, "archive '" + settings.name() + "'"));
      try (BaseSchedule bases = new BaseSchedule(
              client, settings, store, () -> history.deleteBefore(timeline), progress);
          ArchiveSink sink =
              new ArchiveSink(client, store, lock, bases, cluster, status, progress)) {
        if (role instanceof ArchiveRole.Tenant) {
          followWhileEmpty(sink);
        }
        follow(
            ChangeFeedOptions.of(name, KeyRange.ALL).withKeepHistory(settings.keepHistory()), sink);
      }
    }
  }

  /** The keys of two views must not meet in one archive. */
  private void requireSamePrefix() {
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

  /**
   * Archives a tenant without the GC barrier of a feed until its first key, since that would keep a
   * restore or migration from filling it. After any failure the feed continues, which knows how to
   * retry.
   */
  private void followWhileEmpty(ArchiveSink sink) throws InterruptedException {
    try {
      if (!client
          .range(KeyRange.ALL, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount())
          .join()
          .kvs()
          .isEmpty()) {
        return;
      }
      long from = sink.resume().orElseThrow().revision();
      try (BlockingWatch watch = client
          .blocking()
          .watch(KeyRange.ALL, WatchOptions.DEFAULT.from(from + 1).withProgressEvery(POLL))) {
        while (true) {
          Optional<WatchUpdate> update = watch.poll(POLL.multipliedBy(2));
          sink.requireSameHistory();
          if (update.isPresent() && !update.get().events().isEmpty()) {
            return;
          }
          from = Math.max(from, update.map(WatchUpdate::revision).orElse(0L));
          sink.store(new ChangeBatch(List.of(), List.of(), Checkpoint.after(from)));
          sink.sync();
        }
      }
    } catch (IOException | QuorateException | CompletionException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  private void follow(ChangeFeedOptions feed, ArchiveSink sink) throws InterruptedException {
    // Each batch is appended at once, with the time of its arrival.
    ChangeSinkOptions options =
        ChangeSinkOptions.DEFAULT.withLinger(Duration.ZERO).withRetryFor(settings.keepHistory());
    while (true) {
      try {
        new FeedRunner(client, feed, options, new OfAllNamespaces(), this::report).run(sink);
      } catch (ChangeSinkException e) {
        if (!e.isCompacted()) {
          throw e;
        }
        sink.skipToNewest();
      }
    }
  }

  /** Returns the revision that this archive and those for which it reports have reached. */
  private long withOthers(long revision) {
    return role instanceof ArchiveRole.First first
        ? Math.min(revision, first.others().getAsLong())
        : revision;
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
    progress.accept("archived up to revision " + withOthers(status.revision()));
  }

  /** Reports the progress of the slowest namespace. */
  private final class OfAllNamespaces implements ProgressListener {
    @Override
    public void onLine(String line) {
      listener.onLine(line);
    }

    @Override
    public void onFollowing(long revision, long behind) {
      long slowest = withOthers(revision);
      listener.onFollowing(slowest, behind + revision - slowest);
    }

    @Override
    public void onLagUnknown(String reason) {
      listener.onLagUnknown(reason);
    }
  }
}
