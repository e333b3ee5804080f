package io.quorate.datamove;

import io.quorate.client.KvClient;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.BackupStore;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.backup.PrefixRestore;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.backup.RestoreOptions;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.model.Bytes;

/** Restores a backup, a snapshot or a revision of an archive. Not thread-safe. */
public final class Restore {
  private final BackupSource source;
  private final KvClient target;
  private int parallel;
  private long bytesPerSecond;
  private boolean resume;
  private boolean discard;
  private long bumpRevision;
  private boolean withoutAuth;
  private ProgressListener listener = new ProgressListener() {};

  private Restore(BackupSource source, KvClient target) {
    this.source = source;
    this.target = target;
  }

  /** Prepares the restore of a backup. */
  public static Restore of(FileStorage backup, KvClient target) {
    return new Restore(BackupStore.open(backup), target);
  }

  /** Prepares the restore of any source, which remains open. */
  public static Restore of(BackupSource source, KvClient target) {
    return new Restore(source, target);
  }

  /**
   * Sets the number of files that are restored at the same time. Default: one for each store, from
   * 4 to 12.
   */
  public Restore parallel(int parallel) {
    this.parallel = parallel;
    return this;
  }

  /** Limits the rate. Default: 0, no limit. */
  public Restore bytesPerSecond(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
    return this;
  }

  /**
   * Sets whether to continue an interrupted restore; otherwise the target must have no keys.
   * Default: false.
   */
  public Restore resume(boolean resume) {
    this.resume = resume;
    return this;
  }

  /**
   * Sets whether a whole restore first removes the keys and leases of an unfinished one. It never
   * removes those of a target that is open. Default: false.
   */
  public Restore discard(boolean discard) {
    this.discard = discard;
    return this;
  }

  /**
   * Skips revisions after the backup's, so that no revision of the lost cluster recurs. Default: 0.
   */
  public Restore bumpRevision(long bumpRevision) {
    this.bumpRevision = bumpRevision;
    return this;
  }

  /**
   * Sets whether to leave out users and roles, and to accept a target without authentication.
   * Default: false.
   */
  public Restore withoutAuth(boolean withoutAuth) {
    this.withoutAuth = withoutAuth;
    return this;
  }

  /** Sets the receiver of the progress. Default: none. */
  public Restore listener(ProgressListener listener) {
    this.listener = listener;
    return this;
  }

  /**
   * A complete restore.
   *
   * @param revision revision of the source
   * @param leases number of leases in the source
   */
  public record Result(long revision, long keys, long leases) {}

  /**
   * Restores everything into a new cluster, where keys keep their revisions; or all keys into an
   * empty prefix view, where they get new ones. A new cluster refuses other clients until the
   * restore has finished. After a failure, the restore can be resumed.
   */
  public Result run() {
    if (!target.prefix().isEmpty()) {
      long keys = runPrefix(Bytes.EMPTY, Bytes.EMPTY);
      return new Result(
          source.manifest().revision(), keys, source.manifest().leases().size());
    }
    if (discard) {
      IncompleteCopy.discard(target.base(), listener::onLine);
    }
    RestoreLoop.Restored restored =
        new RestoreLoop(target.base(), source, options(), listener).run();
    return new Result(restored.revision(), restored.keys(), restored.leases());
  }

  /**
   * Throws what {@link #run} would throw before it closes a new cluster. Changes nothing.
   *
   * @hidden
   */
  public void check() {
    new RestoreLoop(target.base(), source, options(), listener).check();
  }

  /**
   * Restores the keys with a prefix into a cluster that is in use. They get new revisions.
   *
   * @param into replaces the prefix; keys under another name do not expire
   * @return the number of keys
   */
  public long runPrefix(Bytes prefix, Bytes into) {
    return new PrefixRestore(target, source, prefix, into, options(), listener).run();
  }

  private RestoreOptions options() {
    return new RestoreOptions(parallel, bytesPerSecond, resume, bumpRevision, withoutAuth);
  }
}
