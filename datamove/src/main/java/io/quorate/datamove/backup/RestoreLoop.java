package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.model.KeyRange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Restores a backup into a new cluster. Leases have their full time to live, and keys keep their revisions and
 * versions. New revisions start above them, and the history before the backup counts as compacted. Used once. Blocks
 * the caller's thread; its own threads write the data.
 */
public final class RestoreLoop {
  private static final int BATCH_KEYS = 1_000;
  private static final int BATCH_BYTES = 512 << 10;
  private static final int TRIES = 20;

  private final QuorateClient client;
  private final BackupSource store;
  private final int parallel;
  private final RateLimiter rateLimiter;
  private final boolean resume;
  private final Consumer<String> progress;
  private final AtomicLong keys = new AtomicLong();

  /** Result of a restore. */
  public record Restored(long revision, long keys, long leases) {}

  /**
   * Restores a whole backup.
   *
   * @param from directory of a backup, or a snapshot file
   * @param resume whether to continue an interrupted restore; otherwise the cluster must have no keys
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
    this.client = client;
    this.store = from;
    this.parallel = parallel;
    this.rateLimiter = new RateLimiter(bytesPerSecond, System::nanoTime);
    this.resume = resume;
    this.progress = progress;
  }

  /** Returns the backup in a directory, or in a snapshot file. */
  public static BackupSource source(Path from) {
    return Files.isRegularFile(from)
        ? new SnapshotSource(from)
        : BackupStore.open(new DirectoryStorage(from));
  }

  /**
   * Runs the restore. If it throws {@link BackupException} or an exception of the client, the restore can be resumed.
   */
  public Restored run() {
    Manifest manifest = store.manifest();
    // Verify all files before anything is written, to avoid a partial restore.
    List<Callable<String>> checks = new ArrayList<>();
    manifest
        .files()
        .forEach(file -> checks.add(() -> {
          store.verify(file);
          return file.name();
        }));
    Together.run(parallel, checks, () -> progress.accept("verifying checksums"));
    try (BackupBarrier barrier = new BackupBarrier(client.placement().history(), "restore")) {
      if (!resume && hasKeys()) {
        throw new BackupException(
            "the cluster already has keys: restore into a new cluster, or continue a restore with --resume");
      }
      client.placement().history().raiseRevision(manifest.revision() + 1).join();
      List<Manifest.BackupLease> leases = manifest.leases();
      LeaseGrants.forEach(
          leases, lease -> LeaseGrants.hold(client, lease.id(), lease.ttlSeconds()));
      Set<Long> granted = leases.stream().map(Manifest.BackupLease::id).collect(Collectors.toSet());
      List<Callable<Long>> jobs = new ArrayList<>();
      manifest.files().forEach(file -> jobs.add(() -> restore(barrier, file, granted)));
      Together.run(
          parallel, jobs, () -> progress.accept(keys.get() + " of " + manifest.keys() + " keys"));
      long here = client.count(KeyRange.ALL).join();
      if (here != manifest.keys()) {
        throw new BackupException("the backup has " + manifest.keys() + " keys, the cluster has "
            + here + ": another client writes to it");
      }
      // Compact last, since GC could otherwise remove restored versions.
      compact(manifest.revision() + 1);
      // From now on the owners of the leases must keep them alive.
      LeaseGrants.forEach(
          leases,
          lease -> client.leases().release(lease.id(), Duration.ofSeconds(lease.ttlSeconds())));
      return new Restored(manifest.revision(), here, leases.size());
    }
  }

  private boolean hasKeys() {
    return !client
        .range(KeyRange.ALL, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .isEmpty();
  }

  /** Compacts the revisions before the backup, since their history does not exist. */
  private void compact(long revision) {
    try {
      client.compact(revision).join();
    } catch (CompletionException e) {
      boolean done =
          e.getCause() instanceof RefusedException refused && refused.compacted() >= revision;
      if (!done) {
        throw e;
      }
    }
  }

  private Long restore(BackupBarrier barrier, Manifest.BackupFile file, Set<Long> granted) {
    List<KeyValue> batch = new ArrayList<>();
    long[] bytes = {0};
    store.read(file, kvs -> {
      for (KeyValue kv : kvs) {
        // A snapshot does not contain leases. Keys whose lease is unknown are restored without one.
        batch.add(granted.contains(kv.lease()) ? kv : kv.withLease(0));
        bytes[0] += kv.key().length() + kv.value().length() + 64;
        if (batch.size() >= BATCH_KEYS || bytes[0] >= BATCH_BYTES) {
          write(barrier, batch, bytes[0]);
          batch.clear();
          bytes[0] = 0;
        }
      }
    });
    write(barrier, batch, bytes[0]);
    return file.keys();
  }

  private void write(BackupBarrier barrier, List<KeyValue> batch, long bytes) {
    barrier.check();
    for (int tries = 1; ; tries++) {
      try {
        client.restore(List.copyOf(batch)).join();
        keys.addAndGet(batch.size());
        LockSupport.parkNanos(rateLimiter.done(bytes));
        return;
      } catch (CompletionException e) {
        boolean again =
            e.getCause() instanceof QuorateException && !(e.getCause() instanceof RefusedException);
        if (!again || tries == TRIES) {
          throw e;
        }
      }
    }
  }
}
