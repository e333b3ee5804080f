package io.quorate.datamove.backup;

import io.quorate.client.KeyValue;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.RegionListing;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Creates a backup of all keys at one revision, which a GC barrier keeps readable. It uses ordinary reads, so splits,
 * replica moves and lost stores do not disturb it. Used once. Blocks the caller's thread; its own threads read the
 * data.
 */
public final class BackupLoop {
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);
  /** Maximum number of attempts to read a page before the backup fails. */
  private static final int TRIES = 20;

  private static final int LEASES_AT_ONCE = 256;

  private final QuorateClient client;
  private final BackupStore store;
  private final int parallel;
  private final RateLimiter rateLimiter;
  private final Consumer<String> progress;
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  /** Ids of all leases that keys are attached to. */
  private final Set<Long> named = ConcurrentHashMap.newKeySet();

  /**
   * Result of a backup.
   *
   * @param bytes size of all files
   */
  public record Taken(long revision, long keys, long leases, long bytes, int files) {}

  /** Same as the other constructor, in a directory. */
  public BackupLoop(
      QuorateClient client,
      Path directory,
      int parallel,
      long bytesPerSecond,
      Consumer<String> progress) {
    this(client, new DirectoryStorage(directory), parallel, bytesPerSecond, progress);
  }

  /**
   * Creates a backup in a place that is empty or does not exist.
   *
   * @param parallel number of ranges to read at the same time
   * @param bytesPerSecond rate limit; 0: no limit
   * @param progress receives the progress every few seconds
   */
  public BackupLoop(
      QuorateClient client,
      FileStorage storage,
      int parallel,
      long bytesPerSecond,
      Consumer<String> progress) {
    this.client = client;
    this.store = BackupStore.create(storage);
    this.parallel = parallel;
    this.rateLimiter = new RateLimiter(bytesPerSecond, System::nanoTime);
    this.progress = progress;
  }

  /** Runs the backup. If it throws {@link BackupException} or an exception of the client, there is no valid backup. */
  public Taken run() {
    try (BackupBarrier barrier = new BackupBarrier(client.placement().history(), "backup")) {
      Map<Long, Long> leases = leases(barrier.revision());
      List<KeyRange> parts = parts();
      List<Callable<Manifest.BackupFile>> jobs = new ArrayList<>();
      for (int i = 0; i < parts.size(); i++) {
        String name = String.format("keys-%06d.qbk", i + 1);
        KeyRange part = parts.get(i);
        jobs.add(() -> read(barrier, name, part));
      }
      List<Manifest.BackupFile> files = Together.run(parallel, jobs, () -> progress.accept(said()));
      barrier.check();
      // The time to live of a lease that ended meanwhile is unknown.
      named.forEach(lease -> leases.putIfAbsent(lease, 0L));
      Manifest manifest = new Manifest(
          Manifest.FORMAT,
          Long.toHexString(client.placement().clusterId()),
          barrier.revision(),
          System.currentTimeMillis(),
          keys.get(),
          leases.entrySet().stream()
              .map(lease -> new Manifest.BackupLease(lease.getKey(), lease.getValue()))
              .toList(),
          files);
      store.finish(manifest);
      return new Taken(barrier.revision(), keys.get(), leases.size(), bytes.get(), files.size());
    }
  }

  /** Returns the granted time to live of each existing lease that was granted up to the revision. */
  private Map<Long, Long> leases(long revision) {
    Map<Long, Long> found = new TreeMap<>(Long::compareUnsigned);
    List<Long> ids = client.leases().list().join();
    for (int from = 0; from < ids.size(); from += LEASES_AT_ONCE) {
      List<CompletableFuture<LeaseStatus>> asked = new ArrayList<>();
      for (long id : ids.subList(from, Math.min(ids.size(), from + LEASES_AT_ONCE))) {
        asked.add(client.leases().timeToLive(id, false));
      }
      for (CompletableFuture<LeaseStatus> each : asked) {
        LeaseStatus lease = each.join();
        if (lease.exists() && lease.grantRevision() <= revision) {
          found.put(lease.id(), lease.grantedTtlSeconds());
        }
      }
    }
    return found;
  }

  private String said() {
    return keys.get() + " keys, " + bytes.get() + " bytes";
  }

  /** Divides the keyspace into ranges of about the same size, by the current regions. */
  private List<KeyRange> parts() {
    List<KeyRange> parts = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    boolean more = true;
    while (more) {
      RegionListing listing =
          client.placement().lookup(KeyRange.of(from, Bytes.EMPTY), 0).join();
      for (Located region : listing.regions()) {
        KeyRange range = region.region().range();
        // Each range starts at the end of the previous one. So no key is skipped or read twice if
        // regions change during the listing.
        if (range.isUnbounded() || range.end().compareTo(from) > 0) {
          parts.add(KeyRange.of(from, range.end()));
          from = range.end();
          if (range.isUnbounded()) {
            return parts;
          }
        }
      }
      more = listing.more() && !listing.regions().isEmpty();
    }
    parts.add(KeyRange.of(from, Bytes.EMPTY));
    return parts;
  }

  private Manifest.BackupFile read(BackupBarrier barrier, String name, KeyRange range) {
    PageReader pages = client.pages(
        range,
        RangeOptions.DEFAULT.at(barrier.revision()).withBelowCompacted().withTimeout(PAGE_TIMEOUT));
    try (BackupStore.Writer file = store.write(name)) {
      while (true) {
        barrier.check();
        Optional<RangeResult> page = next(pages);
        if (page.isEmpty()) {
          return file.finish();
        }
        List<KeyValue> kvs = page.get().kvs();
        long written = file.add(kvs);
        kvs.stream().map(KeyValue::lease).filter(lease -> lease != 0).forEach(named::add);
        keys.addAndGet(kvs.size());
        bytes.addAndGet(written);
        LockSupport.parkNanos(rateLimiter.done(written));
      }
    }
  }

  private static Optional<RangeResult> next(PageReader pages) {
    for (int tries = 1; ; tries++) {
      try {
        return pages.next().join();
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
