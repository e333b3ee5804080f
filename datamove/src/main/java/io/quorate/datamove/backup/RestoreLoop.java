package io.quorate.datamove.backup;

import io.quorate.api.Api;
import io.quorate.auth.AuthImage;
import io.quorate.auth.PasswordHashes;
import io.quorate.client.CopyClients;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.backup.BackupException;
import io.quorate.client.placement.BarrierConflicts;
import io.quorate.client.placement.RegionSpread;
import io.quorate.concurrent.TokenBucket;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.storage.DirectoryStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.datamove.transfer.Progress;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Retries;
import io.quorate.datamove.transfer.TargetHistory;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.InboundCopy.Phase;
import io.quorate.proto.ShowHistoryResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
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

  /** Batches of one file that may wait for their responses. */
  private static final int BATCHES_IN_FLIGHT = 3;

  /** Size of a file from which its keys get a region of their own before they are written. */
  private static final long OWN_REGION_BYTES = 48L << 20;

  /** Keys that one request counts at the end. Millions would outlast its timeout. */
  private static final long COUNTED_KEYS = 100_000;

  private final QuorateClient cluster;
  private final RegionSpread spread;
  private final BackupSource source;
  private final RestoreOptions options;
  private final TokenBucket rate;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final Retries retries;
  private final AuthTarget target;
  private final AtomicLong keys = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /** Restored keys with about {@link #COUNTED_KEYS} between them. */
  private final SortedSet<Bytes> countBorders = new ConcurrentSkipListSet<>();

  /** Whether this run may have changed the data of the target. */
  private boolean writing;

  private record Sent(List<KeyValue> batch, CompletableFuture<Void> response) {}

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
    this(
        client,
        from,
        new RestoreOptions(
            parallel, bytesPerSecond, resume, RestoreOptions.DEFAULT.bumpRevision(), false),
        progress);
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
    this.cluster = client;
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
   * Runs the restore. Other clients are refused until it has finished. If it throws
   * {@link BackupException} or an exception of the client, the restore can be resumed. If the
   * source required authentication, the cluster does so on return.
   */
  public Restored run() {
    Manifest manifest = source.manifest();
    RestoreTarget.require(cluster, source, /* whole= */ true);
    String name = RestoreStart.sourceOf(manifest);
    RestoreStart.Target found = inspect();
    RestoreStart start = RestoreStart.of(found, name, options.resume());
    if (start == RestoreStart.FINISHED) {
      progress.accept("the restore of " + name + " has already finished: nothing is changed");
    } else {
      run(start, found.copy(), name);
    }
    return new Restored(manifest.revision(), manifest.keys(), manifest.leases().size());
  }

  /**
   * Throws what {@link #run} would throw before it closes an open target. Changes nothing.
   *
   * @hidden
   */
  public void check() {
    RestoreTarget.require(cluster, source, /* whole= */ true);
    RestoreStart.Target found = inspect();
    if (InboundCopies.isClosed(found.copy())) {
      return;
    }
    RestoreStart start =
        RestoreStart.of(found, RestoreStart.sourceOf(source.manifest()), options.resume());
    if (start == RestoreStart.CLOSE) {
      try (BackupBarrier barrier = BackupBarrier.ofRestore(cluster)) {
        try {
          requireAccepted(barrier, start);
        } finally {
          releaseIfOpen(barrier);
        }
      }
    }
  }

  private void run(RestoreStart start, InboundCopy found, String name) {
    InboundCopy.Builder own = InboundCopy.newBuilder()
        .setSource(name)
        .setWithoutAuth(
            options.withoutAuth() || source.auth().filter(AuthImage::enabled).isEmpty())
        .setPhase(found.getPhase() == Phase.COPIED ? Phase.COPIED : Phase.COPYING);
    try (BackupBarrier barrier = BackupBarrier.ofRestore(cluster)) {
      try (CopyRun run = begin(start, found, own, barrier)) {
        AuthImage auth;
        try {
          auth = restore(run, barrier, start);
        } catch (RuntimeException e) {
          if (start == RestoreStart.CLOSE) {
            undo(run, barrier, e);
          }
          throw e;
        }
        finish(run, barrier, auth);
      }
    }
  }

  private CopyRun begin(
      RestoreStart start, InboundCopy found, InboundCopy.Builder own, BackupBarrier barrier) {
    try {
      requireAccepted(barrier, start);
      return start == RestoreStart.RESUME_OPEN
          ? CopyRun.withoutClosing(cluster)
          : CopyRun.begin(cluster, found, own, progress);
    } catch (RuntimeException e) {
      if (start != RestoreStart.RESUME_OPEN) {
        releaseIfOpen(barrier);
      }
      throw e;
    }
  }

  /** All restores share the barrier. In an open target, it would keep archives from starting. */
  private void releaseIfOpen(BackupBarrier barrier) {
    if (!InboundCopies.isClosed(CopyRun.stateOf(cluster))) {
      barrier.complete();
    }
  }

  private void requireAccepted(BackupBarrier barrier, RestoreStart start) {
    if (!options.withoutAuth()) {
      source.auth().ifPresent(target::requireRestorable);
    }
    try (QuorateClient client = CopyClients.ofAnyRun(cluster)) {
      retries.run(() -> RestoredHistory.requireAccepted(
          new TargetHistory(client), barrier.revision(), source, start == RestoreStart.CLOSE));
    }
  }

  private long firstRevision() {
    return source.manifest().revision() + 1 + options.bumpRevision();
  }

  private RestoreStart.Target inspect() {
    try (QuorateClient client = CopyClients.ofAnyRun(cluster)) {
      ShowHistoryResponse history = client.placement().history().show().join();
      return new RestoreStart.Target(
          history.getCopy(),
          hasKeys(client, KeyRange.ALL),
          history.getBarriersList().stream()
              .anyMatch(barrier -> BarrierConflicts.isRestore(barrier.getName())));
    }
  }

  /** Gives an open target back after a failure, unless it has keys to continue with. */
  private void undo(CopyRun run, BackupBarrier barrier, RuntimeException failure) {
    try {
      if (!writing || !hasKeys(run.client(), KeyRange.ALL)) {
        if (writing) {
          LeaseGrants.releaseAll(run.client());
        }
        run.giveUp();
        barrier.complete();
      }
    } catch (CompletionException unknown) {
      failure.addSuppressed(unknown);
    }
  }

  /** Authentication is enabled last, since this client may have no user. */
  private void finish(CopyRun run, BackupBarrier barrier, AuthImage auth) {
    long first = firstRevision();
    if (run.hasClosed() && auth.enabled() && !retries.call(target::isEnabled)) {
      retries.run(() -> target.enableWith(run.completion(first)));
      barrier.complete();
    } else {
      retries.run(() -> run.complete(first));
      barrier.complete();
      barrier.close();
      if (auth.enabled()) {
        retries.run(target::enable);
      }
    }
    if (auth.enabled()) {
      progress.accept("authentication is enabled, as in the source");
    }
  }

  private AuthImage auth() {
    if (options.withoutAuth()) {
      return AuthImage.EMPTY;
    }
    Optional<AuthImage> recorded = source.auth();
    if (recorded.isEmpty() && !target.isEnabled()) {
      progress.accept(
          "warning: an older version wrote this backup or snapshot, without users and roles. Every client can read and write this cluster until you enable authentication");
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

  /** Runs all steps in the closed target. Returns the users and roles that it has restored. */
  private AuthImage restore(CopyRun run, BackupBarrier barrier, RestoreStart start) {
    QuorateClient client = run.client();
    // A client may have written just before the target was closed.
    if (start == RestoreStart.CLOSE && hasKeys(client, KeyRange.ALL)) {
      throw RestoreStart.hasKeys();
    }
    // Verify all files before anything is written, to avoid a partial restore.
    BackupCheck.checksums(source, BackupJobs.parallel(options.parallel(), client), progress);
    AuthImage auth = auth();
    Manifest manifest = source.manifest();
    // Leases may have expired with their keys since an earlier run has released them.
    if (run.phase() != Phase.COPIED) {
      copy(run, barrier, manifest, auth);
      retries.run(() -> run.enter(Phase.COPIED));
    } else {
      // A rebuild of PD may have lost them since.
      retries.run(() -> AuthTarget.of(run).copy(auth));
    }
    // From now on the owners of the leases must keep them alive.
    retries.run(() -> LeaseGrants.forEach(
        manifest.leases(),
        lease -> client.leases().release(lease.id(), Duration.ofSeconds(lease.ttlSeconds()))));
    return auth;
  }

  private void copy(CopyRun run, BackupBarrier barrier, Manifest manifest, AuthImage auth) {
    QuorateClient client = run.client();
    long first = firstRevision();
    retries.join(() -> client.placement().history().raiseRevision(first));
    writing = true;
    listener.onWriting();
    retries.run(() -> AuthTarget.of(run).copy(auth));
    List<String> others = auth.enabled() ? retries.call(() -> target.otherUsers(auth)) : List.of();
    if (!others.isEmpty()) {
      progress.accept("the target keeps its own users " + String.join(", ", others));
    }
    auth.users().values().stream()
        .filter(user -> PasswordHashes.isTooCostly(user.passwordHash()))
        .forEach(user -> progress.accept("warning: the password of user " + user.name()
            + " has a bcrypt cost above " + PasswordHashes.TENANT_COST_MAX
            + ". Outside the namespace default it must be set again"));
    retries.run(() -> LeaseGrants.forEach(
        manifest.leases(),
        lease -> run.hasClosed()
            ? LeaseGrants.holdWhileClosed(client, lease.id(), lease.ttlSeconds())
            : LeaseGrants.hold(client, lease.id(), lease.ttlSeconds())));
    List<Callable<Long>> jobs = new ArrayList<>();
    manifest.files().forEach(file -> jobs.add(() -> restore(client, barrier, file)));
    Progress done = new Progress(() -> CompletableFuture.completedFuture(manifest.keys()));
    BackupJobs.run(
        BackupJobs.parallel(options.parallel(), client),
        jobs,
        () -> done.report(keys.get(), bytes.get(), listener));
    long here = count(client);
    if (here != manifest.keys()) {
      throw new BackupException("the backup has " + manifest.keys() + " keys, the cluster has "
          + here + ": another client writes to it");
    }
    // Compact last, since GC could otherwise remove restored versions.
    retries.run(() -> RestoredHistory.close(client, first));
  }

  private long count(QuorateClient client) {
    List<Bytes> ends = new ArrayList<>(countBorders);
    ends.add(Bytes.EMPTY);
    List<Callable<Long>> counts = new ArrayList<>();
    Bytes start = Bytes.EMPTY;
    for (Bytes end : ends) {
      KeyRange part = KeyRange.of(start, end);
      counts.add(() -> retries.join(() -> client.count(part)));
      start = end;
    }
    return BackupJobs.run(BackupJobs.parallel(options.parallel(), client), counts, () -> {})
        .stream()
        .mapToLong(Long::longValue)
        .sum();
  }

  private Long restore(QuorateClient client, BackupBarrier barrier, Manifest.BackupFile file) {
    AtomicBoolean needsRegion = new AtomicBoolean(file.bytes() >= OWN_REGION_BYTES);
    AtomicLong sinceBorder = new AtomicLong(COUNTED_KEYS);
    Deque<Sent> inFlight = new ArrayDeque<>();
    Batcher<KeyValue> requests =
        new Batcher<>(BATCH_KEYS, BATCH_BYTES, KeyBatches::bytes, batch -> {
          if (needsRegion.getAndSet(false)) {
            splitAt(batch.get(0).key());
          }
          if (sinceBorder.addAndGet(batch.size()) > COUNTED_KEYS) {
            sinceBorder.set(batch.size());
            countBorders.add(batch.get(0).key());
          }
          barrier.check();
          while (inFlight.size() == BATCHES_IN_FLIGHT
              || (!inFlight.isEmpty() && inFlight.element().response().isDone())) {
            await(client, inFlight.remove());
          }
          inFlight.add(new Sent(batch, client.restore(batch)));
          LockSupport.parkNanos(rate.reserve(bytes(batch), System.nanoTime()));
        });
    try {
      source.read(file, kvs -> kvs.forEach(requests::add));
      requests.flush();
      while (!inFlight.isEmpty()) {
        await(client, inFlight.remove());
      }
    } finally {
      // After a failure, the restore asks whether it has written keys.
      inFlight.forEach(sent -> sent.response().exceptionally(failure -> null).join());
    }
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

  private void await(QuorateClient client, Sent sent) {
    List<KeyValue> batch = sent.batch();
    try {
      retries.finish(sent.response(), () -> client.restore(batch));
    } catch (CompletionException e) {
      throw KeyBatches.explained(e, batch.get(0).key());
    }
    keys.addAndGet(batch.size());
    bytes.addAndGet(bytes(batch));
  }

  private static long bytes(List<KeyValue> batch) {
    return batch.stream().mapToLong(KeyBatches::bytes).sum();
  }
}
