package io.quorate.region.watch;

import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.region.command.Mutation;
import io.quorate.region.order.ResolvedRevision;
import io.quorate.region.storage.AppliedRestore;
import io.quorate.region.storage.PreviousVersions;
import io.quorate.region.storage.RegionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the applied changes and resolved revisions of one replica to its watchers. Owned by the
 * region's state machine. Thread-safe.
 */
public final class WatchHub {

  private final RegionStore store;

  private final CatchUp catchUp;
  private final WatchState state;
  private final WatcherService service;

  // The monitor of the state guards the fields below.
  private final List<Cursor> matched = new ArrayList<>();

  /** A resolved revision that depends on a command which is not reported as applied yet. */
  private @Nullable ResolvedRevision awaitingApply;

  WatchHub(
      RegionStore store,
      WatchLimits limits,
      WatchMeters meters,
      ScanCache scans,
      Consumer<String> onBroken) {
    this.store = store;

    this.catchUp = new CatchUp(store, limits, meters, scans);
    this.state = new WatchState(store, limits, meters);
    this.service = new WatcherService(store, state, limits, meters, catchUp, onBroken);
  }

  WatcherService service() {
    return service;
  }

  /** Returns whether this replica has watchers. */
  public boolean isWatched() {
    synchronized (state) {
      return !state.watchers.isEmpty();
    }
  }

  /** Returns whether a watcher waits for a resolved revision. */
  public boolean needsResolvedRevision() {
    return state.watchers.needsResolvedRevision();
  }

  /** @deprecated use {@link #needsResolvedRevision} */
  @Deprecated
  public boolean isAsked() {
    return needsResolvedRevision();
  }

  /**
   * Called on the apply thread after a batch was applied and is readable.
   *
   * @param newIndex has no effect: one log entry may need several writes
   * @deprecated use {@link #applied(long, List, List, PreviousVersions)}
   */
  @Deprecated
  public void applied(long newIndex, long lastAppliedRevision, List<Mutation> mutations) {
    applied(lastAppliedRevision, mutations, List.of(), PreviousVersions.UNKNOWN);
  }

  /**
   * Called on the apply thread after each write has become readable.
   *
   * @param lastAppliedRevision greatest applied revision
   * @param unlisted ranges with changes that are not among the mutations. Their watchers continue
   *     from disk
   */
  public void applied(
      long lastAppliedRevision,
      List<Mutation> mutations,
      List<KeyRange> unlisted,
      PreviousVersions previous) {
    synchronized (state) {
      state.writes++;
      for (KeyRange range : unlisted) {
        state.watchers.lag(range, cursor -> Math.min(state.lastRevision, state.bound(cursor)));
        state.tail.skip(state.writes);
      }
      state.epochState = store.epochState();
      boolean advances = lastAppliedRevision > state.lastRevision;
      state.lastRevision = lastAppliedRevision;
      if (!state.watchers.isEmpty()) {
        deliver(mutations, previous);
      }
      if (advances) {
        // Only a lock can still commit below this revision, and each watcher stops before its
        // locks.
        state.watchers.resolved(lastAppliedRevision);
      }
      ResolvedRevision resolved = awaitingApply;
      if (resolved != null && resolved.lastRevision() <= state.lastRevision) {
        awaitingApply = null;
        publishResolvedRevision(resolved);
      }
    }
  }

  private void deliver(List<Mutation> mutations, PreviousVersions previous) {
    List<Event> kept = state.tail.isKept() ? new ArrayList<>(mutations.size()) : null;
    for (Mutation mutation : mutations) {
      Event event = null;
      if (kept != null) {
        event = Event.of(mutation, previous);
        kept.add(event);
      }
      matched.clear();
      state.watchers.find(mutation.key(), matched::add);
      for (Cursor cursor : matched) {
        if (cursor.isLive()
            && cursor.last() == null
            && cursor
                .spec()
                .wants(mutation.version().modRevision(), !mutation.version().isLive())) {
          event = event == null ? Event.of(mutation, previous) : event;
          state.offer(cursor, event);
        }
      }
    }
    matched.clear();
    if (kept != null && !kept.isEmpty()) {
      state.tail.add(state.writes, kept);
    }
  }

  /**
   * Called on the apply thread before {@link #applied}. Ends the watches that would miss restored
   * keys.
   */
  public void restored(AppliedRestore restore) {
    catchUp.restored(restore);
    synchronized (state) {
      state.watchers.endAsCompacted(
          cursor -> restore.affects(cursor.spec().range()), restore.revision() + 1);
    }
  }

  /**
   * Called on the apply thread after locks were added or released. Watchers that waited for a lock
   * continue.
   */
  public void unlocked() {
    synchronized (state) {
      state.watchers.unlocked();
    }
  }

  /** Receives a resolved revision of the region. */
  public void resolved(ResolvedRevision resolvedRevision) {
    synchronized (state) {
      if (resolvedRevision.lastRevision() > state.lastRevision) {
        // It depends on a command that is applied but not reported here yet.
        awaitingApply =
            awaitingApply == null ? resolvedRevision : awaitingApply.or(resolvedRevision);
      } else {
        publishResolvedRevision(resolvedRevision);
      }
    }
  }

  private void publishResolvedRevision(ResolvedRevision resolvedRevision) {
    if (resolvedRevision.epochVersion() == state.epochState.descriptor().epoch().version()) {
      state.watchers.resolved(resolvedRevision.revision());
    }
  }

  /**
   * Called on the apply thread after the range has changed. Ends the watches whose range is not
   * completely in the region any more.
   */
  public void reshaped(RegionError where) {
    synchronized (state) {
      state.epochState = store.epochState();
      KeyRange range = state.epochState.descriptor().range();
      state.watchers.end(cursor -> !range.contains(cursor.spec().range()), where);
    }
  }

  /**
   * Ends the watches that need the leader, after the replica has lost leadership.
   *
   * @param all whether to end all watches, because the replica stops
   */
  public void end(RegionError where, boolean all) {
    synchronized (state) {
      state.watchers.end(cursor -> all || !cursor.spec().anyReplica(), where);
    }
  }

  /** Called on the apply thread after a snapshot has replaced the data. */
  public void replaced(RegionError where) {
    synchronized (state) {
      state.epochState = store.epochState();
      state.writes++;
      state.lastRevision = store.lastRevision();
      awaitingApply = null;
      state.watchers.end(cursor -> true, where);
    }
  }
}
