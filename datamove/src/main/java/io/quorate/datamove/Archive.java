package io.quorate.datamove;

import io.quorate.client.KvClient;
import io.quorate.datamove.archive.ArchiveLoop;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.ProgressListener;
import java.time.Duration;

/**
 * Archives every change of all namespaces, also of later ones, with base backups. With the client
 * of a tenant, of a named namespace or of a prefix view, it archives only that. Not thread-safe.
 */
public final class Archive {
  private final KvClient client;
  private final FileStorage target;
  private String name = "default";
  private Duration baseEvery = Duration.ofDays(1);
  private Duration keep = Duration.ofDays(7);
  private Duration keepHistory = Duration.ofHours(6);
  private int parallel = 4;
  private long bytesPerSecond;
  private int takeOver;
  private ProgressListener listener = new ProgressListener() {};

  private Archive(KvClient client, FileStorage target) {
    this.client = client;
    this.target = target;
  }

  /** Prepares to continue an archive, or to start one in an empty place. */
  public static Archive of(KvClient client, FileStorage target) {
    return new Archive(client, target);
  }

  /** Names the archive among those of the cluster. Default: {@code default}. */
  public Archive name(String name) {
    this.name = name;
    return this;
  }

  /** Sets the time between two base backups. Default: a day. */
  public Archive baseEvery(Duration baseEvery) {
    this.baseEvery = baseEvery;
    return this;
  }

  /** Sets the age up to which every revision can be restored. Default: 7 days. */
  public Archive keep(Duration keep) {
    this.keep = keep;
    return this;
  }

  /** Sets how long a stopped run can be continued, at most a day. Default: 6 hours. */
  public Archive keepHistory(Duration keepHistory) {
    this.keepHistory = keepHistory;
    return this;
  }

  /** Sets the number of ranges that a base backup reads at the same time. Default: 4. */
  public Archive parallel(int parallel) {
    this.parallel = parallel;
    return this;
  }

  /** Limits the rate of base backups. Default: 0, no limit. */
  public Archive bytesPerSecond(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    return this;
  }

  /**
   * Ends the archive of another cluster, and continues it with this one, as after a failover. It
   * has an effect only while the given timeline is the newest. Default: 0, none.
   */
  public Archive takeOverTimeline(int timeline) {
    this.takeOver = timeline;
    return this;
  }

  /** Sets the receiver of the progress. Default: none. */
  public Archive listener(ProgressListener listener) {
    this.listener = listener;
    return this;
  }

  /** Runs until the thread is interrupted, or the archive cannot continue. */
  public void run() {
    new ArchiveLoop(
            client,
            new ArchiveLoop.Settings(
                target, name, baseEvery, keep, keepHistory, parallel, bytesPerSecond),
            listener,
            takeOver)
        .run();
  }
}
