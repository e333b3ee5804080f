package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.RangeResult;
import io.quorate.region.mvcc.RangeSize;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * State of one command during its execution: its writes so far, numbered by sub-revision. Not
 * thread-safe. Used once.
 */
public final class CommandExecution {
  /** Maximum number of keys that one command may delete. Part of rule version 1. */
  public static final int MAX_DELETED = Protocol.MAX_KEYS_OF_RANGE;

  /** Maximum total size of the results of one command. Part of rule version 1. */
  public static final long MAX_RESPONSE_BYTES = 64L << 20;

  private final RegionView before;
  private final ApplyPosition applyPosition;
  private final @Nullable PendingVersions pending;
  private final VersionSource state;
  private final List<Mutation> mutations;
  private final List<LeaseChange> leases = new ArrayList<>(0);
  private final List<BulkDeletion> deletions = new ArrayList<>(0);

  /** Number of versions so far, including those of bulk deletions. */
  private int written;

  /** What remains of the {@link RegionView#writeBudget}. */
  private long writeBudget;

  /** Sub-revisions of the versions that omit their values. */
  private final Set<Integer> omitted;

  /** Heap that the whole result needs, including what was not retained. */
  private long resultBytes;

  private long responseBytes;
  private long newestSeen;
  private @Nullable Refusal refusal;

  private CommandExecution(RegionView before, ApplyPosition applyPosition, boolean many) {
    this.before = before;
    this.applyPosition = applyPosition;
    this.pending = many ? new PendingVersions(before) : null;
    this.omitted = many ? new HashSet<>() : Set.of();
    this.state = pending == null
        ? before
        : new KeptValues(pending, before, applyPosition.revision(), omitted);
    this.writeBudget = before.writeBudget();
    this.mutations = new ArrayList<>(many ? 8 : 1);
  }

  /** Creates the execution of a command that never reads its own writes. */
  static CommandExecution ofOne(RegionView before, ApplyPosition applyPosition) {
    return new CommandExecution(before, applyPosition, false);
  }

  /** Creates the execution of a command whose operations see the writes of earlier ones. */
  static CommandExecution ofMany(RegionView before, ApplyPosition applyPosition) {
    return new CommandExecution(before, applyPosition, true);
  }

  long revision() {
    return applyPosition.revision();
  }

  RegionView before() {
    return before;
  }

  Version newest(Bytes key) {
    return state.newest(key);
  }

  /** Returns the newest version. Its value may be missing. */
  Version head(Bytes key) {
    return state.head(key);
  }

  /**
   * Returns the value for the next put, which keeps that of the key's newest version. It is omitted
   * beyond the budget.
   */
  Bytes keepValue(Version newest) {
    writeBudget -= newest.value().length();
    if (pending == null || writeBudget >= 0 || newest.modRevision() >= revision()) {
      return newest.value();
    }
    omitted.add(written);
    return Bytes.EMPTY;
  }

  /** Counts a key of the result. Returns whether it may be kept in memory. */
  boolean retain(KeyVersion kv) {
    addResultBytes(kv.heapBytes());
    return resultBytes <= before.resultBudget();
  }

  private void addResultBytes(long bytes) {
    resultBytes += bytes;
    if (resultBytes > before.resultLimit()) {
      refusal = Refusal.responseExceedsMemory(resultBytes);
    }
  }

  /** Writes a value as successor of the key's newest version. */
  void put(Bytes key, Version newest, Bytes value, long lease, long ttlMillis) {
    write(
        key,
        newest,
        Version.over(newest, applyPosition.revision(), written, lease, value).withTtl(ttlMillis));
  }

  /**
   * Writes a value. A key that exists keeps its lease and its deadline; a new one receives the time
   * to live.
   */
  void putKeepingDeadline(Bytes key, Version newest, Bytes value, long ttlMillis) {
    if (newest.isLive()) {
      // The deadline is that of the key's entry in the index of expiries, which stays as it is.
      addVersion(
          key,
          newest,
          Version.over(newest, revision(), written, newest.lease(), value)
              .withTtl(newest.ttlMillis()));
    } else {
      put(key, newest, value, 0, ttlMillis);
    }
  }

  private void write(Bytes key, Version newest, Version version) {
    addVersion(key, newest, version);
    LeaseChange.addMoves(key, newest, version, leases);
  }

  private void addVersion(Bytes key, Version newest, Version version) {
    checkRevision(newest);
    mutations.add(new Mutation(
        key, version, IdempotencyKey.NONE, pending != null && omitted.contains(written)));
    written++;
    if (pending != null) {
      pending.add(key, version);
    }
  }

  private void checkRevision(Version replaced) {
    if (replaced.modRevision() > applyPosition.revision()
        || (replaced.modRevision() == applyPosition.revision() && pending == null)) {
      newestSeen = Math.max(newestSeen, replaced.modRevision());
    }
  }

  /** Deletes the live keys of a range. */
  Result.Deleted delete(KeyRange range, boolean previous) {
    List<KeyVersion> returned = new ArrayList<>(0);
    if (range.isSingle()) {
      Version newest = previous ? state.newest(range.start()) : state.head(range.start());
      if (!newest.isLive()) {
        return new Result.Deleted(0, List.of());
      }
      KeyVersion kv = new KeyVersion(range.start(), newest);
      if (previous && retain(kv)) {
        returned.add(kv);
      }
      delete(kv);
      return new Result.Deleted(1, returned);
    }
    LiveKeys found = find(range, previous, returned);
    found.all().ifPresentOrElse(all -> all.forEach(this::delete), () -> deleteInBulk(found));
    return new Result.Deleted(found.count(), returned);
  }

  private void delete(KeyVersion kv) {
    write(kv.key(), kv.version(), Version.tombstone(applyPosition.revision(), written));
    writeBudget -= Mutation.weight(kv.key());
  }

  private void deleteInBulk(LiveKeys found) {
    BulkDeletion deletion = found.asDeletion(applyPosition.revision(), written);
    deletions.add(deletion);
    written += deletion.keys();
    if (pending != null) {
      pending.add(deletion);
    }
  }

  /**
   * Finds the keys to delete. Stops at a key that exceeds a limit.
   *
   * @param returned receives the keys with their values, if those are requested and may be retained
   */
  private LiveKeys find(KeyRange range, boolean values, List<KeyVersion> returned) {
    LiveKeys found = new LiveKeys(writeBudget);
    if (range.isEmpty()) {
      return found;
    }
    try (KeyCursor scan = state.keyCursor(range, VersionSource.NEWEST, values)) {
      while (refusal == null && scan.next()) {
        if (scan.isLive()) {
          KeyVersion kv = new KeyVersion(scan.key(), scan.version());
          found.add(new KeyVersion(kv.key(), kv.version().withoutValue()));
          checkRevision(kv.version());
          if (values) {
            count(kv.weight());
            if (retain(kv)) {
              returned.add(kv);
            }
          }
          if (written + found.count() > MAX_DELETED) {
            refusal = Refusal.tooLarge(
                "quorate: one request may delete at most " + MAX_DELETED + " keys");
          }
        }
      }
    }
    return found;
  }

  RangeResult read(RangeQuery query) {
    long revision = query.revision() == 0 ? VersionSource.NEWEST : query.revision();
    long allowed = MAX_RESPONSE_BYTES - responseBytes;
    // Replicas of earlier builds sort, and refuse the command if their candidates are too large.
    if (before.ruleVersion() < LogCommands.REVERSE_READ_RULES
        && Read.endsEarlyInReverse(query)
        && RangeSize.peakOfSort(state, query, revision, allowed) > allowed) {
      count(MAX_RESPONSE_BYTES + 1);
      return RangeResult.EMPTY;
    }
    long retainable = Math.max(0, Math.min(allowed, before.resultBudget() - resultBytes));
    Optional<RangeResult> result = MvccReader.range(
        state, query.withPageBytes(0), revision, new MvccReader.Bounds(retainable, false));
    if (result.isEmpty()) {
      RangeSize size = RangeSize.measure(
          state, query, revision, Math.min(allowed, before.resultLimit() - resultBytes));
      count(size.peak() > allowed ? MAX_RESPONSE_BYTES + 1 : size.weight());
      addResultBytes(size.peak() + size.keys() * KeyVersion.OBJECT_BYTES);
      return RangeResult.EMPTY;
    }
    boolean retained = true;
    for (KeyVersion kv : result.get().items()) {
      count(kv.weight());
      retained = retain(kv);
    }
    return retained ? result.get() : RangeResult.EMPTY;
  }

  private void count(long bytes) {
    responseBytes += bytes;
    if (responseBytes > MAX_RESPONSE_BYTES) {
      refusal = Refusal.tooLarge("quorate: the response would exceed " + MAX_RESPONSE_BYTES
          + " bytes; use a limit or a smaller range");
    }
  }

  /** Returns the effects of the whole command. */
  ApplyResult finish(Result result) {
    if (newestSeen > 0) {
      return new ApplyResult(List.of(), new Outcome.RevisionTooLow(newestSeen));
    }
    if (refusal != null) {
      return ApplyResult.refused(refusal);
    }
    return new ApplyResult(
        mutations,
        leases,
        List.of(),
        new Outcome.Done(
            applyPosition.revision(),
            resultBytes > before.resultBudget() ? new Result.Deferred(resultBytes) : result),
        deletions);
  }
}
