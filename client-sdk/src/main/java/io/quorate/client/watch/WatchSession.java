package io.quorate.client.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.KeyValue;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.retry.Failure;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One watch of a user. It has a region watch per region of its range, merges their events and delivers them. Owned by
 * {@link WatchClient}. Confined to its loop, except for the methods of {@link Watch}.
 */
final class WatchSession implements Watch {
  /** Estimated bytes of an event in addition to its message. */
  private static final int EVENT_OVERHEAD = 200;

  /** Size from which on revisions are divided with {@link WatchOptions#fragments}. */
  private static final long FRAGMENT_BYTES = 1 << 20;

  private final WatchClient client;
  private final KeyRange range;
  private final WatchOptions options;
  private final WatchLimits limits;
  private final UpdateBatcher batcher;
  private final Delivery delivery;
  private final CompletableFuture<Long> started = new CompletableFuture<>();
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  // Confined to the loop.
  private final Map<WatchMerge.Part, RegionWatch> legs = new LinkedHashMap<>();
  private @Nullable WatchMerge merge;
  private long start;
  private boolean ended;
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
        client.callbacks(), listener, demand, () -> client.onLoop(() -> client.touch(this)));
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
    return started.copy();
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
  public CompletableFuture<Void> done() {
    return done.copy();
  }

  @Override
  public void close() {
    delivery.end(null);
    if (!client.onLoop(() -> end(null))) {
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
    WatchMerge made = new WatchMerge(
        range,
        new Position(first, options.startSub()),
        options.immediate(),
        batcher.revisionBytes());
    merge = made;
    client.callbacks().execute(() -> started.complete(first));
    for (WatchMerge.Part part : List.copyOf(made.parts())) {
      add(part).route();
    }
  }

  RegionWatch add(WatchMerge.Part part) {
    RegionWatch leg = new RegionWatch(this, part);
    legs.put(part, leg);
    return leg;
  }

  WatchMerge merge() {
    WatchMerge made = merge;
    if (made == null) {
      throw new IllegalStateException("the watch has not started");
    }
    return made;
  }

  /** Replaces a region watch whose range is now in several regions by one for each region. */
  List<RegionWatch> replace(RegionWatch leg, List<KeyRange> pieces) {
    legs.remove(leg.part());
    List<RegionWatch> fresh = new ArrayList<>(pieces.size());
    for (WatchMerge.Part part : merge().replace(leg.part(), pieces)) {
      fresh.add(add(part));
    }
    return fresh;
  }

  /** Handles a response to a region watch. The session's next step runs after the whole message is processed. */
  void heard(RegionWatch leg, WatchResponse response) {
    for (ByteString event : response.getEventsList()) {
      WatchMerge.Entry entry = entry(event);
      if (!leg.isBeforeStart(entry.position())) {
        merge().event(leg.part(), entry);
      }
    }
    if (response.getResolved() != 0) {
      merge().resolved(leg.part(), response.getResolved());
    }
    client.touch(this);
  }

  private static WatchMerge.Entry entry(ByteString bytes) {
    try {
      io.quorate.proto.WatchEvent message = io.quorate.proto.WatchEvent.parseFrom(bytes);
      WatchEvent event = new WatchEvent(
          message.getDelete() ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT,
          KeyValue.of(message.getKv()),
          message.hasPrevious()
              ? Optional.of(KeyValue.of(message.getPrevious()))
              : Optional.empty());
      return new WatchMerge.Entry(event, message.getSub(), bytes.size() + EVENT_OVERHEAD);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a store sent an event that cannot be decoded", e);
    }
  }

  void refused(Refusal refusal) {
    end(RefusedException.of(refusal));
  }

  /** Delivers released events, requests progress where it is needed, and adjusts the flow control. */
  void step() {
    WatchMerge made = merge;
    if (ended || made == null) {
      return;
    }
    Throwable thrown = delivery.failure();
    if (thrown != null) {
      end(thrown);
      return;
    }
    long frontier = Math.min(made.frontier(), progress.limit());
    deliver(made.release(progress.limit()), frontier);
    reportProgress(frontier);
    long awaited = progress.isPending() ? progress.awaited() : 0;
    for (RegionWatch leg : legs.values()) {
      if (leg.part().frontier() < Math.max(awaited, made.waitsFor(leg.part()))) {
        leg.ask();
      }
    }
    makeRoom(made);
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
      delivery.add(new WatchUpdate(List.of(), revision), EVENT_OVERHEAD);
      lastUpdateNanos = System.nanoTime();
      // Events may have waited for this update.
      client.touch(this);
    });
    if (progressWanted && !awaitsOracle && !progress.isPending()) {
      progressWanted = false;
      awaitsOracle = true;
      client.current(current -> {
        awaitsOracle = false;
        progress.request(current);
        client.touch(this);
      });
    }
  }

  /**
   * Suspends region watches while the buffers are full. The one that is furthest behind continues as long as the
   * listener keeps up, since only its progress releases the buffered events.
   */
  private void makeRoom(WatchMerge made) {
    Position slowest = made.next();
    long waiting = delivery.bytes();
    long buffered = made.bufferedBytes();
    long room = client.room(waiting - counted);
    counted = waiting;
    for (RegionWatch leg : List.copyOf(legs.values())) {
      boolean ahead = slowest.isBefore(leg.part().next());
      if (waiting > room || (buffered > room && ahead)) {
        leg.suspend();
      } else if (waiting <= room / 2 && (buffered <= room / 2 || !ahead)) {
        leg.resume();
      }
    }
  }

  /** Checks timeouts. Called periodically. */
  void tick(long nowNanos) {
    if (ended || merge == null) {
      return;
    }
    for (RegionWatch leg : List.copyOf(legs.values())) {
      leg.tick(nowNanos, limits.silence().toNanos());
    }
    progress.tick();
    long pause = options.progressEvery().toNanos();
    if (pause > 0 && nowNanos - lastUpdateNanos > pause) {
      progressWanted = true;
    }
    step();
  }

  /**
   * Ends the watch.
   *
   * @param why the error; null if the user closed the watch
   */
  void end(@Nullable Throwable why) {
    if (ended) {
      return;
    }
    ended = true;
    legs.values().forEach(RegionWatch::leave);
    legs.clear();
    client.forget(this, counted);
    delivery.end(why);
    client.callbacks().execute(() -> {
      if (why == null) {
        started.completeExceptionally(new ClientClosedException("the watch was closed"));
        done.complete(null);
      } else {
        started.completeExceptionally(why);
        done.completeExceptionally(why);
      }
    });
  }

  /** Ends the watch after an error that the retry policy does not retry. */
  void hopeless(Failure failure) {
    end(
        failure instanceof Failure.Closed
            ? new ClientClosedException(failure.message())
            : new UnavailableException(failure.message()));
  }

  static boolean isFinal(WatchResponse response) {
    return response.getEndCase() == WatchResponse.EndCase.REFUSED
        && response.getRefused().getCode() != RefusalCode.REFUSAL_UNSPECIFIED;
  }

  static Failure failure(WatchResponse response) {
    return new Failure.Answered(Wire.error(response.getMoved()));
  }
}
