package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.client.transport.StatusRule;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.HeldBarrier;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ShowHistoryResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Holds a GC barrier and renews it on a thread of its own, so that history from its revision on
 * remains readable. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class BarrierKeeper implements AutoCloseable {
  private static final long RENEWALS_PER_TTL = 4;
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

  private final RepeatedFailureLog failures = new RepeatedFailureLog(
      "renewal of a GC barrier failed", LoggerFactory.getLogger(BarrierKeeper.class)::warn);

  private final HistoryClient history;
  private final String name;
  private final String owner;
  private final Duration ttl;

  /** Whether an earlier process of the same owner has left a barrier. */
  private boolean resumed;

  private final TaskScheduler thread;
  private volatile long wanted;
  private volatile Held held;
  private volatile @Nullable String lost;

  /**
   * Earlier barriers that are still to be released. Only used by the thread, and before it starts.
   */
  private final ArrayDeque<String> replaced = new ArrayDeque<>();

  /** A borrowed barrier belongs to another name: it is renewed, and never released. */
  private record Held(String name, long revision, boolean borrowed) {}

  private BarrierKeeper(
      HistoryClient history, String name, String owner, long revision, Duration ttl) {
    this.history = history;
    this.name = name;
    this.owner = owner;
    this.ttl = ttl;
    this.held = first(revision);
    this.wanted = held.revision();
    this.thread = new TaskScheduler("gc-barrier");
  }

  /**
   * Holds a barrier, and releases those that an earlier owner with the same name left behind.
   * Blocks on requests to PD.
   *
   * @param name unique among the owners of barriers. A name {@code BASE#ID} whose revision is
   *     compacted continues under a barrier of the same base, which an earlier process may have
   *     held with another id or none
   * @param owner description for operators
   * @param revision 0: the newest
   * @param ttl time after which the barrier expires if this process ends without closing it
   * @throws CompletionException with a {@link PlacementException} of code {@code COMPACTED} if the
   *     revision is no longer readable
   */
  public static BarrierKeeper hold(
      HistoryClient history, String name, String owner, long revision, Duration ttl) {
    BarrierKeeper keeper = new BarrierKeeper(history, name, owner, revision, ttl);
    keeper.requireNoConflict();
    keeper.start();
    return keeper;
  }

  /**
   * Continues with the barrier of an earlier owner if it protects the revision, and otherwise
   * creates one.
   */
  private Held first(long revision) {
    ShowHistoryResponse shown = history.show().join();
    List<HeldBarrier> earlier = shown.getBarriersList().stream()
        .filter(barrier -> barrier.getName().startsWith(name + "@"))
        .toList();
    resumed = !earlier.isEmpty();
    Optional<HeldBarrier> protecting = protecting(earlier.stream(), revision);
    earlier.stream()
        .map(HeldBarrier::getName)
        .filter(each -> protecting.isEmpty() || !each.equals(protecting.get().getName()))
        .forEach(replaced::add);
    if (protecting.isPresent()) {
      return hold(protecting.get().getName(), protecting.get().getRevision());
    }
    return protecting(shown.getBarriersList().stream().filter(this::hasSameBase), revision)
        .filter(barrier -> revision < shown.getCompacted())
        .map(barrier ->
            new Held(barrier.getName(), history.renew(barrier.getName()).join(), true))
        .orElseGet(() -> hold(revision));
  }

  private static Optional<HeldBarrier> protecting(Stream<HeldBarrier> barriers, long revision) {
    return barriers
        .filter(barrier -> barrier.getRevision() <= revision)
        .max(Comparator.comparingLong(HeldBarrier::getRevision));
  }

  private boolean hasSameBase(HeldBarrier barrier) {
    int id = name.lastIndexOf('#');
    return id > 0
        && Stream.of("@", "#", "/")
            .anyMatch(end -> barrier.getName().startsWith(name.substring(0, id) + end));
  }

  private Held hold(long revision) {
    // A name that exists returns its barrier: the newest revision needs a new name each time.
    String each = name + "@"
        + (revision > 0
            ? Long.toString(revision)
            : "new-" + Long.toHexString(ThreadLocalRandom.current().nextLong()));
    return hold(each, revision);
  }

  private Held hold(String each, long revision) {
    return new Held(each, history.hold(each, owner, revision, ttl).join(), false);
  }

  /**
   * Runs after the barrier was created, so that of two conflicting owners at least one sees the
   * other.
   */
  private void requireNoConflict() {
    List<HeldBarrier> all = history.show().join().getBarriersList();
    Optional<String> conflict = BarrierConflicts.of(name, all);
    if (conflict.isPresent()) {
      if (resumed) {
        leave();
      } else {
        close();
      }
      throw new CompletionException(
          new PlacementException(PlacementError.Code.INVALID, conflict.get()));
    }
  }

  private void start() {
    long pause = Math.min(LONGEST_PAUSE.toMillis(), ttl.toMillis() / RENEWALS_PER_TTL);
    thread
        .task("renewal of a GC barrier", this::renew)
        .every(Duration.ofMillis(pause))
        .wake();
  }

  /** Returns the revision from which on history remains readable. */
  public long revision() {
    return held.revision();
  }

  /** Moves the barrier to a later revision with the next renewal. An earlier one has no effect. */
  public void advance(long revision) {
    wanted = Math.max(wanted, revision);
  }

  private void renew() {
    try {
      renewOrReplace();
      while (!replaced.isEmpty()) {
        // The barrier may have moved to a revision that an earlier process was holding.
        if (!replaced.element().equals(held.name())) {
          history.release(replaced.element()).join();
        }
        replaced.remove();
      }
    } catch (CompletionException e) {
      // Other failures are temporary. The next renewal repeats the requests.
      if (e.getCause() instanceof PlacementException refused
          && (refused.code() == PlacementError.Code.STALE
              || refused.code() == PlacementError.Code.WRONG_CLUSTER
              || StatusRule.refusesIdentity(refused.getMessage()))) {
        lost = refused.getMessage();
      }
      if (!Thread.currentThread().isInterrupted()) {
        failures.failed("barrier=" + held.name() + " cause=" + e.getCause());
      }
    }
  }

  private void renewOrReplace() {
    Held before = held;
    try {
      history.renew(before.name()).join();
      move();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof PlacementException refused
          && refused.code() == PlacementError.Code.STALE)) {
        throw e;
      }
      // A process that this one has succeeded may have moved the barrier that both were holding.
      move();
      if (held.equals(before)) {
        throw e;
      }
      lost = null;
      history.show().join().getBarriersList().stream()
          .filter(other -> other.getName().startsWith(name + "@"))
          .filter(other -> other.getRevision() < held.revision())
          .forEach(other -> replaced.add(other.getName()));
    }
  }

  /**
   * Replaces the barrier by a later one. PD creates none below the compacted revision: then the
   * earlier one remains.
   */
  private void move() {
    Held before = held;
    if (wanted > before.revision()) {
      try {
        held = hold(wanted);
        if (!before.borrowed()) {
          replaced.add(before.name());
        }
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof PlacementException refused
            && refused.code() == PlacementError.Code.COMPACTED)) {
          throw e;
        }
      }
    }
  }

  /**
   * Renews the barrier now. Blocks.
   *
   * @throws CompletionException with a {@link PlacementException} of code {@code STALE} if the
   *     barrier no longer exists
   */
  public void confirm() {
    history.renew(held.name()).join();
  }

  /** Returns why the barrier was lost; empty as long as it is held. */
  public Optional<String> lost() {
    return Optional.ofNullable(lost);
  }

  /** Stops the renewals. The barrier expires after its time to live. */
  public void leave() {
    thread.interrupt(Duration.ZERO);
  }

  /** Releases the barrier. */
  @Override
  public void close() {
    leave();
    try {
      if (!held.borrowed()) {
        history.release(held.name()).join();
      }
    } catch (CompletionException e) {
      // The barrier expires after its time to live.
      lost = String.valueOf(e.getMessage());
    }
  }
}
