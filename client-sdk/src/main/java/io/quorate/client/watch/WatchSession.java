package io.quorate.client.watch;

import com.google.protobuf.ByteString;
import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.Timeouts;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.CallResults;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.Failure;
import io.quorate.concurrent.Futures;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.model.KeyRange;
import io.quorate.model.WatchErrors;
import io.quorate.model.Wire;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a user. It has a region watch per region of its range, merges their events and
 * delivers them. Owned by {@link WatchClient}. Confined to its loop, except for the methods of
 * {@link Watch}.
 */
final class WatchSession extends PreemptiveAccount.Holder implements Watch {
  /** Size from which on revisions are divided with {@link WatchOptions#fragments}. */
  private static final long FRAGMENT_BYTES = 1 << 20;

  /** Estimated heap of a region watch. Its keys belong to the routing table. */
  private static final int ROUTE_BYTES = 512;

  private static final AtomicLong LAST_RANK = new AtomicLong();

  private static final AtomicLong NUMBERS = new AtomicLong();

  private final long number = NUMBERS.incrementAndGet();
  private final Optional<PreemptiveAccount> routeMemory;
  private final WatchClient client;
  private final KeyRange range;
  private final WatchOptions options;
  private final WatchLimits limits;
  private final UpdateBatcher batcher;
  private final Delivery delivery;
  private final CompletableFuture<Long> started = new CompletableFuture<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  // Confined to the loop.
  private final Map<WatchMerge.Part, RegionWatch> regionWatches = new LinkedHashMap<>(2);
  private @Nullable WatchMerge merge;
  private long start;
  private boolean ended;
  private boolean responded;
  /** Whether a region watch may be suspended. */
  private boolean limited;
  /** Undelivered bytes that were last reported to the client. */
  private long counted;

  private final ProgressRequest progress = new ProgressRequest();
  private boolean progressWanted;
  private boolean awaitsOracle;
  private long lastUpdateNanos = System.nanoTime();

  WatchSession(
      WatchClient client,
      KeyRange range,
      WatchOptions options,
      WatchListener listener,
      long demand) {
    super(rankFor(listener));
    this.routeMemory = listener instanceof NonBlockingListener ofGateway
        ? ofGateway.routeMemory()
        : Optional.empty();
    this.client = client;
    this.range = range;
    this.options = options;
    this.limits = client.limits();
    this.batcher = new UpdateBatcher(
        limits.updateEvents(),
        options.fragments()
            ? Math.min(FRAGMENT_BYTES, limits.revisionBytes())
            : limits.revisionBytes(),
        !options.immediate());
    this.delivery = new Delivery(
        listener instanceof NonBlockingListener ? client::onLoop : client.callbacks(),
        listener,
        demand,
        () -> client.onLoop(() -> client.touch(this)));
  }

  /**
   * Returns the rank of a new watch. All stores must order the watches of all clients alike, so it
   * follows the wall clock. A wrong clock changes only which watch ends first.
   */
  private static long rankFor(WatchListener listener) {
    if (listener instanceof NonBlockingListener ofGateway
        && ofGateway.predecessor().orElse(null) instanceof WatchSession predecessor) {
      return predecessor.rank();
    }
    return LAST_RANK.accumulateAndGet(
        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
        (last, now) -> Math.max(last + 1, now));
  }

  WatchOptions options() {
    return options;
  }

  /** Returns the first watched revision. */
  long start() {
    return start;
  }

  WatchClient client() {
    return client;
  }

  boolean ended() {
    return ended;
  }

  // ------------------------------------------------------------------ Thread-safe methods

  @Override
  public CompletableFuture<Long> started() {
    return CallResults.isolated(started, client.callbacks());
  }

  @Override
  public long revision() {
    return delivery.delivered();
  }

  @Override
  public void requestProgress() {
    client.onLoop(() -> {
      progressWanted = true;
      client.touch(this);
    });
  }

  @Override
  public void requestProgress(long revision) {
    client.onLoop(() -> {
      if (revision > 0 && client.isAssigned(revision) && !awaitsOracle && !progress.isPending()) {
        progress.request(revision);
      } else {
        progressWanted = true;
      }
      client.touch(this);
    });
  }

  @Override
  public CompletableFuture<Void> done() {
    return CallResults.isolated(done, client.callbacks());
  }

  @Override
  public void close() {
    delivery.end(null);
    if (client.withdraw(this)) {
      reportEnd(null);
    } else if (!client.onLoop(() -> end(null))) {
      end(null);
    }
  }

  void request(long updates) {
    delivery.request(updates);
  }

  // ------------------------------------------------------------------ Methods on the loop

  /** Starts the watch at the given revision. */
  void begin(long first) {
    if (ended) {
      return;
    }
    start = first;
    delivery.begin(first - 1);
    WatchMerge created = new WatchMerge(
        range,
        new Position(first, options.startSub()),
        options.immediate(),
        batcher.revisionBytes());
    merge = created;
    started.complete(first);
    for (WatchMerge.Part part : List.copyOf(created.parts())) {
      add(part).route();
    }
  }

  RegionWatch add(WatchMerge.Part part) {
    RegionWatch regionWatch = new RegionWatch(this, part);
    regionWatches.put(part, regionWatch);
    return regionWatch;
  }

  WatchMerge merge() {
    WatchMerge created = merge;
    if (created == null) {
      throw new IllegalStateException("the watch has not started");
    }
    return created;
  }

  /**
   * Replaces a region watch whose range is now in several regions by one for each region. Returns
   * none, and ends the watch, if there is no memory for them.
   */
  List<RegionWatch> replace(RegionWatch regionWatch, List<KeyRange> pieces) {
    if (routeMemory.isPresent()
        && !routeMemory.get().tryReserve(this, ROUTE_BYTES * (pieces.size() - 1L))) {
      endWithoutMemory(WatchErrors.NO_MEMORY);
      return List.of();
    }
    regionWatches.remove(regionWatch.part());
    List<RegionWatch> fresh = new ArrayList<>(pieces.size());
    for (WatchMerge.Part part : merge().replace(regionWatch.part(), pieces)) {
      fresh.add(add(part));
    }
    return List.copyOf(fresh);
  }

  /**
   * Handles a response to a region watch. The session's next step runs after the whole message is
   * processed.
   */
  void onResponse(RegionWatch regionWatch, WatchResponse response) {
    if (!responded) {
      responded = true;
      client.onStarted(this);
    }
    for (ByteString event : response.getEventsList()) {
      WatchMerge.Entry entry = client.decoder().decode(event);
      if (!regionWatch.isBeforeStart(entry.position())) {
        merge().event(regionWatch.part(), entry);
      }
    }
    merge().resolved(regionWatch.part(), response.getResolved());
    client.touch(this);
  }

  /**
   * Returns the group of the region watches on each store; 0 if they need none because they do not
   * wait for each other.
   */
  long group() {
    // A group of one would only take memory. The only part is never joined by another, but
    // replaced.
    return options.immediate() || regionWatches.size() <= 1 ? 0 : number;
  }

  /**
   * Returns how often in a row a region may find no memory; the attempts are a second apart. A
   * watch that holds other regions meanwhile ends sooner, so that those that it has preempted
   * continue.
   */
  int refusalsMax() {
    return regionWatches.size() > 1 ? 3 : 5;
  }

  @Override
  protected void onPreempted() {
    client.onLoop(() -> endWithoutMemory(WatchErrors.NO_MEMORY));
  }

  /** Delivers what is complete, and ends the watch with the revision at which it can resume. */
  void endWithoutMemory(String reason) {
    long frontier = merge().frontier();
    deliver(merge().release(Long.MAX_VALUE), frontier);
    if (!options.immediate() && frontier > delivery.added()) {
      // The last event of an idle watch may be compacted.
      delivery.add(new WatchUpdate(List.of(), frontier), EventDecoder.EVENT_OVERHEAD);
    }
    end(new UnavailableException(
        reason + "; watch again from revision " + (delivery.added() + 1), /* busy= */ true));
  }

  void refused(Refusal refusal) {
    end(RefusedException.of(refusal));
  }

  /**
   * Delivers released events, requests progress where it is needed, and adjusts the flow control.
   */
  void step() {
    WatchMerge created = merge;
    if (ended || created == null) {
      return;
    }
    Throwable thrown = delivery.failure();
    if (thrown != null) {
      end(thrown);
      return;
    }
    long frontier = Math.min(created.frontier(), progress.limit());
    deliver(created.release(progress.limit()), frontier);
    reportProgress(frontier);
    long awaited = progress.isPending() ? progress.awaited() : 0;
    created.forEachAwaited(
        awaited,
        (part, revision) ->
            Objects.requireNonNull(regionWatches.get(part)).awaitResolvedRevision(revision));
    applyBackpressure(created);
  }

  private void deliver(List<WatchMerge.Entry> released, long frontier) {
    released.forEach(entry -> progress.delivered(entry.revision()));
    for (UpdateBatcher.Sized sized : batcher.divide(released, frontier)) {
      delivery.add(sized.update(), sized.bytes());
      lastUpdateNanos = System.nanoTime();
    }
  }

  private void reportProgress(long frontier) {
    progress.poll(frontier).ifPresent(revision -> {
      delivery.add(new WatchUpdate(List.of(), revision), EventDecoder.EVENT_OVERHEAD);
      lastUpdateNanos = System.nanoTime();
      // Events may have waited for this update.
      client.touch(this);
    });
    if (progressWanted && !awaitsOracle && !progress.isPending()) {
      progressWanted = false;
      awaitsOracle = true;
      Futures.onComplete(client.current(), (current, failure) -> {
        if (!endIfPermanent(failure)) {
          awaitsOracle = false;
          progress.request(current);
          client.touch(this);
        }
      });
    }
  }

  /**
   * Suspends region watches while the buffers are full. The one that is furthest behind continues
   * as long as the listener keeps up, since only its progress releases the buffered events.
   */
  private void applyBackpressure(WatchMerge created) {
    long waiting = delivery.bytes();
    long buffered = created.bufferedBytes();
    long capacity = client.bufferLimit(waiting - counted);
    counted = waiting;
    if (!limited && waiting <= capacity && buffered <= capacity) {
      return;
    }
    limited = waiting > capacity / 2 || buffered > capacity / 2;
    Position slowest = created.next();
    for (RegionWatch regionWatch : List.copyOf(regionWatches.values())) {
      boolean ahead = slowest.isBefore(regionWatch.part().next());
      if (waiting > capacity || (buffered > capacity && ahead)) {
        regionWatch.suspend();
      } else if (waiting <= capacity / 2 && (buffered <= capacity / 2 || !ahead)) {
        regionWatch.resume();
      }
    }
  }

  /** Checks timeouts. Called periodically. */
  void tick(long nowNanos) {
    if (ended || merge == null) {
      return;
    }
    for (RegionWatch regionWatch : List.copyOf(regionWatches.values())) {
      regionWatch.tick(nowNanos, limits.silence().toNanos());
    }
    progress.tick();
    long pause = Timeouts.limited(options.progressEvery()).toNanos();
    if (pause > 0 && nowNanos - lastUpdateNanos > pause) {
      progressWanted = true;
    }
    step();
  }

  /**
   * Ends the watch.
   *
   * @param cause the error; null if the user closed the watch
   */
  void end(@Nullable Throwable cause) {
    if (ended) {
      return;
    }
    ended = true;
    regionWatches.values().forEach(RegionWatch::leave);
    regionWatches.clear();
    routeMemory.ifPresent(account -> account.release(this));
    client.forget(this, counted);
    reportEnd(cause);
  }

  /**
   * Reports the end to the user. This is all that a watch needs which has never had its turn.
   * Thread-safe.
   */
  void reportEnd(@Nullable Throwable cause) {
    delivery.end(cause);
    if (cause == null) {
      started.completeExceptionally(
          Futures.wrapped(new ClientClosedException("the watch was closed")));
      done.complete(null);
    } else {
      started.completeExceptionally(cause);
      done.completeExceptionally(cause);
    }
  }

  /** Ends the watch after an error that the retry policy does not retry. */
  void failPermanently(Failure failure) {
    end(
        failure instanceof Failure.Closed
            ? new ClientClosedException(failure.message())
            : new UnavailableException(failure.message()));
  }

  /** Ends the watch if PD has failed in a way that no retry changes. Returns whether it has. */
  boolean endIfPermanent(@Nullable Throwable failure) {
    if (failure != null
        && Futures.cause(failure) instanceof PlacementException refusal
        && !refusal.isTemporary()) {
      end(QuorateException.of(refusal));
      return true;
    }
    return false;
  }

  static boolean isFinal(WatchResponse response) {
    return response.getEndCase() == WatchResponse.EndCase.REFUSED
        && response.getRefused().getCode() != RefusalCode.REFUSAL_UNSPECIFIED;
  }

  static Failure failure(WatchResponse response) {
    return new Failure.Rejected(Wire.error(response.getMoved()));
  }
}
