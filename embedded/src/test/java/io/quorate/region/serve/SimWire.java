package io.quorate.region.serve;

import io.quorate.auth.Principal;
import io.quorate.client.RefusedException;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.LockConflicts;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.call.SimRegionClient;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.RequestKind;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.store.serve.SimExchange;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulated network between a client and the regions. The SDK's retries run at one end, and the
 * store's stream and permission check at the other. Requests and responses are delayed, lost,
 * duplicated and reordered, and some requests go to replicas that are not the leader. Owned by one
 * client of a simulation.
 */
final class SimWire {
  private static final long MILLISECOND = 1_000_000;
  private static final long TIMEOUT_NANOS = 15_000 * MILLISECOND;

  /** Maximum delay of a late message. */
  static final long LATE_NANOS = 4_000 * MILLISECOND;

  /**
   * Quality of the network.
   *
   * @param lost fraction of messages that are lost
   * @param doubled fraction of idempotent requests that are delivered twice
   * @param late fraction of messages that are delayed by seconds
   * @param astray fraction of requests that go to a random replica
   * @param slowest maximum delay of all other messages, in nanoseconds
   * @param timeout minimum response timeout, in milliseconds
   * @param held fraction of messages that a {@link SimLink} holds back
   */
  record Weather(
      double lost,
      double doubled,
      double late,
      double astray,
      long slowest,
      int timeout,
      double held) {
    static final Weather CALM = new Weather(0, 0, 0, 0.05, 3 * MILLISECOND, 30, 0);

    /** Stores and clients are close together and have no other load. */
    static final Weather FINE = new Weather(0, 0, 0, 0, MILLISECOND / 5, 1500, 0);
  }

  /** Thrown if the keys of a request are in several regions. */
  static final class Spanning extends RuntimeException {
    Spanning() {
      super("the keys lie in several regions");
    }
  }

  private final SimRegions cluster;
  private final SimScheduler scheduler;
  private final long clientId;
  private final SimProcess process;
  private final SimRegionClient client;
  private final SimExchange exchange;
  private Connection connection;
  private BiConsumer<Request, Response> observer = (request, response) -> {};

  Weather weather;

  /** Needed only by operations that wait for locks. */
  @Nullable
  LockConflicts lockConflicts;

  /** The client's user, in a cluster that has users. */
  Optional<SimUser> user = Optional.empty();

  /** Fraction of the requests that a store refuses for lack of space, outside of any log. */
  double noSpace;

  SimWire(SimRegions cluster, Weather weather, long clientId, SimProcess process) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler;
    this.weather = weather;
    this.clientId = clientId;
    this.process = process;
    this.client = new SimRegionClient(() -> Objects.requireNonNull(lockConflicts));
    this.exchange = new SimExchange(clientId);
    this.connection = new Connection();
  }

  /** Reports each response when its region sends it, also one that the client never receives. */
  void observe(BiConsumer<Request, Response> next) {
    observer = next;
  }

  /** Gives later calls a connection that the stalls of earlier ones do not hold up. */
  void reconnect() {
    connection = new Connection();
  }

  SimProcess process() {
    return process;
  }

  /** Returns the region that contains the key now. */
  RegionDescriptor owner(Bytes key) {
    return cluster.freshest(key);
  }

  /** Runs an operation of the SDK. */
  <T> CompletableFuture<T> execute(RegionOperation<T> operation) {
    return execute(operation, TIMEOUT_NANOS);
  }

  <T> CompletableFuture<T> execute(RegionOperation<T> operation, long timeoutNanos) {
    return client.execute(operation, timeoutNanos, connection);
  }

  /**
   * Sends a request like a step of a transaction, which does not wait for locks. A refusal is
   * returned as a response.
   *
   * @param idempotent whether the request has no further effect if it is executed again
   */
  CompletableFuture<Response> request(
      Bytes key, KeyRange span, boolean idempotent, Request.Builder body) {
    Request request = body.build();
    return execute(new ComposedOperation<>(
            RequestKind.RESOLVE_LOCKS,
            key,
            span,
            /* writes= */ !idempotent,
            /* respectsLocks= */ false,
            request.getSerializedSize(),
            message -> message.mergeFrom(request),
            request.hasCheckTxn() || request.hasTxnHeartbeat()
                ? Response.BodyCase.TXN_STATE
                : Response.BodyCase.valueOf(request.getBodyCase().name()),
            response -> response))
        .exceptionallyCompose(SimWire::refusal);
  }

  private static CompletableFuture<Response> refusal(Throwable failure) {
    if (!(Futures.cause(failure) instanceof RefusedException refused)) {
      return CompletableFuture.failedFuture(failure);
    }
    return refused.code() == RefusalCode.SPANS_REGIONS
        ? CompletableFuture.failedFuture(new Spanning())
        : CompletableFuture.completedFuture(
            Response.newBuilder().setRefusal(refused.refusal()).build());
  }

  private void serve(StoreId store, Request request, Consumer<Response> sink) {
    exchange.serve(
        store,
        user.map(known -> known.viewOf((int) store.value())),
        user.isPresent() ? SimUser.PRINCIPAL : Principal.ANONYMOUS,
        request,
        // In tasks of their own: inside a batch, the real clock would decide what runs first.
        (admitted, reply) -> scheduler.execute(() ->
            dispatch(store, admitted, response -> scheduler.execute(() -> reply.accept(response)))),
        sink);
  }

  private void dispatch(StoreId store, Request request, Consumer<Response> sink) {
    if (scheduler.chance(noSpace)) {
      sink.accept(Response.newBuilder()
          .setRefusal(Refusal.newBuilder().setCode(RefusalCode.NO_SPACE))
          .build());
      return;
    }
    RegionId region = new RegionId(request.getRegionId());
    Optional<RegionHost> host = cluster.host((int) store.value(), region);
    if (host.isPresent()) {
      host.get().handle(new RegionRequest(request, "", 0, clientId), response -> {
        observer.accept(request, response);
        sink.accept(response);
      });
    } else if (cluster.isUp((int) store.value())) {
      // For example, the store has not applied the split that creates the region yet.
      sink.accept(Response.newBuilder()
          .setRequestId(request.getRequestId())
          .setRegionError(Wire.error(new RegionError.RegionNotFound(region, "not on this store")))
          .build());
    }
  }

  /** The two directions of a connection to all stores. */
  private final class Connection implements SimRegionClient.Network {
    private final SimLink toStores = new SimLink(scheduler, weather.held());
    private final SimLink fromStores = new SimLink(scheduler, weather.held());

    @Override
    public long nanos() {
      return scheduler.nanos();
    }

    @Override
    public double jitter() {
      return scheduler.random().nextDouble();
    }

    @Override
    public void after(long nanos, Runnable task) {
      process.after(nanos, task);
    }

    @Override
    public RegionDescriptor owner(Bytes key) {
      return cluster.freshest(key);
    }

    @Override
    public Peer selectPeer(RegionDescriptor region) {
      int leader = cluster.leaderStore(region.id());
      long store = leader == 0 || scheduler.chance(weather.astray())
          ? scheduler.pick(1, cluster.stores())
          : leader;
      return region.peerOn(new StoreId(store)).orElseThrow();
    }

    @Override
    public long attemptNanos() {
      return scheduler.pick(weather.timeout(), 20L * weather.timeout()) * MILLISECOND;
    }

    @Override
    public void send(Peer to, Request request, Consumer<Response> sink) {
      boolean idempotent = request.getSequence() == 0;
      int copies = idempotent && scheduler.chance(weather.doubled()) ? 2 : 1;
      for (int copy = 0; copy < copies; copy++) {
        deliver(
            toStores,
            () -> serve(
                to.store(),
                request,
                response -> deliver(fromStores, () -> process.run(() -> sink.accept(response)))));
      }
    }

    private void deliver(SimLink link, Runnable message) {
      if (!scheduler.chance(weather.lost())) {
        long delay = scheduler.chance(weather.late())
            ? scheduler.pick(0, LATE_NANOS)
            : scheduler.pick(10_000, weather.slowest());
        scheduler.after(delay + link.nextDelay(), message);
      }
    }
  }
}
