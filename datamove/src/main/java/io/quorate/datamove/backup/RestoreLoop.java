package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.auth.PasswordHashes;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.RegionSpread;
import io.quorate.concurrent.TokenBucket;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.datamove.transfer.Progress;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Restores a backup into a new cluster. Leases have their full time to live, keys keep their
 * revisions and versions, and users their passwords. New revisions start above the backup's, and
 * the history before them counts as compacted. Used once. Blocks the caller's thread; its own
 * threads write the data.
 */
@Api
public final class RestoreLoop {
  /** Batches of this size are ingested as files. */
  private static final int BATCH_BYTES = 1280 << 10;

  private static final int BATCH_KEYS = 10_000;

  /** Size of a file from which its keys get a region of their own before they are written. */
  private static final long OWN_REGION_BYTES = 48L << 20;

  private final QuorateClient client;
  private final RegionSpread spread;
  private final BackupSource source;
  private final RestoreOptions options;
  private final TokenBucket rate;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final Retries retries;
  private final AuthTarget target;
  private final AtomicLong keys = new AtomicLong();

  /** Result of a restore. */
  public record Restored(long revision, long keys, long leases) {}

  /**
   * Restores a whole backup.
   *
   * @param from directory of a backup, or a snapshot file of Quorate
   * @param resume whether to continue an interrupted restore; otherwise the cluster must have no
   *     keys
   */
  public RestoreLoop(
      QuorateClient client,
      Path from,
      int parallel,
      long bytesPerSecond,
      boolean resume,
      Consumer<String> progress) {
    this(client, source(from), parallel, bytesPerSecond, resume, progress);
  }

  /** Same as the other constructor, with any source. */
  public RestoreLoop(
      QuorateClient client,
      BackupSource from,
      int parallel,
      long bytesPerSecond,
      boolean resume,
      Consumer<String> progress) {
    this(client, from, new RestoreOptions(parallel, bytesPerSecond, resume, 0, false), progress);
  }

  /**
   * Restores a whole backup, with all options.
   *
   * @param from remains open
   * @param progress receives lines for operators
   */
  public RestoreLoop(
      QuorateClient client, BackupSource from, RestoreOptions options, Consumer<String> progress) {
    this(client, from, options, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress. */
  public RestoreLoop(
      QuorateClient client, BackupSource from, RestoreOptions options, ProgressListener listener) {
    this.client = client;
    this.spread = new RegionSpread(client.placement());
    this.source = from;
    this.options = options;
    this.rate = TokenBucket.pacing(options.bytesPerSecond());
    this.listener = listener;
    this.progress = listener::onLine;
    this.retries = new Retries(progress);
    this.target = new AuthTarget(client);
  }

  /** Returns the backup in a directory, or in a snapshot file of Quorate. */
  public static BackupSource source(Path from) {
    return Files.isRegularFile(from)
        ? new SnapshotSource(from)
        : BackupStore.open(new DirectoryStorage(from));
  }

  /**
   * Runs the restore. If it throws {@link BackupException} or an exception of the client, the
   * restore can be resumed. If the source required authentication, the cluster does so on return.
   */
  public Restored run() {
    // Verify all files before anything is written, to avoid a partial restore.
    BackupCheck.checksums(source, options.parallel(), progress);
    Manifest manifest = source.manifest();
    if (!options.resume() && hasKeys(client, KeyRange.ALL)) {
      throw new BackupException(
          "the cluster already has keys: restore into a new cluster, or continue a restore with --resume");
    }
    AuthImage auth = auth();
    target.requireRestorable(auth);
    try (BackupBarrier barrier = BackupBarrier.ofRestore(client)) {
      try {
        restore(barrier, manifest, auth);
      } catch (RuntimeException e) {
        // Without keys there is nothing to continue, and the barrier would refuse backups for a
        // day.
        if (!options.resume() && isCertainlyEmpty()) {
          barrier.complete();
        }
        throw e;
      }
      barrier.complete();
    }
    if (auth.enabled()) {
      // Last, since this client may have no user.
      retries.run(target::enable);
      progress.accept("authentication is enabled, as in the source");
    }
    return new Restored(manifest.revision(), manifest.keys(), manifest.leases().size());
  }

  private boolean isCertainlyEmpty() {
    try {
      return !hasKeys(client, KeyRange.ALL);
    } catch (CompletionException unknown) {
      return false;
    }
  }

  private AuthImage auth() {
    if (options.withoutAuth()) {
      return AuthImage.EMPTY;
    }
    Optional<AuthImage> recorded = source.auth();
    if (recorded.isEmpty() && !target.isEnabled()) {
      progress.accept(
          "warning: an older version wrote this copy, without users and roles. Every client can read and write this cluster until you enable authentication");
    }
    return recorded.orElse(AuthImage.EMPTY);
  }

  static boolean hasKeys(KvClient client, KeyRange range) {
    return !client
        .range(range, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .isEmpty();
  }

  private void restore(BackupBarrier barrier, Manifest manifest, AuthImage auth) {
    long first = manifest.revision() + 1 + options.bumpRevision();
    retries.join(() -> client.placement().history().raiseRevision(first));
    listener.onWriting();
    retries.run(() -> target.copy(auth));
    auth.users().values().stream()
        .filter(user -> PasswordHashes.isTooCostly(user.passwordHash()))
        .forEach(user -> progress.accept("warning: the password of user " + user.name()
            + " has a bcrypt cost above " + PasswordHashes.TENANT_COST_MAX
            + ". Outside the namespace default it must be set again"));
    retries.run(() -> LeaseGrants.forEach(
        manifest.leases(), lease -> LeaseGrants.hold(client, lease.id(), lease.ttlSeconds())));
    List<Callable<Long>> jobs = new ArrayList<>();
    manifest.files().forEach(file -> jobs.add(() -> restore(barrier, file)));
    Progress done = new Progress(() -> CompletableFuture.completedFuture(manifest.keys()));
    BackupJobs.run(options.parallel(), jobs, () -> done.report(keys.get(), listener));
    long here = retries.join(() -> client.count(KeyRange.ALL));
    if (here != manifest.keys()) {
      throw new BackupException("the backup has " + manifest.keys() + " keys, the cluster has "
          + here + ": another client writes to it");
    }
    // Compact last, since GC could otherwise remove restored versions.
    retries.run(() -> RestoredHistory.close(client, first));
    // From now on the owners of the leases must keep them alive.
    retries.run(() -> LeaseGrants.forEach(
        manifest.leases(),
        lease -> client.leases().release(lease.id(), Duration.ofSeconds(lease.ttlSeconds()))));
  }

  private Long restore(BackupBarrier barrier, Manifest.BackupFile file) {
    AtomicBoolean needsRegion = new AtomicBoolean(file.bytes() >= OWN_REGION_BYTES);
    Batcher<KeyValue> requests =
        new Batcher<>(BATCH_KEYS, BATCH_BYTES, KeyBatches::bytes, batch -> {
          if (needsRegion.getAndSet(false)) {
            splitAt(batch.get(0).key());
          }
          write(barrier, batch);
        });
    source.read(file, kvs -> kvs.forEach(requests::add));
    requests.flush();
    return file.keys();
  }

  private void splitAt(Bytes key) {
    try {
      spread.splitAt(List.of(key));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BackupException("the restore was interrupted", e);
    }
  }

  private void write(BackupBarrier barrier, List<KeyValue> batch) {
    barrier.check();
    try {
      retries.run(() -> client.restore(batch).join());
    } catch (CompletionException e) {
      throw KeyBatches.explained(e, batch.get(0).key());
    }
    keys.addAndGet(batch.size());
    LockSupport.parkNanos(
        rate.reserve(batch.stream().mapToLong(KeyBatches::bytes).sum(), System.nanoTime()));
  }
}
