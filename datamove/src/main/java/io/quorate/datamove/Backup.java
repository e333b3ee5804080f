package io.quorate.datamove;

import io.quorate.client.KvClient;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.backup.BackupLoop;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.ProgressListener;

/**
 * Writes the keys, leases, users and roles of all namespaces, each as of one revision. With the
 * client of a tenant or of a named namespace, it writes only that one. The backup of a prefix view
 * has its keys without the prefix, their leases, and no users. Not thread-safe.
 */
public final class Backup {
  private final KvClient client;
  private final FileStorage target;
  private int parallel;
  private long bytesPerSecond;
  private ProgressListener listener = new ProgressListener() {};

  private Backup(KvClient client, FileStorage target) {
    this.client = client;
    this.target = target;
  }

  /** Prepares a backup into a place that is empty or does not exist. */
  public static Backup of(KvClient client, FileStorage target) {
    return new Backup(client, target);
  }

  /**
   * Sets the number of ranges that are read at the same time. Default: one for each store, from 4
   * to 12.
   */
  public Backup parallel(int parallel) {
    this.parallel = parallel;
    return this;
  }

  /** Limits the rate. Default: 0, no limit. */
  public Backup bytesPerSecond(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    return this;
  }

  /** Sets the receiver of the progress. Default: none. */
  public Backup listener(ProgressListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * A complete backup. The figures are those of the client's own namespace.
   *
   * @param bytes size of all files
   */
  public record Result(long revision, long keys, long leases, long bytes, int files) {}

  /**
   * Runs the backup. If it throws {@link BackupException} or an exception of the client, the backup
   * is not whole.
   */
  public Result run() {
    BackupLoop.Taken taken =
        new BackupLoop(client, target, parallel, bytesPerSecond, listener).run();
    return new Result(taken.revision(), taken.keys(), taken.leases(), taken.bytes(), taken.files());
  }
}
