package io.quorate.client.placement;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.quorate.api.Api;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeepAlive;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.RequestLimits;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.AllocateIdsResponse;
import io.quorate.proto.AskSplitRequest;
import io.quorate.proto.AskSplitResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.LocatedRegion;
import io.quorate.proto.LookupRegionsRequest;
import io.quorate.proto.LookupRegionsResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.NewRegionIds;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.ShowLoadRequest;
import io.quorate.proto.ShowLoadResponse;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Client of the placement driver. It follows the leader of the PD group and retries until the
 * request timeout. Owned by a client or a store. Thread-safe. Futures and listeners run on one I/O
 * loop, which must never be blocked. Futures fail with {@link PlacementException}.
 */
@Api
public final class PlacementClient implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementClient.class);
  private static final long CLOSE_SECONDS_MAX = 5;

  private final PlacementClientConfig config;
  private final ScheduledExecutorService loop;
  private final LeaderFinder finder;
  private final OracleClient oracle;
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile RequestLimits knownLimits = RequestLimits.DEFAULT;

  // Confined to the loop.
  private final Set<LeaderCall<?, ?>> open = new HashSet<>();
  private final List<HeartbeatStream> streams = new ArrayList<>();

  private PlacementClient(PlacementClientConfig config, ChannelFactory channels) {
    this.config = config;
    this.loop = channels.loop();
    this.finder = new LeaderFinder(config, channels, loop);
    this.oracle = new OracleClient(finder, config, loop);
    oracle.witnessWith(channels.localReplicas()::ofPlacement);
  }

  /**
   * Creates a client. The first request opens a connection. The caller stays the owner of the
   * factory.
   */
  public static PlacementClient connect(PlacementClientConfig config, ChannelFactory channels) {
    return new PlacementClient(config, channels);
  }

  /** Returns the client of the revision oracle. Its stream opens with the first request. */
  public OracleClient oracle() {
    return oracle;
  }

  /** Returns the client for administrative requests: placement changes, drains, explanations. */
  public AdminClient admin() {
    return new AdminClient(this::request);
  }

  /** Returns the client for recovery after a loss that the cluster cannot repair itself. */
  public RecoveryClient recovery() {
    return new RecoveryClient(this::request);
  }

  /** Returns the client that adds and removes placement drivers. */
  public MembersClient group() {
    return new MembersClient(this::request);
  }

  /** Returns the client for compaction and GC barriers. */
  public HistoryClient history() {
    return new HistoryClient(this::request);
  }

  /**
   * Returns the load over time, as the leader of the placement drivers has recorded it since it
   * started to lead.
   *
   * @param request without its envelope
   */
  public CompletableFuture<ShowLoadResponse> showLoad(ShowLoadRequest request) {
    return request(
        LoadHistoryGrpc.getShowLoadMethod(),
        envelope -> request.toBuilder().setEnvelope(envelope).build(),
        ShowLoadResponse::getError);
  }

  /** Returns the client for users and roles. */
  public AuthClient auth() {
    return new AuthClient(this::request);
  }

  /**
   * Returns the client for namespaces.
   *
   * @hidden
   */
  public NamespaceClient namespaces() {
    return new NamespaceClient(this::request);
  }

  /**
   * Returns the id of the cluster, from the configuration or the first response; 0 while unknown.
   */
  public long clusterId() {
    return finder.identity().clusterId();
  }

  /**
   * Returns what identifies the history of the client's namespace among those of all clusters. It
   * changes with each recovery that loses data. Until then it is the cluster id for
   * {@code default}.
   *
   * @hidden
   */
  public CompletableFuture<Long> keyspaceId() {
    return stores()
        .thenApply(own ->
            clusterId() + own.getEpoch().getId() + own.getNamespace().getInfo().getId());
  }

  /** Sets the store identity that is sent with every later message. */
  public void identify(long clusterId, long storeId, long incarnation) {
    finder.identify(clusterId, storeId, incarnation);
  }

  /**
   * Returns the members and the leader as known by the member with the highest term. Does not
   * retry: fails after the attempt timeout if no member responds.
   */
  public CompletableFuture<MembersResponse> members() {
    return ofFinder(LeaderFinder::members);
  }

  /**
   * Like {@link #members}, but waits for silent members until the request timeout. The first
   * attempt of a new process can take longer than the attempt timeout.
   *
   * @hidden
   */
  public CompletableFuture<MembersResponse> awaitMembers() {
    long deadline = System.nanoTime() + config.requestTimeout().toNanos();
    return ofFinder(known -> known.members(deadline));
  }

  /**
   * Returns the members in the last response of any of them. Sends no request.
   *
   * @hidden
   */
  public List<PlacementMember> knownMembers() {
    return finder.knownMembers();
  }

  /**
   * Asks each placement driver itself. While one is unavailable, no other one may be stopped: the
   * group could lose its majority.
   *
   * @return ids of the placement drivers that do not respond or do not follow the leader
   */
  public CompletableFuture<List<Long>> unavailableMembers() {
    return ofFinder(LeaderFinder::unavailable);
  }

  private <T> CompletableFuture<T> ofFinder(Function<LeaderFinder, CompletableFuture<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    onLoop(
        () -> {
          Futures.onComplete(request.apply(finder), (response, failure) -> {
            if (failure == null) {
              result.complete(response);
            } else {
              Throwable cause = failure.getCause();
              result.completeExceptionally(cause == null ? failure : cause);
            }
          });
        },
        result);
    return result;
  }

  /** Registers a store. Without an id it receives one; with an id its addresses are updated. */
  public CompletableFuture<JoinStoreResponse> joinStore(StoreDescriptor store) {
    return joinStore(store, Duration.ZERO);
  }

  /**
   * Same as {@link #joinStore(StoreDescriptor)}.
   *
   * @param waited time since the first request of this process to join; PD uses it to find out
   *     whether another store with the same address is live
   */
  public CompletableFuture<JoinStoreResponse> joinStore(StoreDescriptor store, Duration waited) {
    return joinStore(JoinStoreRequest.newBuilder()
        .setStore(Wire.store(store))
        .setWaitedMs(waited.toMillis())
        .build());
  }

  /**
   * Same, with a request that lacks only its envelope.
   *
   * @hidden
   */
  public CompletableFuture<JoinStoreResponse> joinStore(JoinStoreRequest join) {
    return request(
        PlacementServiceGrpc.getJoinStoreMethod(),
        envelope -> join.toBuilder().setEnvelope(envelope).build(),
        JoinStoreResponse::getError);
  }

  /**
   * Returns the regions that overlap the range, in key order.
   *
   * @param limit maximum number of regions; 0: as many as PD returns in one response
   */
  public CompletableFuture<RegionListing> lookup(KeyRange range, int limit) {
    return lookup(LookupRegionsRequest.newBuilder().setRange(Wire.range(range)).setLimit(limit));
  }

  /** Returns the region that contains the key. */
  public CompletableFuture<RegionListing> lookup(Bytes key) {
    return lookup(LookupRegionsRequest.newBuilder().setKey(key.toByteString()).setLimit(1));
  }

  /** Returns the region with the id; the listing is empty if it does not exist. */
  public CompletableFuture<RegionListing> lookup(RegionId region) {
    return lookupMessage(region).thenApply(RegionListing::of);
  }

  /**
   * Same as {@link #lookup(RegionId)}, with the fields that {@link Located} lacks.
   *
   * @hidden
   */
  public CompletableFuture<LookupRegionsResponse> lookupMessage(RegionId region) {
    return send(LookupRegionsRequest.newBuilder()
        .setRegionId(region.value())
        .setAllNamespaces(true)
        .setLimit(1));
  }

  /** Returns all regions in key order, read page by page. */
  public CompletableFuture<List<Located>> listRegions() {
    return listRegions(false, Bytes.EMPTY, Located::of, new ArrayList<>());
  }

  /**
   * Same as {@link #listRegions}, but an operator in {@code default} also receives those of the
   * other namespaces.
   */
  public CompletableFuture<List<Located>> listAllRegions() {
    return listRegions(true, Bytes.EMPTY, Located::of, new ArrayList<>());
  }

  /**
   * Same as {@link #listAllRegions}, with the fields that {@link Located} lacks.
   *
   * @hidden
   */
  public CompletableFuture<List<LocatedRegion>> listAllRegionMessages() {
    return listRegions(true, Bytes.EMPTY, Function.identity(), new ArrayList<>());
  }

  private <T> CompletableFuture<List<T>> listRegions(
      boolean all, Bytes from, Function<LocatedRegion, T> convert, List<T> before) {
    LookupRegionsRequest.Builder rest =
        LookupRegionsRequest.newBuilder().setRange(Wire.range(KeyRange.of(from, Bytes.EMPTY)));
    return send(rest.setAllNamespaces(all)).thenCompose(page -> {
      List<LocatedRegion> regions = page.getRegionsList();
      regions.forEach(region -> before.add(convert.apply(region)));
      if (!page.getMore() || regions.isEmpty()) {
        return CompletableFuture.completedFuture(before);
      }
      Bytes end =
          Wire.region(regions.get(regions.size() - 1).getRegion()).range().end();
      return listRegions(all, end, convert, before);
    });
  }

  /** Returns all stores that ever joined, with their last reported state. */
  public CompletableFuture<List<StoreStatus>> listStores() {
    return stores().thenApply(ListStoresResponse::getStoresList);
  }

  /**
   * The disks of the placement drivers that reported lately; none from a placement driver of an
   * earlier version.
   */
  public CompletableFuture<List<MemberDisk>> listMemberDisks() {
    return stores().thenApply(ListStoresResponse::getMemberDisksList);
  }

  /**
   * Returns the stores with the size and the alarm of the client's namespace.
   *
   * @hidden
   */
  public CompletableFuture<ListStoresResponse> stores() {
    return request(
        PlacementServiceGrpc.getListStoresMethod(),
        envelope -> ListStoresRequest.newBuilder().setEnvelope(envelope).build(),
        ListStoresResponse::getError);
  }

  /**
   * Allocates unique ids.
   *
   * @return the last of them: the ids are {@code (last - count, last]}
   */
  public CompletableFuture<Long> allocateIds(int count) {
    return request(
            PlacementServiceGrpc.getAllocateIdsMethod(),
            envelope -> AllocateIdsRequest.newBuilder()
                .setEnvelope(envelope)
                .setCount(count)
                .build(),
            AllocateIdsResponse::getError)
        .thenApply(AllocateIdsResponse::getLast);
  }

  /**
   * Allocates the ids for a split: one for each new region, and one for each of its replicas.
   *
   * @param region region as its leader knows it
   * @param count number of new regions
   */
  public CompletableFuture<List<NewRegionIds>> requestSplit(RegionDescriptor region, int count) {
    return request(
            PlacementServiceGrpc.getAskSplitMethod(),
            envelope -> AskSplitRequest.newBuilder()
                .setEnvelope(envelope)
                .setRegion(Wire.region(region))
                .setCount(count)
                .build(),
            AskSplitResponse::getError)
        .thenApply(AskSplitResponse::getChildrenList);
  }

  /**
   * Same as {@link #heartbeatStream(Duration, HeartbeatListener)}, with the default timeout of
   * connections.
   */
  public HeartbeatStream heartbeatStream(HeartbeatListener listener) {
    return heartbeatStream(KeepAlive.defaults().timeout(), listener);
  }

  /**
   * Opens a store's heartbeat stream. It follows the PD leader until the stream or this client is
   * closed.
   *
   * @param responseTimeout time without a response to a heartbeat after which the stream searches
   *     for the leader again
   */
  public HeartbeatStream heartbeatStream(Duration responseTimeout, HeartbeatListener listener) {
    HeartbeatStream stream = new HeartbeatStream(finder, config, loop, responseTimeout, listener);
    loop.execute(() -> streams.add(stream));
    stream.start();
    return stream;
  }

  /** Fails all pending requests and closes all streams and channels. */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    loop.execute(() -> {
      try {
        closeOnLoop();
      } finally {
        done.complete(null);
      }
    });
    try {
      done.get(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException stuckLoop) {
      LOG.warn("PD client is still closing: elapsed_s={}", CLOSE_SECONDS_MAX);
    }
  }

  private void closeOnLoop() {
    List.copyOf(open).forEach(call -> call.fail(LeaderFinder.closedNow()));
    oracle.close();
    streams.forEach(HeartbeatStream::close);
    finder.close();
  }

  /**
   * Returns the cluster's limits as of the last lookup.
   *
   * @hidden
   */
  public RequestLimits knownLimits() {
    return knownLimits;
  }

  /**
   * Requests the cluster's limits; empty if no store has reported to PD's leader yet.
   *
   * @hidden
   */
  public CompletableFuture<Optional<RequestLimits>> currentLimits() {
    return send(LookupRegionsRequest.newBuilder().setKey(ByteString.EMPTY).setLimit(1))
        .thenApply(PlacementClient::limits);
  }

  private static Optional<RequestLimits> limits(LookupRegionsResponse response) {
    return response.getLimitsUnknown()
        ? Optional.empty()
        : Optional.of(RequestLimits.of(response.getLimits()));
  }

  private CompletableFuture<LookupRegionsResponse> send(LookupRegionsRequest.Builder request) {
    return request(
            PlacementServiceGrpc.getLookupRegionsMethod(),
            envelope -> request.setEnvelope(envelope).build(),
            LookupRegionsResponse::getError)
        .thenApply(response -> {
          limits(response).ifPresent(reported -> knownLimits = reported);
          finder.onStores(response.getStoresList());
          return response;
        });
  }

  private CompletableFuture<RegionListing> lookup(LookupRegionsRequest.Builder request) {
    return send(request).thenApply(RegionListing::of);
  }

  /** Sends a request. Each attempt has the current envelope. */
  private <Q, A> CompletableFuture<A> request(
      MethodDescriptor<Q, A> method,
      Function<Envelope, Q> request,
      Function<A, PlacementError> errorOf) {
    LeaderCall<Q, A> call = new LeaderCall<>(
        finder,
        config,
        loop,
        open,
        method,
        () -> request.apply(finder.identity().envelope()),
        errorOf);
    onLoop(call::start, call.result());
    return call.result();
  }

  private void onLoop(Runnable work, CompletableFuture<?> result) {
    if (closed.get()) {
      result.completeExceptionally(LeaderFinder.closedNow());
    } else {
      loop.execute(work);
    }
  }
}
