package io.quorate.store.serve;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.Principal;
import io.quorate.client.placement.AuthView;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.Spool;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.namespace.Tenants;
import io.quorate.proto.Request;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreLimits;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Passes the requests of a simulated client through a store's real {@link ExchangeStream} and
 * {@link AccessGuard}. Each request has a service of its own, so none waits in the fair queue,
 * which uses the real clock. Not thread-safe.
 */
public final class SimExchange {
  private static final long CLUSTER = 1;
  private static final StoreLimits LIMITS = StoreLimits.defaults();

  private final RequestMemory memory = LIMITS.memory(Spool.temporary());
  private final long clientId;

  public SimExchange(long clientId) {
    this.clientId = clientId;
  }

  /**
   * Serves one request.
   *
   * @param rules the store's copy of the users and roles; empty in a cluster without users
   * @param regions receives the request if it is admitted
   */
  public void serve(
      StoreId store,
      Optional<AuthView> rules,
      Principal caller,
      Request request,
      BiConsumer<Request, Consumer<Response>> regions,
      Consumer<Response> sink) {
    AccessGuard guard =
        new AccessGuard((envelope, admitted, reply) -> regions.accept(admitted, reply), rules);
    StoreService service = new StoreService(
        new EnvelopeCheck(new StoreIdentity(CLUSTER, store, 1)),
        selection -> new StreamGuard(guard, UnaryOperator.identity()),
        LIMITS,
        memory,
        () -> false,
        Tenants.BY_USER_OR_CLIENT,
        region -> Optional.empty());
    Selection.accepted(NamespaceKeys.DEFAULT, caller).context().run(() -> {
      StreamObserver<RequestBatch> stream = service.exchange(new Call(sink));
      stream.onNext(RequestBatch.newBuilder()
          .setEnvelope(Wire.clientEnvelope(CLUSTER, clientId, store))
          .addRequests(request)
          .build());
      stream.onCompleted();
    });
  }

  /** A call whose transport is always ready. */
  private static final class Call extends ServerCallStreamObserver<ResponseBatch> {
    private final Consumer<Response> sink;

    Call(Consumer<Response> sink) {
      this.sink = sink;
    }

    @Override
    public void onNext(ResponseBatch batch) {
      batch.getResponsesList().forEach(sink);
    }

    @Override
    public void onError(Throwable failure) {
      throw new AssertionError("the store ended the stream", failure);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public void onCompleted() {}

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}
  }
}
