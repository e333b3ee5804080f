package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.lease.LeaseChange;
import io.quorate.region.mvcc.BulkDeletion;
import io.quorate.region.mvcc.KeyVersion;
import io.quorate.region.mvcc.KeyWalk;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.PendingVersions;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.mvcc.RangeResult;
import io.quorate.region.mvcc.Version;
import io.quorate.region.mvcc.VersionSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * State of one command during its execution: its writes so far, numbered by sub-revision. Not thread-safe. Used once.
 */
public final class CommandExecution {
  /** Maximum number of keys that one command may delete. Part of rule version 1. */
  public static final int MAX_DELETED = 1_000_000;

  /** Maximum total size of the results of one command. Part of rule version 1. */
  public static final long MAX_ANSWER_BYTES = 64L << 20;

  private final RegionView before;
  private final ApplyPosition applyPosition;
  private final @Nullable PendingVersions pending;
  private final VersionSource state;
  private final List<Mutation> mutations;
  private final List<LeaseChange> leases = new ArrayList<>(0);
  private final List<BulkDeletion> deletions = new ArrayList<>(0);

  /** Number of versions so far, including those of bulk deletions. */
  private int written;

  /** Weight of the tombstones among the mutations. */
  private long deletedWeight;

  private long responseBytes;
  private long newestSeen;
  private @Nullable Refusal refusal;

  private CommandExecution(RegionView before, ApplyPosition applyPosition, boolean many) {
    this.before = before;
    this.applyPosition = applyPosition;
    this.pending = many ? new PendingVersions(before) : null;
    this.state = pending == null ? before : pending;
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

  /** Writes a value as successor of the key's newest version. */
  void put(Bytes key, Version newest, Bytes value, long lease, long ttlMillis) {
    write(
        key,
        newest,
        Version.over(newest, applyPosition.revision(), written, lease, value).withTtl(ttlMillis));
  }

  /** Writes a value. A key that exists keeps its lease and its deadline; a new one receives the time to live. */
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
    mutations.add(new Mutation(key, version));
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
    if (range.isSingle()) {
      Version newest = previous ? state.newest(range.start()) : state.head(range.start());
      return delete(
          newest.isLive() ? List.of(new KeyVersion(range.start(), newest)) : List.of(), previous);
    }
    LiveKeys found = find(range, previous);
    return found
        .all()
        .map(all -> delete(all, previous))
        .orElseGet(() -> deleteInBulk(found, previous));
  }

  private Result.Deleted delete(List<KeyVersion> found, boolean previous) {
    for (KeyVersion kv : found) {
      write(kv.key(), kv.version(), Version.tombstone(applyPosition.revision(), written));
      deletedWeight += Mutation.weight(kv.key());
    }
    return new Result.Deleted(found.size(), previous ? found : List.of());
  }

  private Result.Deleted deleteInBulk(LiveKeys found, boolean previous) {
    BulkDeletion deletion = found.asDeletion(applyPosition.revision(), written);
    List<KeyVersion> versions = List.of();
    if (previous && refusal == null) {
      try (KeyWalk walk = state.walk(deletion.range(), VersionSource.NEWEST, /* values= */ true)) {
        versions = new PackedVersions(walk);
      }
    }
    deletions.add(deletion);
    written += deletion.keys();
    if (pending != null) {
      pending.add(deletion);
    }
    return new Result.Deleted(deletion.keys(), versions);
  }

  /** Finds the keys to delete. Stops at a key that exceeds a limit. */
  private LiveKeys find(KeyRange range, boolean values) {
    LiveKeys found = new LiveKeys(before.deletionBudget() - deletedWeight);
    if (range.isEmpty()) {
      return found;
    }
    try (KeyWalk walk = state.walk(range, VersionSource.NEWEST, values)) {
      while (refusal == null && walk.next()) {
        if (walk.isLive()) {
          KeyVersion kv = new KeyVersion(walk.key(), walk.version());
          found.add(kv);
          checkRevision(kv.version());
          if (values) {
            count(kv.weight());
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
    Optional<RangeResult> result = MvccReader.range(
        state,
        query.withPageBytes(0),
        revision,
        new MvccReader.Bounds(MAX_ANSWER_BYTES - responseBytes, false));
    if (result.isEmpty()) {
      count(MAX_ANSWER_BYTES + 1);
      return RangeResult.EMPTY;
    }
    for (KeyVersion kv : result.get().items()) {
      count(kv.weight());
    }
    return result.get();
  }

  private void count(long bytes) {
    responseBytes += bytes;
    if (responseBytes > MAX_ANSWER_BYTES) {
      refusal = Refusal.tooLarge("quorate: the response would exceed " + MAX_ANSWER_BYTES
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
        new Outcome.Done(applyPosition.revision(), result),
        deletions);
  }
}
