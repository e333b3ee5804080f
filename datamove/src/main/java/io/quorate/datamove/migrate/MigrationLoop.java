package io.quorate.datamove.migrate;

import io.quorate.auth.AuthImage;
import io.quorate.client.CopyClients;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.backup.BackupException;
import io.quorate.client.changes.Outage;
import io.quorate.client.lease.Session;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.LostException;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.etcd.EtcdUnavailableException;
import io.quorate.datamove.etcd.EtcdWatch;
import io.quorate.datamove.transfer.Compaction;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.TargetHistory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.InboundCopy;
import io.quorate.proto.InboundCopy.Phase;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a running etcd cluster into a new cluster with all revisions, follows its changes, and
 * opens the new cluster on request. Can be stopped at any point and started again. Blocks the
 * caller's thread.
 */
public final class MigrationLoop {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long SAVE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SETTLE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long SESSION_SECONDS = 20;

  /** The lock of a process that has died expires meanwhile. */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(2 * SESSION_SECONDS);

  /** More keys than a migration creates itself. */
  private static final int OWN_KEYS = 1_000;

  private final EtcdSource source;
  private final QuorateClient cluster;
  private final Settings settings;
  private final ProgressListener listener;
  private final Consumer<String> progress;
  private final AuthMigration auth;
  private final Outage outage;
  private final MigrationLock processLock = new MigrationLock();
  private @Nullable MigrationState saved;

  /**
   * Settings of a migration.
   *
   * @param cutOver whether to open the new cluster as soon as it has all changes
   * @param parallel number of pages that are copied at the same time
   * @param keepHistory how long a stopped migration can be continued, at most a day
   * @param gatewayTimeout time for forwarding gateways to finish the calls in progress
   * @param withoutAuth whether to copy no roles, and to open the new cluster even if it is less
   *     closed than the source
   */
  public record Settings(
      boolean cutOver,
      int parallel,
      Duration keepHistory,
      Duration gatewayTimeout,
      boolean withoutAuth) {
    /** Creates the settings of a migration into a cluster that must be as closed as the source. */
    public Settings(boolean cutOver, int parallel, Duration keepHistory, Duration gatewayTimeout) {
      this(cutOver, parallel, keepHistory, gatewayTimeout, false);
    }
  }

  /** The lock of the migration has expired, or was not granted in time. */
  private static final class LockLostException extends RuntimeException {
    LockLostException() {
      super("this process does not have the lock of the migration");
    }
  }

  /**
   * What one attempt works with.
   *
   * @param control reaches the keys of the migration, whether or not the cluster is closed
   * @param run its client writes all that comes from etcd
   */
  private record Attempt(
      QuorateClient control,
      Held lock,
      BarrierKeeper barrier,
      CopyRun run,
      LeaseCopies leases,
      CopyTarget target) {}

  /**
   * Result of a migration.
   *
   * @param revision last revision of the source
   * @param pause time for which the calls of clients waited; zero if another process opened the
   *     cluster
   */
  public record Opened(long revision, Duration pause) {}

  public MigrationLoop(
      EtcdSource source, QuorateClient client, Settings settings, Consumer<String> progress) {
    this(source, client, settings, ProgressListener.ofLines(progress));
  }

  /** Same, with typed progress. */
  public MigrationLoop(
      EtcdSource source, QuorateClient client, Settings settings, ProgressListener listener) {
    this.source = source;
    this.cluster = client;
    this.settings = settings;
    this.listener = listener;
    this.progress = listener::onLine;
    this.auth = new AuthMigration(source, client, progress);
    this.outage = new Outage(settings.keepHistory());
  }

  /**
   * Runs until the new cluster is open, the thread is interrupted, or the migration cannot
   * continue. Waits while one of the clusters is unavailable, unless it has been so from the start.
   */
  public Opened run() throws InterruptedException {
    try (QuorateClient control = CopyClients.ofAnyRun(cluster)) {
      return run(control);
    }
  }

  private Opened run(QuorateClient client) throws InterruptedException {
    if (client.get(MigrationKeys.OPEN).join().isEmpty()) {
      source.cluster();
      if (!settings.withoutAuth()) {
        auth.todo().ifPresent(progress);
      }
      // The lock is a write, after which the retention compacts. So the barrier comes first.
      if (!InboundCopies.isClosed(CopyRun.stateOf(client)) && !hasKeys(client)) {
        requireNew(client);
      }
    }
    while (true) {
      try {
        return attempt(client);
      } catch (RuntimeException e) {
        Throwable cause = Futures.cause(e);
        boolean temporary = Outage.isTemporary(cause)
            || cause instanceof EtcdUnavailableException
            || cause instanceof LockLostException
            || cause instanceof LostException;
        if (!temporary
            || !outage.awaitRetry(() -> progress.accept(
                "the migration is interrupted and retried: " + cause.getMessage()))) {
          throw e;
        }
      }
    }
  }

  private Opened attempt(QuorateClient client) throws InterruptedException {
    Session session = client.leases().session(SESSION_SECONDS).join();
    try (Held lock =
        processLock.acquire(client, session, LOCK_TIMEOUT).orElseThrow(LockLostException::new)) {
      Optional<KeyValue> open = client.get(MigrationKeys.OPEN).join();
      if (open.isPresent()) {
        // An earlier process may have died right after it opened the cluster.
        CopyRun.releaseMigrationBarriers(client);
        progress.accept("this cluster was opened before");
        new LeaseCopies(source, client).release();
        return new Opened(Long.parseLong(open.get().value().toUtf8()), Duration.ZERO);
      }

      MigrationState state = state(client);
      BarrierKeeper barrier = holdHistory(client);
      Opened opened;
      try {
        requireKept(client, barrier, state.isWhole() ? state.followed() : barrier.revision());
        opened = migrate(client, lock, barrier, state);
        new LeaseCopies(source, client).release();
      } finally {
        // After a failure, the history is still needed to continue.
        barrier.leave();
      }
      CopyRun.releaseMigrationBarriers(client);
      return opened;
    } finally {
      session.close();
    }
  }

  private Opened migrate(
      QuorateClient client, Held lock, BarrierKeeper barrier, MigrationState state)
      throws InterruptedException {
    InboundCopy before = CopyRun.stateOf(client);
    listener.onWriting();
    // Proves the lock after the state was read. So a process that has lost it since cannot close
    // a cluster that its successor has opened.
    save(client, lock, state);
    InboundCopy.Builder own = InboundCopy.newBuilder()
        .setMigration(true)
        .setPhase(Phase.COPYING)
        .setSource("etcd cluster " + Long.toHexString(state.source()));
    try (CopyRun run = CopyRun.begin(client, before, own, progress)) {
      LeaseCopies leases = new LeaseCopies(source, run.client());
      try {
        return follow(
            new Attempt(client, lock, barrier, run, leases, new CopyTarget(run.client(), leases)),
            state);
      } catch (RuntimeException e) {
        throw run.isSuperseded() ? new LockLostException() : e;
      }
    }
  }

  /** Refuses a cluster whose own history would keep out versions of etcd. Leaves its barrier. */
  private void requireNew(QuorateClient client) {
    BarrierKeeper barrier = holdHistory(client);
    try {
      requireKept(client, barrier, TargetHistory.FIRST_REVISION);
      new TargetHistory(client).deletions().forEach(this::requireNoOlderVersion);
      barrier.leave();
    } catch (RuntimeException e) {
      barrier.close();
      throw e;
    }
  }

  private void requireNoOlderVersion(Bytes key, long deletedAt) {
    if (!key.startsWith(MigrationKeys.PREFIX)
        && source.page(key, 1).kvs().stream()
            .anyMatch(kv -> kv.key().equals(key) && kv.modRevision() <= deletedAt)) {
      throw new BackupException("the cluster has deleted key " + key
          + " after its revision in etcd: migrate into a new cluster");
    }
  }

  /** Continues at the barrier of an earlier process, or keeps the whole history. */
  private BarrierKeeper holdHistory(QuorateClient client) {
    OptionalLong held = CopyRun.migrationBarriers(client).stream()
        .mapToLong(HeldBarrier::getRevision)
        .min();
    return BarrierKeeper.hold(
        cluster.placement().history(),
        Protocol.MIGRATION_BARRIER,
        InboundCopies.barrierOwner(/* migration= */ true),
        held.orElse(TargetHistory.FIRST_REVISION),
        settings.keepHistory());
  }

  /** Throws unless all regions accept the versions above a revision. */
  private static void requireKept(QuorateClient client, BarrierKeeper barrier, long revision) {
    TargetHistory history = new TargetHistory(client);
    history.awaitBarrier(barrier.revision());
    if (!history.isKept(revision)) {
      throw compacted();
    }
  }

  private static BackupException compacted() {
    return new BackupException(
        "the cluster has compacted its history, and cannot take the revisions of etcd:"
            + " start another new cluster, and run migrate before its forwarding gateways");
  }

  private MigrationState state(QuorateClient client) {
    InboundCopy copy = CopyRun.stateOf(client);
    if (InboundCopies.isClosed(copy) && !copy.getMigration()) {
      throw new BackupException(
          InboundCopies.describe(copy) + " has not finished here: migrate into a new cluster");
    }
    Optional<KeyValue> saved = client.get(MigrationKeys.STATE).join();
    long etcd = source.cluster();
    if (saved.isPresent()) {
      MigrationState state = MigrationState.decode(saved.get().value());
      if (state.source() != etcd) {
        throw new BackupException("this cluster contains a copy of etcd cluster "
            + Long.toHexString(state.source()) + ", not of " + Long.toHexString(etcd));
      }
      revisionAtLeast(Math.max(state.followed(), state.copiedAt()));
      return state;
    }
    if (hasKeys(client)) {
      throw new BackupException("the cluster already has keys: migrate into a new cluster");
    }
    return MigrationState.start(etcd, source.revision());
  }

  private static boolean hasKeys(QuorateClient client) {
    return client
        .range(
            KeyRange.ALL,
            RangeOptions.DEFAULT.withLimit(OWN_KEYS).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .stream()
        .anyMatch(kv -> !kv.key().startsWith(MigrationKeys.PREFIX));
  }

  /** Returns the revision of the source, which must not have gone back behind a copied one. */
  private long revisionAtLeast(long copied) {
    long revision = source.revision();
    if (revision < copied) {
      throw new BackupException("etcd has revision " + revision + ", but its changes up to "
          + copied + " are copied already: it was restored from older data;"
          + " migrate into another new cluster");
    }
    return revision;
  }

  private Opened follow(Attempt attempt, MigrationState from) throws InterruptedException {
    QuorateClient client = attempt.run().client();
    MigrationState state = from;
    while (true) {
      try (KeyCopy copy =
              new KeyCopy(source, client, attempt.target(), settings.parallel(), state);
          EtcdWatch watch =
              new EtcdWatch(source.client(), KeyRange.ALL, state.followed(), TIMEOUT)) {
        copy.start();
        return follow(attempt, copy, watch);
      } catch (EtcdWatch.CompactedException e) {
        progress.accept(e.getMessage() + ": comparing all keys again");
        state = state.restart(revisionAtLeast(state.followed()));
        attempt.run().enter(Phase.COPYING);
        save(client, attempt.lock(), state);
      }
    }
  }

  private Opened follow(Attempt attempt, KeyCopy copy, EtcdWatch watch)
      throws InterruptedException {
    long savedNanos = System.nanoTime();
    long reported = savedNanos;
    long settled = savedNanos;
    while (true) {
      watch.poll(POLL).ifPresent(changes -> attempt.target().write(changes.changes()));
      copy.check();
      long now = System.nanoTime();
      MigrationState state = copy.state().followed(watch.revision());
      if (now - savedNanos >= SAVE_NANOS) {
        savedNanos = now;
        save(attempt.run().client(), attempt.lock(), state);
        if (state.isWhole()) {
          // Only later changes are still written, also by a process that continues this one.
          attempt.barrier().advance(state.followed());
        }
      }
      if (now - settled >= SETTLE_NANOS) {
        settled = now;
        settle(attempt, watch);
      }
      boolean whole = state.isWhole();
      if (whole) {
        attempt.run().enter(Phase.COPIED);
      }
      if (now - reported >= REPORT_NANOS || (whole && settings.cutOver())) {
        reported = now;
        long behind = revisionAtLeast(state.followed()) - state.followed();
        report(copy, state, whole, behind);
        if (whole && settings.cutOver()) {
          save(attempt.run().client(), attempt.lock(), state);
          return open(attempt, watch, state);
        }
      }
    }
  }

  private void report(KeyCopy copy, MigrationState state, boolean whole, long behind) {
    if (whole) {
      listener.onFollowing(state.followed(), behind);
    } else {
      copy.reportTo(listener);
    }
    progress.accept(
        whole
            ? "copied; followed up to revision " + state.followed() + ", " + behind + " behind"
            : "copied " + copy.report() + "; followed up to revision " + state.followed() + ", "
                + behind + " behind");
  }

  /**
   * Ends the copies of leases that have ended. All changes up to now are applied first, since they
   * delete the keys.
   */
  private void settle(Attempt attempt, EtcdWatch watch) throws InterruptedException {
    attempt
        .leases()
        .settle(() -> drain(attempt.target(), watch, revisionAtLeast(watch.revision())));
    attempt.leases().renew();
    outage.end();
  }

  private static void drain(CopyTarget target, EtcdWatch watch, long revision)
      throws InterruptedException {
    long receivedNanos = System.nanoTime();
    while (watch.revision() < revision) {
      Optional<EtcdWatch.Changes> next = watch.poll(POLL);
      if (next.isPresent()) {
        target.write(next.get().changes());
        receivedNanos = System.nanoTime();
      } else if (System.nanoTime() - receivedNanos > TIMEOUT.toNanos()) {
        throw new EtcdUnavailableException("etcd has revision " + revision
            + ", but its watch stays at revision " + watch.revision());
      }
    }
  }

  private Opened open(Attempt attempt, EtcdWatch watch, MigrationState state)
      throws InterruptedException {
    QuorateClient client = attempt.run().client();
    CopyTarget target = attempt.target();
    Optional<AuthImage> copied =
        settings.withoutAuth() ? Optional.empty() : Optional.of(auth.copy(attempt.run()));
    progress.accept("comparing all keys with etcd");
    new KeyComparison(source, client, revision -> {
          drain(target, watch, revision);
          target.raiseAbove(revision);
        })
        .run();
    settle(attempt, watch);
    // The history up to the last copied page is incomplete: no client may ever watch it.
    target.raiseAbove(state.copiedAt() + 1);
    Compaction.upTo(client, state.copiedAt() + 1);
    CutOver.Opened opened = cutOver(attempt, revision -> {
      attempt
          .leases()
          .settle(
              () -> drain(target, watch, Math.max(revision, revisionAtLeast(watch.revision()))));
      copied.ifPresent(auth::requireUnchanged);
    });
    progress.accept("the new cluster is open: revision " + opened.revision() + ", calls waited for "
        + opened.pause().toMillis() + " ms at " + opened.gateways() + " gateways");
    return new Opened(opened.revision(), opened.pause());
  }

  /** PD opens the cluster first, so that it refuses none of the calls that the gateways hold. */
  private CutOver.Opened cutOver(Attempt attempt, CutOver.Drain drain) throws InterruptedException {
    try {
      return new CutOver(
              source, attempt.control(), attempt.lock(), settings.gatewayTimeout(), drain)
          .run(last -> {
            attempt.target().raiseAbove(last);
            attempt.run().enter(Phase.OPEN);
          });
    } catch (BackupException notOpened) {
      attempt.run().enter(Phase.COPIED);
      throw notOpened;
    }
  }

  private void save(QuorateClient client, Held lock, MigrationState state) {
    boolean ours = client
        .txn()
        .when(lock.fencingCondition())
        .then(TxnOp.put(MigrationKeys.STATE, state.encode()))
        .commit()
        .join()
        .succeeded();
    if (!ours) {
      throw new LockLostException();
    }
    if (!state.equals(saved)) {
      saved = state;
      outage.end();
    }
  }
}
