package io.quorate.store.serve;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.admission.FairGate;
import io.quorate.auth.Principal;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.Spool;
import io.quorate.model.Protocol;
import io.quorate.model.RegionId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.namespace.Tenants;
import io.quorate.proto.LeadersRequest;
import io.quorate.proto.LeadersResponse;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.raft.Leadership;
import io.quorate.store.StoreLimits;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Serves the SDK's requests. One stream per client carries the requests to all regions.
 *
 * <p>Owner: {@code StoreNode}. Runs on gRPC's transport threads and never blocks.
 */
public final class StoreService extends StoreServiceGrpc.StoreServiceImplBase {
  private final EnvelopeCheck check;
  private final Function<Selection, StreamGuard> guards;
  private final StoreLimits limits;
  private final RequestMemory memory;
  private final BooleanSupplier busy;
  private final FairGate gate = new FairGate();
  private final Tenants tenants;
  private final Function<RegionId, Optional<Leadership>> leadership;
  private final ExchangeCounters counters = new ExchangeCounters();
  private final Set<ExchangeStream> streams = ConcurrentHashMap.newKeySet();

  StoreService(EnvelopeCheck check, AccessGuard guard, StoreLimits limits) {
    this(
        check,
        selection -> new StreamGuard(guard, UnaryOperator.identity()),
        limits,
        limits.memory(Spool.temporary()),
        () -> false,
        Tenants.BY_USER_OR_CLIENT,
        region -> Optional.empty());
  }

  /**
   * @param busy returns whether the store is short of processor time
   * @param leadership returns what the replica of a region knows; empty without a replica
   */
  public StoreService(
      EnvelopeCheck check,
      Function<Selection, StreamGuard> guards,
      StoreLimits limits,
      RequestMemory memory,
      BooleanSupplier busy,
      Tenants tenants,
      Function<RegionId, Optional<Leadership>> leadership) {
    this.leadership = leadership;
    this.tenants = tenants;
    this.busy = busy;
    this.check = check;
    this.guards = guards;
    this.limits =
        limits.withRequestBytes(Math.min(limits.requestBytes(), memory.maxRequestBytes()));
    this.memory = memory;
  }

  @Override
  public StreamObserver<RequestBatch> exchange(StreamObserver<ResponseBatch> responseObserver) {
    var call = (ServerCallStreamObserver<ResponseBatch>) responseObserver;
    ExchangeStream[] created = new ExchangeStream[1];
    Selection selection = Selection.current();
    Principal caller = selection.caller();
    StreamGuard guard = guards.apply(selection);
    RegionDispatch regions =
        guard.gate().apply(guard.access().of(caller, why -> created[0].endWhenIdle(why.status())));
    created[0] = new ExchangeStream(
        call,
        check,
        regions,
        limits,
        memory.of(selection.namespace()),
        counters,
        busy,
        gate,
        client -> tenants.in(selection.namespace()).of(caller, Long.toHexString(client)),
        selection.namespace() == NamespaceKeys.DEFAULT && guard.access().mayBeGateway(caller),
        streams::remove);
    streams.add(created[0]);
    return created[0];
  }

  @Override
  public void leaders(LeadersRequest request, StreamObserver<LeadersResponse> out) {
    Optional<Status> refusal = check
        .refuse(request.getEnvelope())
        .map(wrong -> Status.FAILED_PRECONDITION.withDescription(wrong.message()));
    if (request.getRegionIdsCount() > Protocol.MAX_REGIONS_PER_LEADERS_REQUEST) {
      refusal = Optional.of(Status.INVALID_ARGUMENT.withDescription(
          "a request may name at most " + Protocol.MAX_REGIONS_PER_LEADERS_REQUEST + " regions"));
    }
    if (refusal.isPresent()) {
      out.onError(refusal.get().asRuntimeException());
      return;
    }
    Consumer<Status> respond = access -> {
      if (access.isOk()) {
        out.onNext(leadersOf(request.getRegionIdsList()));
        out.onCompleted();
      } else {
        out.onError(access.asRuntimeException());
      }
    };
    if (request.getRegionIdsCount() == 0) {
      // A ping reveals nothing, and must not wait for the users and roles from PD.
      respond.accept(Status.OK);
    } else {
      Selection selection = Selection.current();
      guards.apply(selection).access().authenticate(selection.caller(), respond);
    }
  }

  private LeadersResponse leadersOf(List<Long> regions) {
    LeadersResponse.Builder response = LeadersResponse.newBuilder();
    for (long region : regions) {
      leadership
          .apply(new RegionId(region))
          .ifPresent(known -> known
              .leader()
              .ifPresent(leader -> response
                  .addLeadersBuilder()
                  .setRegionId(region)
                  .setReplicaId(leader.replica())
                  .setTerm(known.term())));
    }
    return response.build();
  }

  /** Refuses new requests. Each stream ends when its pending requests have a response. */
  public void closeWhenIdle() {
    streams.forEach(ExchangeStream::closeWhenIdle);
  }

  public ExchangeCounters counters() {
    return counters;
  }

  public FairGate gate() {
    return gate;
  }

  public int openStreams() {
    return streams.size();
  }

  public long queuedRequestBytes() {
    return memory.pool(Part.REGION_REQUESTS).used();
  }
}
