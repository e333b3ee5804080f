package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.backup.BackupException;
import io.quorate.client.backup.LeaseListing;
import io.quorate.client.call.Priority;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.RegionListing;
import io.quorate.concurrent.TokenBucket;
import io.quorate.datamove.auth.AuthExport;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.KeyTotal;
import io.quorate.datamove.transfer.Progress;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.NamespaceKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Creates a backup of leases, users, roles, and all keys at one revision, which a GC barrier keeps
 * readable. It uses ordinary reads, so splits, replica moves and lost stores do not disturb it.
 * Used once. Blocks the caller's thread; its own threads read the data.
 */
@Api
public final class BackupLoop {
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

  private final KvClient client;
  private final BackupStore store;
  private final int parallel;
  private final TokenBucket rate;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final Retries retries;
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
   * @param parallel number of ranges to read at the same time; 0: by the number of stores
   * @param bytesPerSecond rate limit; 0: no limit
   * @param progress receives the progress every few seconds
   */
  public BackupLoop(
      QuorateClient client,
      FileStorage storage,
      int parallel,
      long bytesPerSecond,
      Consumer<String> progress) {
    this(client, storage, parallel, bytesPerSecond, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress, for the keys of any client. */
  public BackupLoop(
      KvClient client,
      FileStorage storage,
      int parallel,
      long bytesPerSecond,
      ProgressListener listener) {
    this.client = client;
    this.store = BackupStore.create(storage);
    this.parallel = parallel;
    this.rate = TokenBucket.pacing(bytesPerSecond);
    this.listener = listener;
    this.progress = listener::onLine;
    this.retries = new Retries(progress);
  }

  /**
   * Runs the backup. If it throws {@link BackupException} or an exception of the client, there is
   * no valid backup.
   */
  public Taken run() {
    try (BackupBarrier barrier = BackupBarrier.ofBackup(client.base())) {
      RangeOptions atRevision = RangeOptions.DEFAULT
          .at(barrier.revision())
          .withBelowCompacted()
          .withTimeout(PAGE_TIMEOUT);
      Map<Long, Long> leases =
          retries.join(() -> LeaseListing.read(client.leases(), barrier.revision()));
      Optional<AuthImage> auth = auth();
      List<KeyRange> parts = parts();
      long keyspace = retries.join(client.base().placement()::keyspaceId);
      reportOtherNamespaces();
      listener.onWriting();
      List<Callable<Manifest.BackupFile>> jobs = new ArrayList<>();
      for (int i = 0; i < parts.size(); i++) {
        String name = String.format(Locale.ROOT, "keys-%06d.qbk", i + 1);
        KeyRange part = parts.get(i);
        jobs.add(() -> read(barrier, name, client.pages(part, atRevision)));
      }
      Progress done = new Progress(() -> KeyTotal.of(
              client,
              KeyRange.ALL,
              () -> client
                  .range(KeyRange.ALL, atRevision.withCountOnly())
                  .thenApply(RangeResult::count))
          .thenApply(total -> total.orElse(0)));
      List<Manifest.BackupFile> files = new ArrayList<>(BackupJobs.run(
          BackupJobs.parallel(parallel, client.base()),
          jobs,
          () -> done.report(keys.get(), bytes.get(), listener)));
      files.add(store.writeAuth(auth));
      // After a recovery, the stores serve the revision with other data than before.
      retries.run(barrier::confirm);
      // The time to live of a lease that ended meanwhile is unknown.
      named.forEach(lease -> leases.putIfAbsent(lease, 0L));
      if (!client.prefix().isEmpty()) {
        leases.keySet().retainAll(named);
      }
      Manifest manifest = new Manifest(
          auth.isPresent() ? Manifest.FORMAT_WITH_AUTH : Manifest.FORMAT,
          Long.toHexString(keyspace),
          barrier.revision(),
          System.currentTimeMillis(),
          keys.get(),
          leases.entrySet().stream()
              .map(lease -> new Manifest.BackupLease(lease.getKey(), lease.getValue()))
              .toList(),
          files);
      store.finish(manifest);
      return new Taken(barrier.revision(), keys.get(), leases.size(), bytes.get(), parts.size());
    }
  }

  /** An archive or a program may have started before the first namespace was created. */
  private void reportOtherNamespaces() {
    if (client.prefix().isEmpty()
        && retries
                .join(client.base().placement()::stores)
                .getNamespace()
                .getInfo()
                .getId()
            == NamespaceKeys.DEFAULT) {
      int others = retries.join(() -> client.base().namespaces().list()).size() - 1;
      if (others > 0) {
        progress.accept("this backup covers the namespace default; the " + others
            + " other namespaces have their own backups only with --all-namespaces");
      }
    }
  }

  /** Returns the users and roles; empty if there are none. */
  private Optional<AuthImage> auth() {
    AuthImage auth = retries.join(() -> AuthExport.of(client));
    if (auth.enabled() && auth.users().isEmpty() && client.prefix().isEmpty()) {
      progress.accept(
          "the placement driver is too old to export users and roles: the backup records only that authentication is enabled");
    }
    return auth.enabled() || !auth.users().isEmpty() || !auth.roles().isEmpty()
        ? Optional.of(auth)
        : Optional.empty();
  }

  /** Divides the keys of the client into ranges of about the same size, by the current regions. */
  private List<KeyRange> parts() {
    Bytes prefix = client.prefix();
    List<KeyRange> parts = new ArrayList<>();
    Bytes from = Bytes.EMPTY;
    boolean more = true;
    while (more) {
      KeyRange rest = KeyRange.of(prefix.concat(from), KeyRange.prefix(prefix).end());
      RegionListing listing = retries.join(() -> client.base().placement().lookup(rest, 0));
      more = listing.more() && !listing.regions().isEmpty();
      for (Located region : listing.regions()) {
        Bytes end = region.region().range().end();
        // Each range starts at the end of the previous one. So no key is skipped or read twice if
        // regions change during the listing.
        if (end.isEmpty() || (!end.startsWith(prefix) && end.compareTo(prefix) > 0)) {
          more = false;
        } else if (end.compareTo(prefix.concat(from)) > 0) {
          Bytes own = end.slice(prefix.length(), end.length());
          parts.add(KeyRange.of(from, own));
          from = own;
        }
      }
    }
    parts.add(KeyRange.of(from, Bytes.EMPTY));
    return parts;
  }

  private Manifest.BackupFile read(BackupBarrier barrier, String name, PageReader pages) {
    try (BackupStore.Writer file = store.write(name)) {
      CompletableFuture<Optional<RangeResult>> ahead = pages.next(Priority.BACKGROUND);
      while (true) {
        barrier.check();
        Optional<RangeResult> page = retries.finish(ahead, () -> pages.next(Priority.BACKGROUND));
        if (page.isEmpty()) {
          return file.finish(Manifest.BackupFile.KEYS);
        }
        ahead = pages.next(Priority.BACKGROUND);
        List<KeyValue> kvs = page.get().kvs();
        long written = file.add(kvs);
        kvs.stream().map(KeyValue::lease).filter(lease -> lease != 0).forEach(named::add);
        keys.addAndGet(kvs.size());
        bytes.addAndGet(written);
        LockSupport.parkNanos(rate.reserve(written, System.nanoTime()));
      }
    }
  }
}
