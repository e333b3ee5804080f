package io.quorate.region.watch;

import com.google.protobuf.ByteString;
import io.quorate.failure.CorruptDataException;
import io.quorate.namespace.KeyMapping;
import io.quorate.region.mvcc.Version;
import io.quorate.region.storage.AppliedRestore;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.ChangeScan;
import io.quorate.region.storage.IndexedChange;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRead;
import io.quorate.region.storage.VersionScan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads old changes for one region's watchers, slice by slice. Uses the change index, at a cost
 * proportional to the changes. If the index of this store may be incomplete, it scans the versions
 * once and sorts the result. Owned by the hub. Thread-safe. Blocks on disk I/O.
 */
final class CatchUp {
  /**
   * Number of revisions from which reading their index costs more than reading the first versions
   * of a range.
   */
  private static final int MANY_REVISIONS = 64;

  private static final int FEW_CHANGES = 8;

  private final RegionStore store;
  private final WatchLimits limits;
  private final WatchMeters meters;
  private final ScanCache scans;

  /** A watcher that resumes below this revision has missed restored keys. */
  private volatile long firstResumable;

  CatchUp(RegionStore store, WatchLimits limits, WatchMeters meters, ScanCache scans) {
    this.store = store;
    this.limits = limits;
    this.meters = meters;
    this.scans = scans;
  }

  /**
   * The changes to read.
   *
   * @param after position of the last change that is not needed
   * @param upTo last revision to read
   * @param index number of the write after which the store contains all changes up to {@code upTo}
   * @param scope which changes are included
   * @param keys of the watcher's namespace
   */
  record Job(ChangeRevision after, long upTo, long index, Scope scope, KeyMapping keys) {
    /** Which changes a job includes. */
    enum Scope {
      /** All applied changes. */
      ALL,
      /** All changes that may be sent while a lock is held. */
      UP_TO_LOCK,
      /** Applied changes that must not be sent before a lock is released. */
      BEHIND_LOCK
    }

    /** Returns the first revision with changes that are still needed. */
    long next() {
      return after.lastCompleteRevision() + 1;
    }
  }

  /** Result of a read. */
  enum Result {
    READ,
    /** Some of the required changes may already be removed. */
    COMPACTED,
    /** The replica has lost the watcher's keys during the read. */
    GONE
  }

  /**
   * A slice of changes.
   *
   * @param reached position up to which all changes were checked
   * @param complete whether the job is complete
   */
  record Slice(Result result, List<Event> events, ChangeRevision reached, boolean complete) {
    static Slice failed(Result result, Job job) {
      return new Slice(result, List.of(), job.after(), false);
    }

    /** Returns the slice of a read that has not advanced. */
    static Slice empty(Job job, boolean complete) {
      return new Slice(Result.READ, List.of(), job.after(), complete);
    }
  }

  /** Refuses to resume watches in the history that a restore has changed. Apply thread only. */
  void restored(AppliedRestore restore) {
    firstResumable = Math.max(firstResumable, restore.firstResumable());
  }

  /** Returns the least revision that is still available to a watcher. */
  long least(WatchSpec spec, long compacted) {
    return Math.max(Math.max(compacted, spec.resumed() ? firstResumable : 0), store.gcSafePoint());
  }

  /**
   * Reads a slice, or runs one step of a version scan. Takes a limited time in both cases.
   *
   * @param compacted reads below this revision are refused
   */
  Slice read(WatchSpec spec, Job job, long compacted) {
    if (job.next() < least(spec, compacted)) {
      return Slice.failed(Result.COMPACTED, job);
    }
    ReplicaRead read = store.beginRead(spec.range());
    return read.run(() -> checkedSlice(spec, job, read)).orElse(Slice.failed(Result.GONE, job));
  }

  private Slice checkedSlice(WatchSpec spec, Job job, ReplicaRead read) {
    Slice slice = readSlice(spec, job, read);
    // Garbage collection may have removed changes during the read.
    if (job.next() < store.gcSafePoint()) {
      return Slice.failed(Result.COMPACTED, job);
    }
    if (slice == null) {
      throw new CorruptDataException("region " + store.descriptor().id()
          + " has a change index entry without data above the GC safe point "
          + store.gcSafePoint());
    }
    return slice;
  }

  /** Returns null if a version was missing. */
  private @Nullable Slice readSlice(WatchSpec spec, Job job, ReplicaRead read) {
    if (job.after().isEnd()
        && job.next() == spec.start()
        && job.upTo() - job.next() >= MANY_REVISIONS) {
      // Otherwise each watch of a burst would read all that was written while it waited.
      VersionScan own = store.changeReader().scan(spec.range(), job.after(), job.upTo());
      List<IndexedChange> few = own.step(FEW_CHANGES);
      if (own.isDone()) {
        return fill(spec, job, few);
      }
    }
    Optional<ChangeScan> index = store.changeReader().changes(job.after(), job.upTo());
    if (index.isPresent()) {
      try (ChangeScan changes = index.get()) {
        return fill(spec, job, changes::peek, changes::next, job.upTo());
      }
    }
    ScanCache.Scan known = scans.find(store, spec.range(), job.after());
    if (known != null) {
      return proceed(spec, job, known);
    }
    meters.countFullScan();
    VersionScan versions = store.changeReader().scan(spec.range(), job.after(), job.upTo());
    List<IndexedChange> first = versions.step(limits.fullScanChanges());
    if (versions.isDone()) {
      Slice slice = fill(spec, job, first);
      if (slice == null || slice.complete() || slice.result() != Result.READ) {
        return slice;
      }
    }
    // Behind a lock, earlier changes may still be applied, so a result must not be kept.
    if (job.scope() != Job.Scope.BEHIND_LOCK) {
      scans.add(store, spec.range(), job, read, versions, first);
    }
    return Slice.empty(job, /* complete= */ false);
  }

  /** Runs the next step of a scan. After its last step, reads its results. */
  private @Nullable Slice proceed(WatchSpec spec, Job job, ScanCache.Scan scan) {
    synchronized (scan) {
      SortedChanges changes = scan.changes();
      if (changes.isClosed()) {
        return Slice.empty(job, /* complete= */ false);
      }
      try {
        if (!scan.versions().isDone()) {
          changes.addRun(scan.versions().step(limits.fullScanChanges()));
          return Slice.empty(job, /* complete= */ false);
        }
        changes.seek(job.after());
        return fill(spec, job, changes::peek, changes::next, Math.min(scan.upTo(), job.upTo()));
      } catch (RuntimeException e) {
        // Other watchers must not see a result with a missing run.
        changes.close();
        scans.remove(store, spec.range(), scan);
        throw e;
      }
    }
  }

  /** Fills one slice from all changes of a job. Returns null if a version was missing. */
  private @Nullable Slice fill(WatchSpec spec, Job job, List<IndexedChange> changes) {
    // Keys of a restore share positions. As in the index, each position counts once.
    TreeMap<ChangeRevision, IndexedChange> all = new TreeMap<>();
    changes.forEach(change -> all.put(change.place(), change));
    ArrayDeque<IndexedChange> left = new ArrayDeque<>(all.values());
    return fill(spec, job, left::peek, left::poll, job.upTo());
  }

  /**
   * Fills one slice. Returns null if a version was missing.
   *
   * @param upTo last revision to read from these changes
   */
  private @Nullable Slice fill(
      WatchSpec spec,
      Job job,
      Supplier<@Nullable IndexedChange> peek,
      Supplier<@Nullable IndexedChange> next,
      long upTo) {
    List<Event> events = new ArrayList<>();
    ChangeRevision reached = job.after();
    int bytes = 0;
    int checked = 0;
    IndexedChange change = peek.get();
    while (change != null
        && change.revision() <= upTo
        && bytes < limits.sliceBytes()
        && checked < limits.sliceChanges()) {
      var _ = next.get();
      checked++;
      reached = change.place();
      if (spec.wants(change)) {
        // A tombstone holds nothing that its entry in the index lacks.
        Version version = change.delete()
            ? Version.tombstone(change.revision(), change.place().sub())
            : store.indexedVersion(change);
        if (version.modRevision() != change.revision()
            || version.sub() != change.place().sub()) {
          return null;
        }
        Event event = new Event(change.key(), version);
        events.add(event);
        Optional<Integer> size = spec.previous()
            ? event.bytesWithPrevious(job.keys(), store).map(ByteString::size)
            : Optional.of(0);
        if (size.isEmpty()) {
          return Slice.failed(Result.GONE, job);
        }
        bytes += Math.max(event.weight(), size.get());
      }
      change = peek.get();
    }
    meters.read(checked);
    if (change == null || change.revision() > upTo) {
      return new Slice(Result.READ, events, ChangeRevision.endOf(upTo), upTo == job.upTo());
    }
    boolean inside = change.revision() == reached.revision();
    return new Slice(
        Result.READ, events, inside ? reached : ChangeRevision.endOf(reached.revision()), false);
  }
}
