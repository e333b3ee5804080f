package io.quorate.region.serve.watch;

import io.quorate.model.RegionError;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.write.InFlightWrites;
import io.quorate.region.watch.WatchHub;
import io.quorate.region.watch.WatchRegistration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Admits new watches to one region, or rejects them with a hint where to continue. Runs on the
 * region's mailbox, except for methods marked as thread-safe.
 */
public final class WatchAdmission {
  /** A write that is stuck delays the response to a watcher for at most this many ticks. */
  private static final int MAX_WAIT_TICKS = 5;

  private final AtomicLong ticks = new AtomicLong();
  private final RegionContext context;
  private final WatchHub hub;
  private final Resolver resolver;
  private final ReplicatedLog<EntryResult> raft;
  private final IdleDetector idle;
  private final Runnable wantResolved;
  private final Predicate<Runnable> mailbox;
  private final InFlightWrites inFlight;

  /**
   * Whether a write is in flight. It would hold a resolved revision back, and its entry brings one
   * at no cost.
   */
  private volatile boolean writing;

  /**
   * @param region this replica, as other regions and stores see it
   * @param mailbox runs a task on the region's mailbox; returns false if it is full or closed
   */
  public WatchAdmission(
      RegionContext context,
      WatchedRegion region,
      WatchHub hub,
      InFlightWrites inFlight,
      ReplicatedLog<EntryResult> raft,
      ResolvedRevisionLoop resolved,
      Predicate<Runnable> mailbox) {
    this.context = context;
    this.mailbox = mailbox;
    this.hub = hub;
    this.inFlight = inFlight;
    this.resolver = new Resolver(
        context,
        inFlight,
        raft,
        revision -> {
          hub.resolved(revision);
          resolved.onResolved(region, revision);
        },
        () -> resolved.applied(region));
    this.wantResolved = () -> resolved.want(region);
    this.raft = raft;
    this.idle = new IdleDetector(context, inFlight, raft, hub, resolved.idle());
    inFlight.beforeEachBatch(idle::end);
    raft.setListener(idle);
  }

  /**
   * Returns whether this replica has not voted after the term. A later vote is reported to
   * {@link IdleRegions}. Thread-safe.
   */
  boolean confirms(long term) {
    return raft.confirms(term);
  }

  /** Thread-safe. */
  boolean serves(int namespace) {
    return NamespaceKeys.serves(context.descriptor().range(), namespace);
  }

  /** Thread-safe. */
  public boolean isWatched() {
    return hub.isWatched();
  }

  public Resolver resolver() {
    return resolver;
  }

  /** Returns whether {@link #tick} may have work. Thread-safe. */
  public boolean needsTicks() {
    return resolver.isWaiting() || isUsed() || idle.hasPeriod();
  }

  /** Returns whether this replica has watchers. Thread-safe. */
  boolean isUsed() {
    return hub.isWatched();
  }

  /**
   * Admits a watcher if this replica is the leader or the watcher accepts any replica. Rejects it
   * otherwise. Thread-safe.
   */
  public void submit(WatchRegistration ticket) {
    if (!mailbox.test(() -> admit(ticket))) {
      ticket.reject(context.errors().busy("the region's request queue is full or closed"));
    }
  }

  /*
   * The leadership is not confirmed. Everything that a deposed leader applies is committed nevertheless, and it
   * determines resolved revisions only after a confirmation. A watcher that accepts any replica receives the same
   * events a little later, and the leader's resolved revisions when this replica has applied as much.
   */
  private void admit(WatchRegistration ticket) {
    Optional<String> failure = context.failure();
    if (failure.isPresent()) {
      ticket.reject(new RegionError.Unavailable("the replica stopped: " + failure.get()));
    } else if (ticket.epochVersion() != context.descriptor().epoch().version()) {
      ticket.reject(context.errors().epochMismatch());
    } else if (context.term() == 0 && !ticket.spec().anyReplica()) {
      ticket.reject(context.errors().notLeader());
    } else if (!context.descriptor().range().contains(ticket.spec().range())) {
      ticket.reject(context.errors().outOfRange());
    } else if (!ticket.admit(hub, this::resolveUnlessWriting)) {
      ticket.reject(context.errors().epochMismatch());
    }
  }

  /**
   * Thread-safe. The hub records the watcher first, so either this method or {@link #pump} serves
   * it.
   */
  private void resolveUnlessWriting() {
    if (!writing) {
      wantResolved.run();
    }
  }

  /**
   * Requests a resolved revision for watchers that the last write has left waiting. Called after a
   * batch of tasks.
   */
  public void pump() {
    boolean now = inFlight.lowestRevision() != Long.MAX_VALUE;
    if (now != writing) {
      writing = now;
      if (hub.needsResolvedRevision()) {
        resolveUnlessWriting();
      }
    }
  }

  /**
   * Requests resolved revisions again for watchers that still wait, and checks those received from
   * the leader. Called every tick. Thread-safe.
   */
  public void tick() {
    resolver.tick();
    idle.tick();
    boolean overdue = ticks.incrementAndGet() % MAX_WAIT_TICKS == 0;
    if (hub.needsResolvedRevision() && (overdue || !writing)) {
      wantResolved.run();
    }
  }

  /**
   * Ends the watches that need the leader.
   *
   * @param stopped whether to end the watches that accept any replica, too
   */
  public void onLeadershipLost(boolean stopped) {
    idle.end();
    hub.end(context.errors().notLeader(), stopped);
  }
}
