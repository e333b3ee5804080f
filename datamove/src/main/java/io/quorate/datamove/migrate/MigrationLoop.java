package io.quorate.datamove.migrate;

import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.Session;
import io.quorate.client.migration.MigrationKeys;
import io.quorate.client.placement.BarrierKeeper;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a running etcd cluster into a new cluster with all revisions, follows its changes, and opens the new cluster on
 * request. Can be stopped at any point and started again. Blocks the caller's thread.
 */
public final class MigrationLoop {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long SAVE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long REPORT_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SETTLE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final long SESSION_SECONDS = 20;

  /** More keys than a migration creates itself. */
  private static final int OWN_KEYS = 1_000;

  /** The history of the new cluster from the first revision on: older versions are still written. */
  private static final long FIRST_REVISION = 1;

  private final EtcdSource source;
  private final QuorateClient client;
  private final Settings settings;
  private final Consumer<String> progress;
  private final LeaseCopies leases;
  private final CopyTarget target;

  /**
   * Settings of a migration.
   *
   * @param cutOver whether to open the new cluster as soon as it has all changes
   * @param parallel number of pages that are copied at the same time
   * @param keepHistory how long a stopped migration can be continued, at most a day
   * @param gatewayTimeout time for forwarding gateways to finish the calls in progress
   */
  public record Settings(
      boolean cutOver, int parallel, Duration keepHistory, Duration gatewayTimeout) {}

  /**
   * Result of a migration.
   *
   * @param revision last revision of the source
   * @param pause time for which the calls of clients waited; zero if another process opened the cluster
   */
  public record Opened(long revision, Duration pause) {}

  public MigrationLoop(
      EtcdSource source, QuorateClient client, Settings settings, Consumer<String> progress) {
    this.source = source;
    this.client = client;
    this.settings = settings;
    this.progress = progress;
    this.leases = new LeaseCopies(source, client);
    this.target = new CopyTarget(client, leases);
  }

  /** Runs until the new cluster is open, the thread is interrupted, or the migration cannot continue. */
  public Opened run() throws InterruptedException {
    Session session = client.leases().session(SESSION_SECONDS).join();
    try (Held lock = acquire(session)) {
      Optional<KeyValue> open = client.get(MigrationKeys.OPEN).join();
      if (open.isPresent()) {
        releaseHistory();
        leases.release();
        return new Opened(Long.parseLong(open.get().value().toUtf8()), Duration.ZERO);
      }
      awaitFeatureLevel();
      MigrationState state = state();
      BarrierKeeper barrier = holdHistory();
      @Nullable Opened opened = null;
      try {
        opened = follow(lock, state);
        leases.release();
        return opened;
      } finally {
        if (opened == null) {
          // The history is still needed to continue.
          barrier.leave();
        } else {
          barrier.close();
        }
      }
    } finally {
      session.close();
    }
  }

  private BarrierKeeper holdHistory() {
    return BarrierKeeper.hold(
        client.placement().history(),
        "migration",
        "quorate migrate",
        FIRST_REVISION,
        settings.keepHistory());
  }

  /** An earlier process may have died right after it opened the cluster. */
  private void releaseHistory() {
    try {
      holdHistory().close();
    } catch (CompletionException released) {
      progress.accept("this cluster was opened before");
    }
  }

  private Held acquire(Session session) throws InterruptedException {
    return new FairLock(client, MigrationKeys.LOCK)
        .acquire(session, Duration.ofSeconds(2 * SESSION_SECONDS))
        .orElseThrow(() -> new BackupException(
            "another process migrates into this cluster: stop it first, it can be continued here"));
  }

  /** A cluster that has just started raises its level within seconds. */
  private void awaitFeatureLevel() throws InterruptedException {
    long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      long level = client.placement().oracle().current().join().featureLevel();
      if (level >= Protocol.COPY_CHANGES) {
        return;
      }
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new BackupException("the cluster has feature level " + level + ", a migration needs "
            + Protocol.COPY_CHANGES + ": upgrade all stores and placement drivers");
      }
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    }
  }

  private MigrationState state() {
    Optional<KeyValue> saved = client.get(MigrationKeys.STATE).join();
    long cluster = source.cluster();
    if (saved.isPresent()) {
      MigrationState state = MigrationState.decode(saved.get().value());
      if (state.source() != cluster) {
        throw new BackupException("this cluster contains a copy of etcd cluster "
            + Long.toHexString(state.source()) + ", not of " + Long.toHexString(cluster));
      }
      return state;
    }
    boolean used = client
        .range(
            KeyRange.ALL,
            RangeOptions.DEFAULT.withLimit(OWN_KEYS).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .stream()
        .anyMatch(kv -> !kv.key().startsWith(MigrationKeys.PREFIX));
    if (used) {
      throw new BackupException("the cluster already has keys: migrate into a new cluster");
    }
    return MigrationState.start(cluster, source.revision());
  }

  private Opened follow(Held lock, MigrationState from) throws InterruptedException {
    MigrationState state = from;
    save(lock, state);
    while (true) {
      try (KeyCopy copy = new KeyCopy(source, client, target, settings.parallel(), state);
          EtcdWatch watch = new EtcdWatch(source, state.followed(), PATIENCE)) {
        copy.start();
        return follow(lock, copy, watch);
      } catch (EtcdWatch.CompactedException e) {
        progress.accept(e.getMessage() + ": comparing all keys again");
        state = state.restart(source.revision());
        save(lock, state);
      }
    }
  }

  private Opened follow(Held lock, KeyCopy copy, EtcdWatch watch) throws InterruptedException {
    long saved = System.nanoTime();
    long reported = saved;
    long settled = saved;
    while (true) {
      watch.poll(POLL).ifPresent(changes -> target.write(changes.changes()));
      copy.check();
      long now = System.nanoTime();
      MigrationState state = copy.state().followed(watch.revision());
      if (now - saved >= SAVE_NANOS) {
        saved = now;
        save(lock, state);
      }
      if (now - settled >= SETTLE_NANOS) {
        settled = now;
        settle(watch);
      }
      boolean whole = state.isCopied() && state.followed() >= state.copiedAt();
      if (now - reported >= REPORT_NANOS || (whole && settings.cutOver())) {
        reported = now;
        long behind = Math.max(0, source.revision() - watch.revision());
        report(copy, state, whole, behind);
        if (whole && settings.cutOver()) {
          save(lock, state);
          return open(lock, watch, state);
        }
      }
    }
  }

  private void report(KeyCopy copy, MigrationState state, boolean whole, long behind) {
    progress.accept(
        whole
            ? "copied; followed up to revision " + state.followed() + ", " + behind + " behind"
            : "copied " + copy.keys() + " keys, followed up to revision " + state.followed() + ", "
                + behind + " behind");
  }

  /** Ends the copies of leases that have ended. All changes up to now are applied first, since they delete the keys. */
  private void settle(EtcdWatch watch) throws InterruptedException {
    List<Long> existing = source.leases();
    drain(watch, source.revision());
    leases.settle(existing);
    leases.renew();
  }

  private void drain(EtcdWatch watch, long revision) throws InterruptedException {
    while (watch.revision() < revision) {
      watch.poll(POLL).ifPresent(changes -> target.write(changes.changes()));
    }
  }

  private Opened open(Held lock, EtcdWatch watch, MigrationState state)
      throws InterruptedException {
    settle(watch);
    // The history before the last copied page is incomplete: no client may ever read it.
    client.compact(state.copiedAt()).exceptionally(compactedAlready -> null).join();
    CutOver.Opened opened = new CutOver(
            source, client, lock, settings.gatewayTimeout(), revision -> {
              List<Long> existing = source.leases();
              drain(watch, revision);
              leases.settle(existing);
            })
        .run(target::raiseAbove);
    progress.accept("the new cluster is open: revision " + opened.revision() + ", calls waited for "
        + opened.pause().toMillis() + " ms at " + opened.gateways() + " gateways");
    return new Opened(opened.revision(), opened.pause());
  }

  private void save(Held lock, MigrationState state) {
    boolean ours = client
        .txn()
        .when(lock.fencingCondition())
        .then(TxnOp.put(MigrationKeys.STATE, state.encode()))
        .commit()
        .join()
        .succeeded();
    if (!ours) {
      throw new BackupException("another process continues the migration");
    }
  }
}
