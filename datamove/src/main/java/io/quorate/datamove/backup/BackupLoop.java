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
import io.quorate.datamove.backup.NamespaceCopies.Listed;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.CopyScope;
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
import java.util.function.UnaryOperator;

/**
 * Creates a backup. Of each namespace it has the leases, users, roles, and all keys at one
 * revision, which a GC barrier keeps readable. It uses ordinary reads, so splits, replica moves and
 * lost stores do not disturb it. Used once. Blocks the caller's thread; its own threads read the
 * data.
 */
@Api
public final class BackupLoop {
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

  private final KvClient client;
  private final FileStorage storage;
  private final long bytesPerSecond;
  private final BackupStore store;
  private final int parallel;
  private final TokenBucket rate;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final Retries retries;
  private final long startMillis = System.currentTimeMillis();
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
    this.storage = storage;
    this.bytesPerSecond = bytesPerSecond;
    this.store = BackupStore.create(storage);
    this.parallel = parallel;
    this.rate = TokenBucket.pacing(bytesPerSecond);
    this.listener = listener;
    this.progress = listener::onLine;
    this.retries = new Retries(progress);
  }

  /**
   * Runs the backup, and returns the result of the client's namespace. It covers all namespaces
   * unless the client has named one. If it throws {@link BackupException} or an exception of the
   * client, the backup is not whole.
   */
  public Taken run() {
    return runEach().requireWhole();
  }

  /**
   * Same, but returns the tenants that it had to leave out.
   *
   * @hidden
   */
  public Copies<Taken> runEach() {
    CopyScope scope = CopyScope.of(client);
    Copied own = copy();
    return scope.all()
        ? withTenants(own)
        : Copies.of(scope.namespace(), finish(own, UnaryOperator.identity()));
  }

  /**
   * Backs up one tenant after the other. The manifest of {@code default} is written last, and
   * completes the whole backup.
   */
  private Copies<Taken> withTenants(Copied ofDefault) {
    List<Listed> all = retries.join(client.base().namespaces()::list).stream()
        .map(status -> Listed.of(status.getInfo()))
        .toList();
    Copies<Taken> tenants = new Copies<>();
    for (Listed one : all.subList(1, all.size())) {
      tenants.attempt(one.name(), () -> {
        try (QuorateClient tenant = client.base().namespace(one.name())) {
          return new BackupLoop(
                  tenant,
                  storage.folder(BackupIndex.folder(one.name())),
                  parallel,
                  bytesPerSecond,
                  listener)
              .run();
        }
      });
    }
    List<Listed> copied =
        all.stream().filter(one -> !tenants.leftOut().containsKey(one.name())).toList();
    storage.sync();
    return Copies.of(
            NamespaceKeys.DEFAULT_NAME,
            finish(ofDefault, index -> index.withOthers(copied, tenants.leftOut())))
        .and(tenants);
  }

  /**
   * Writes the backup of a namespace without keys, and does nothing if it has some. It holds no GC
   * barrier, and so keeps no restore or migration from filling the namespace.
   *
   * @hidden
   */
  public Optional<Taken> runIfEmpty() {
    BackupIndex index = index();
    long keyspace = retries.join(client.base().placement()::keyspaceId);
    RangeResult first = retries.join(() -> client.range(
        KeyRange.ALL, RangeOptions.DEFAULT.withLimit(1).withKeysOnly().withoutCount()));
    if (!first.kvs().isEmpty()) {
      return Optional.empty();
    }
    long revision = first.revision();
    Map<Long, Long> leases = client.prefix().isEmpty()
        ? retries.join(() -> LeaseListing.read(client.leases(), revision))
        : Map.of();
    Optional<AuthImage> auth = auth();
    listener.onWriting();
    Copied copied = new Copied(index, keyspace, revision, leases, List.of(store.writeAuth(auth)));
    return Optional.of(finish(copied, UnaryOperator.identity()));
  }

  /** The files of a backup that lacks only its list of namespaces and its manifest. */
  private record Copied(
      BackupIndex index,
      long keyspace,
      long revision,
      Map<Long, Long> leases,
      List<Manifest.BackupFile> files) {}

  private Copied copy() {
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
      BackupIndex index = index();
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
      return new Copied(index, keyspace, barrier.revision(), leases, files);
    }
  }

  /** @param others adds the other namespaces, whose backups are complete */
  private Taken finish(Copied copied, UnaryOperator<BackupIndex> others) {
    List<Manifest.BackupFile> files = new ArrayList<>(copied.files());
    files.add(store.writeIndex(others.apply(copied.index())));
    store.finish(new Manifest(
        Manifest.FORMAT_WITH_NAMESPACES,
        Long.toHexString(copied.keyspace()),
        copied.revision(),
        startMillis,
        keys.get(),
        copied.leases().entrySet().stream()
            .map(lease -> new Manifest.BackupLease(lease.getKey(), lease.getValue()))
            .toList(),
        files));
    return new Taken(
        copied.revision(),
        keys.get(),
        copied.leases().size(),
        bytes.get(),
        copied.files().size() - 1);
  }

  private BackupIndex index() {
    return retries.call(() -> new BackupIndex(
        CopyScope.of(client).namespace(),
        CopyRun.stateOf(client.base()).getRun(),
        List.of(),
        Map.of()));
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
        } else if (end.compareTo(prefix.concat(from.isEmpty() ? from.next() : from)) > 0) {
          // No key is smaller than the byte 00, so a border there ends no range.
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
