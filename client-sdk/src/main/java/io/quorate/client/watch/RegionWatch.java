package io.quorate.client.watch;

import io.quorate.client.RefusedException;
import io.quorate.client.retry.Attempt;
import io.quorate.client.retry.Decision;
import io.quorate.client.retry.Failure;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable;
import io.quorate.concurrent.Futures;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.WatchErrors;
import io.quorate.model.Wire;
import io.quorate.proto.WatchCreate;
import io.quorate.proto.WatchResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The part of a watch in one region. It finds a replica and receives events. After an error or a
 * timeout it starts again, right after what it has received. Owned by its {@link WatchSession}.
 * Confined to the client's loop.
 */
final class RegionWatch implements WatchStream.ResponseHandler {
  /** State of this region watch. */
  private enum Phase {
    /** Searches for the region, or waits before the next attempt. */
    SEEKING,
    LISTENING,
    /** Closed because the buffers are full. */
    SUSPENDED,
    /** Replaced by others, or the watch has ended. */
    GONE
  }

  /** After this time without errors the failure count is reset. */
  private static final long RESET_FAILURES_NANOS = 1_000_000_000;

  private final WatchSession session;
  private final WatchClient client;
  private final WatchMerge.Part part;
  private Phase phase = Phase.SEEKING;
  private @Nullable WatchStream stream;
  private @Nullable Route route;
  private @Nullable Peer peer;
  private Position start;
  private long id;
  private int failures;
  /** Attempts that found no memory since the last one that succeeded. */
  private int refusals;

  private boolean resolvedRevisionRequested;
  private boolean created;
  /** Set while the store reports one resolved revision for all region watches of the session. */
  private WatchStream.@Nullable Group group;

  private long lastReceivedNanos;
  private long openedNanos;
  /** Incremented when the state changes, so that outdated timers and lookups have no effect. */
  private int generation;

  RegionWatch(WatchSession session, WatchMerge.Part part) {
    this.session = session;
    this.client = session.client();
    this.part = part;
    this.start = part.next();
  }

  WatchMerge.Part part() {
    return part;
  }

  // ------------------------------------------------------------------ Routing

  void route() {
    int ownGeneration = ++generation;
    phase = Phase.SEEKING;
    List<RoutingTable.Piece> pieces = client.directory().table().split(part.range());
    for (RoutingTable.Piece piece : pieces) {
      if (piece.route() == null) {
        Futures.onComplete(
            client.directory().load(piece.range().start()),
            (loaded, problem) -> client.onLoop(() -> {
              if (ownGeneration == generation) {
                if (problem == null && isKnown(piece)) {
                  route();
                } else if (!session.endIfPermanent(problem)) {
                  failed(
                      new Failure.NoRoute("the placement driver returned no region: " + problem));
                }
              }
            }));
        return;
      }
    }
    if (pieces.size() == 1) {
      open(pieces.get(0));
      return;
    }
    phase = Phase.GONE;
    List<RegionWatch> regionWatches =
        session.replace(this, pieces.stream().map(RoutingTable.Piece::range).toList());
    for (int i = 0; i < regionWatches.size(); i++) {
      regionWatches.get(i).open(pieces.get(i));
    }
  }

  private boolean isKnown(RoutingTable.Piece piece) {
    return client.directory().table().find(piece.range().start()) != null;
  }

  private void open(RoutingTable.Piece piece) {
    Route to = piece.route();
    if (to == null) {
      throw new IllegalStateException("a gap in the routes: " + piece.range());
    }
    // After a failure the leader is tried, since a follower may be down or far behind.
    boolean anywhere = session.options().anyReplica() && failures == 0;
    Peer target = anywhere ? to.anyPeer(ThreadLocalRandom.current()) : to.nextPeer(failures);
    route = to;
    peer = target;
    StoreDescriptor store = client.directory().store(target.store());
    if (store == null) {
      failed(new Failure.NoRoute("the address of store " + target.store() + " is unknown"));
      return;
    }
    WatchStream on = client.stream(store);
    stream = on;
    phase = Phase.LISTENING;
    created = false;
    resolvedRevisionRequested = false;
    openedNanos = System.nanoTime();
    lastReceivedNanos = openedNanos;
    start = part.next();
    WatchOptions options = session.options();
    id = on.create(
        WatchCreate.newBuilder()
            .setRegionId(to.region().id().value())
            .setEpoch(to.wireEpoch())
            .setRange(Wire.range(part.range()))
            .setStartRevision(start.revision())
            .setStartSub(start.sub())
            .setNoPut(options.noPut())
            .setNoDelete(options.noDelete())
            .setPrevious(options.previous())
            .setAnyReplica(options.anyReplica())
            .setBelowCompacted(options.belowCompacted())
            .setGroup(session.group())
            .setRank(session.rank())
            .setResumed(start.revision() > session.start()),
        this);
  }

  // ------------------------------------------------------------------ Receiving

  @Override
  public void onResponse(WatchResponse response) {
    if (phase != Phase.LISTENING) {
      return;
    }
    lastReceivedNanos = System.nanoTime();
    if (WatchSession.isFinal(response)) {
      session.refused(response.getRefused());
    } else if (WatchErrors.isNoMemory(response.getMoved())) {
      onNoMemory(Wire.error(response.getMoved()));
    } else if (response.getEndCase() != WatchResponse.EndCase.END_NOT_SET) {
      failed(WatchSession.failure(response));
    } else {
      created |= response.getCreated();
      refusals = 0;
      if (response.getGrouped()) {
        joinGroup();
      }
      if (response.getResolved() != 0) {
        resolvedRevisionRequested = false;
      }
      Route to = route;
      Peer respondingPeer = peer;
      if (response.getCreated()
          && !session.options().anyReplica()
          && to != null
          && respondingPeer != null
          && to.leader() == null) {
        client.directory().leaderIs(to.region(), respondingPeer);
      }
      take(response);
    }
  }

  /**
   * Returns whether an event is one of the first revision that is not needed. A store may send
   * them.
   */
  boolean isBeforeStart(Position position) {
    return position.revision() == start.revision() && position.isBefore(start);
  }

  private void take(WatchResponse response) {
    try {
      session.onResponse(this, response);
    } catch (IllegalArgumentException | IllegalStateException e) {
      // Do not pass inconsistent data to the user. Request it again.
      leaveStream();
      failed(new Failure.Broken(/* sent= */ true, String.valueOf(e.getMessage())));
    }
  }

  @Override
  public void broken(Failure failure) {
    if (phase == Phase.LISTENING) {
      failed(failure);
    }
  }

  @Override
  public void onNoMemory(RegionError error) {
    if (phase != Phase.LISTENING) {
      return;
    }
    if (++refusals < session.refusalsMax()) {
      failed(new Failure.Rejected(error));
    } else {
      seek();
      session.endWithoutMemory(error.message());
    }
  }

  @Override
  public Optional<RegionDescriptor> region() {
    return Optional.ofNullable(route).map(Route::region);
  }

  @Override
  public void onSilent() {
    Peer silent = peer;
    if (phase == Phase.LISTENING
        && silent != null
        && client.directory().isLedElsewhere(part.range().start(), silent.store())) {
      leaveStream();
      failed(new Failure.Broken(/* sent= */ true, "store " + silent.store() + " does not respond"));
    }
  }

  @Override
  public void onRefused(RefusedException refusal) {
    if (phase == Phase.LISTENING) {
      session.end(refusal);
    }
  }

  private void joinGroup() {
    WatchStream.Group joined = stream == null ? null : stream.groupOf(id);
    group = joined;
    if (joined != null) {
      session.merge().join(part, joined.parts());
    }
  }

  @Override
  public void onGroupResolved(WatchStream.Group resolved, long revision) {
    session.merge().resolved(resolved.parts(), revision);
    client.touch(session);
  }

  /** Counts the last response of the group as one to this region watch. */
  private void countGroupResponse() {
    if (group != null && group.respondedNanos() - lastReceivedNanos > 0) {
      lastReceivedNanos = group.respondedNanos();
      resolvedRevisionRequested = false;
    }
  }

  /**
   * Requests the resolved revision that the session waits for, together with its other regions on
   * the store.
   */
  void awaitResolvedRevision(long revision) {
    WatchStream on = stream;
    if (phase != Phase.LISTENING
        || group == null
        || on == null
        || !on.requestGroupProgress(id, revision)) {
      requestResolvedRevision();
    }
  }

  /** Requests the resolved revision, unless a request is pending. */
  private void requestResolvedRevision() {
    countGroupResponse();
    WatchStream on = stream;
    if (phase == Phase.LISTENING && created && !resolvedRevisionRequested && on != null) {
      resolvedRevisionRequested = true;
      lastReceivedNanos = System.nanoTime();
      on.requestResolvedRevision(id);
    }
  }

  void suspend() {
    if (phase == Phase.LISTENING) {
      leaveStream();
      phase = Phase.SUSPENDED;
    }
  }

  void resume() {
    if (phase == Phase.SUSPENDED) {
      route();
    }
  }

  void tick(long nowNanos, long silence) {
    if (phase != Phase.LISTENING) {
      return;
    }
    if (nowNanos - openedNanos > RESET_FAILURES_NANOS && created) {
      failures = 0;
    }
    countGroupResponse();
    if (!created && stream != null && stream.isQueuedAndAdvancing(id, lastReceivedNanos)) {
      lastReceivedNanos = nowNanos;
    }
    if (nowNanos - lastReceivedNanos > silence) {
      if (resolvedRevisionRequested || !created) {
        leaveStream();
        failed(new Failure.TimedOut(
            /* sent= */ true, "the store did not respond to a progress request"));
      } else {
        requestResolvedRevision();
      }
    }
  }

  private void leaveStream() {
    WatchStream on = stream;
    if (on != null) {
      on.cancel(id);
      forgetStream();
    }
  }

  /** Later resolved revisions of the store do not hold for this part. */
  private void forgetStream() {
    stream = null;
    group = null;
    session.merge().leave(part);
  }

  /** Stops this part when the watch ends. */
  void leave() {
    generation++;
    phase = Phase.GONE;
    leaveStream();
  }

  // ------------------------------------------------------------------ Retry

  private void seek() {
    forgetStream();
    phase = Phase.SEEKING;
    generation++;
  }

  private void failed(Failure failure) {
    seek();
    int ownGeneration = generation;
    learn(failure);
    failures++;
    Decision decision = client
        .retry()
        .decide(
            new Attempt(failures, /* repeatable= */ true, /* doubtful= */ false, Long.MAX_VALUE),
            failure,
            ThreadLocalRandom.current().nextDouble());
    if (!(decision instanceof Decision.Retry retry)) {
      session.failPermanently(failure);
      return;
    }
    Route from = route;
    Peer was = peer;
    if (from != null) {
      if (retry.otherPeer() && was != null) {
        client.directory().leaderFailed(from.region(), was);
      }
      if (retry.refresh()) {
        Futures.onComplete(client.directory().refresh(from.region()), (done, problem) -> {
          if (problem != null) {
            client.onLoop(() -> session.endIfPermanent(problem));
          }
        });
      }
    }
    client.later(retry.pauseMillis(), () -> {
      if (ownGeneration == generation && phase == Phase.SEEKING) {
        route();
      }
    });
  }

  private void learn(Failure failure) {
    if (failure instanceof Failure.Rejected regionFailure) {
      client.directory().learn(regionFailure.error(), route, peer);
    }
  }
}
