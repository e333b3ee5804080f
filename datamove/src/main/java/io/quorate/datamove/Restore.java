package io.quorate.datamove;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.datamove.archive.ArchiveContents;
import io.quorate.datamove.archive.ArchivePoint;
import io.quorate.datamove.archive.ArchiveSource;
import io.quorate.datamove.backup.BackupSource;
import io.quorate.datamove.backup.Copies;
import io.quorate.datamove.backup.CopyContents;
import io.quorate.datamove.backup.IncompleteCopy;
import io.quorate.datamove.backup.Manifest;
import io.quorate.datamove.backup.NamespaceCopies;
import io.quorate.datamove.backup.PrefixRestore;
import io.quorate.datamove.backup.RestoreLoop;
import io.quorate.datamove.backup.RestoreOptions;
import io.quorate.datamove.storage.FileStorage;
import io.quorate.datamove.transfer.CopyRun;
import io.quorate.datamove.transfer.CopyScope;
import io.quorate.datamove.transfer.ProgressListener;
import io.quorate.datamove.transfer.Recency;
import io.quorate.datamove.transfer.RestoredSource;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceKeys;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;

/**
 * Restores a backup, a snapshot or a point of an archive: all its namespaces, unless the client has
 * named one. Not thread-safe.
 */
public final class Restore {
  /** More than the number of namespaces of any cluster. */
  private static final long NAMESPACE_IDS = 1 << 24;

  private final Optional<FileStorage> place;
  private final Optional<BackupSource> given;
  private final KvClient target;
  private int parallel;
  private long bytesPerSecond;
  private boolean resume;
  private boolean discard;
  private OptionalLong bumpRevision = OptionalLong.empty();
  private long revision;
  private Optional<Instant> time = Optional.empty();
  private boolean withoutAuth;
  private ProgressListener listener = new ProgressListener() {};

  private Restore(Optional<FileStorage> place, Optional<BackupSource> given, KvClient target) {
    this.place = place;
    this.given = given;
    this.target = target;
  }

  /** Prepares the restore of a backup or an archive. */
  public static Restore of(FileStorage backup, KvClient target) {
    return new Restore(Optional.of(backup), Optional.empty(), target);
  }

  /** Prepares the restore of one namespace from any source, which remains open. */
  public static Restore of(BackupSource source, KvClient target) {
    return new Restore(Optional.empty(), Optional.of(source), target);
  }

  /**
   * Returns what a place restores.
   *
   * @hidden
   */
  public static CopyContents contents(FileStorage place, ArchivePoint point) {
    if (ArchiveSource.isArchive(place)) {
      return ArchiveContents.at(place, point);
    }
    point.requireNone(place);
    return CopyContents.ofBackup(place);
  }

  /** Selects a revision of an archive. Default: the last one. */
  public Restore toRevision(long revision) {
    this.revision = revision;
    return this;
  }

  /** Selects the revision that an archive had at a time, by the clock of the archiving host. */
  public Restore toTime(Instant time) {
    this.time = Optional.of(time);
    return this;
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
   * Sets the number of revisions that are skipped after the source's, so that no revision of the
   * lost cluster recurs. Default: up to a billion beyond the last one that the copy knows.
   */
  public Restore bumpRevision(long bumpRevision) {
    this.bumpRevision = OptionalLong.of(bumpRevision);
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
   * A complete restore. The figures are those of the client's own namespace.
   *
   * @param revision revision of the source
   * @param leases number of leases in the source
   */
  public record Result(long revision, long keys, long leases) {}

  /**
   * Restores everything into a new cluster, where keys keep their revisions; or all keys into an
   * empty prefix view, where they get new ones. A new cluster refuses other clients until the
   * restore has finished. After a failure, the restore can be resumed.
   *
   * @throws BackupException also if all namespaces are restored except some that it names
   */
  public Result run() {
    return withSource((copy, source) -> runEach(copy, source).requireWhole());
  }

  /**
   * Same, but returns the tenants that it had to leave out.
   *
   * @param source the one of the copy for the client's own namespace
   * @hidden
   */
  public Copies<Result> runEach(CopyContents copy, BackupSource source) {
    CopyScope scope = CopyScope.of(target);
    if (!scope.all() || copy.namespaces().isEmpty()) {
      reportRecency("", source);
      return Copies.of(scope.namespace(), runOne(source, target));
    }
    QuorateClient operator = target.base();
    NamespaceCopies copies = new NamespaceCopies(operator);
    copies.requireOnly(copy);
    try (QuorateClient own = operator.namespace(NamespaceKeys.DEFAULT_NAME)) {
      new RestoreLoop(own, source, options(source), listener).check();
    }
    Copies<Result> each = copies.restoreAll(copy.namespaces(), (own, name) -> {
      if (name.equals(NamespaceKeys.DEFAULT_NAME)) {
        reportRecency("", source);
        return runOne(source, own);
      }
      try (BackupSource tenant = copy.open(name, copies.restoredRevision(name))) {
        reportRecency(name + ": ", tenant);
        trustRevision(tenant);
        return runOne(tenant, own);
      }
    });
    each.leftOut().putAll(copy.leftOut());
    return each;
  }

  /**
   * Raises the revisions for a source as the operator, for whom the limit of a tenant's files does
   * not hold.
   *
   * @hidden
   */
  public void trustRevision(BackupSource source) {
    long first = source.manifest().revision() + 1 + options(source).bumpRevision();
    target.base().placement().history().raiseRevision(first).join();
  }

  private Result runOne(BackupSource source, KvClient into) {
    if (!into.prefix().isEmpty()) {
      long keys =
          new PrefixRestore(into, source, Bytes.EMPTY, Bytes.EMPTY, options(0), listener).run();
      return new Result(
          source.manifest().revision(), keys, source.manifest().leases().size());
    }
    RestoreLoop loop = new RestoreLoop(into.base(), source, options(source), listener);
    if (discard) {
      loop.check();
      IncompleteCopy.discard(into.base(), listener::onLine);
    }
    RestoreLoop.Restored restored = loop.run();
    return new Result(restored.revision(), restored.keys(), restored.leases());
  }

  /**
   * Restores the keys with a prefix into a cluster that is in use. They get new revisions.
   *
   * @param into replaces the prefix; keys under another name do not expire
   * @return the number of keys
   */
  public long runPrefix(Bytes prefix, Bytes into) {
    return withSource((copy, source) -> {
      reportRecency("", source);
      return new PrefixRestore(target, source, prefix, into, options(0), listener).run();
    });
  }

  private <T> T withSource(BiFunction<CopyContents, BackupSource, T> work) {
    ArchivePoint point = new ArchivePoint(revision, time, 0, resume);
    if (given.isPresent()) {
      point.requireNone("a source that is already open");
      return work.apply(CopyContents.ofOne((name, begun) -> given.get()), given.get());
    }
    CopyContents copy = contents(place.orElseThrow(), point);
    long begun = RestoredSource.revisionOf(CopyRun.stateOf(target.base()));
    try (BackupSource source = copy.open(CopyScope.of(target).namespace(), begun)) {
      copy.announcement().ifPresent(listener::onLine);
      return work.apply(copy, source);
    }
  }

  private void reportRecency(String label, BackupSource source) {
    listener.onLine(label + Recency.text(source.manifest().takenMillis(), Instant.now()));
  }

  private RestoreOptions options(BackupSource source) {
    return options(bumpRevision.orElseGet(() -> defaultBump(source)));
  }

  private RestoreOptions options(long bump) {
    return new RestoreOptions(parallel, bytesPerSecond, resume, bump, withoutAuth);
  }

  /**
   * A cluster knows its own revisions, and a leap would end the history of its other namespaces if
   * that is kept by a count of revisions.
   */
  private long defaultBump(BackupSource source) {
    PlacementClient placement = target.base().placement();
    long ofDefault = placement.keyspaceId().join()
        - placement.stores().join().getNamespace().getInfo().getId();
    Manifest manifest = source.manifest();
    boolean isOwn = manifest.clusterId().matches("[0-9a-f]{1,16}")
        && Long.compareUnsigned(
                Long.parseUnsignedLong(manifest.clusterId(), 16) - ofDefault, NAMESPACE_IDS)
            < 0;
    long last = isOwn
        ? placement.oracle().current().join().revision()
        : source.newestRevision() + RestoreOptions.DEFAULT.bumpRevision();
    return Math.max(0, last - manifest.revision());
  }
}
