package io.quorate.datamove.archive;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.storage.StorageException;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.datamove.transfer.ProgressListener;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Archives all changes of a cluster, with base backups from time to time, until its thread is
 * interrupted. It covers all namespaces, also later ones, unless the client has named one. A later
 * run continues where this one stopped.
 */
public final class ArchiveLoop {
  private final KvClient client;
  private final Settings settings;
  private final ProgressListener listener;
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
   * Same, for another cluster than the archived one.
   *
   * @param takeOver the newest timeline, which this cluster ends; 0: none
   * @hidden
   */
  public ArchiveLoop(KvClient client, Settings settings, ProgressListener listener, int takeOver) {
    this.takeOver = takeOver;
    this.client = client;
    this.settings = settings;
    this.listener = listener;
  }

  /**
   * Runs until the thread is interrupted. Waits while the storage or the cluster is unavailable,
   * unless it has been so from the start.
   *
   * @throws StorageException if the storage cannot be used
   * @throws BackupException if the archive is that of another cluster
   */
  public void run() {
    FileStorage storage = settings.storage();
    try {
      // A wrong address is reported at once.
      if (CopyScope.of(client).all()) {
        new NamespaceArchives(client.base(), settings, listener).run(takeOver);
      } else if (new CatalogFiles(storage).timelines().isEmpty()) {
        new NamespaceArchive(client, storage, settings, listener, ArchiveRole.ALONE).run(takeOver);
      } else {
        throw new BackupException(
            storage
                + " is the archive of a whole cluster: leave out --namespace, or use an empty directory");
      }
    } catch (InterruptedException e) {
      listener.onLine("archive stopped");
    }
  }
}
