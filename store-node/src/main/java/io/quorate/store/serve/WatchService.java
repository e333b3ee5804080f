package io.quorate.store.serve;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.memory.RequestMemory;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Selection;
import io.quorate.proto.WatchRequest;
import io.quorate.proto.WatchResponseBatch;
import io.quorate.proto.WatchServiceGrpc;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Serves the SDK's watches. One stream per client carries all its watches on this store.
 *
 * <p>Owner: {@code StoreNode}. Runs on gRPC's transport threads and never blocks.
 */
public final class WatchService extends WatchServiceGrpc.WatchServiceImplBase {
  /** Maximum number of open streams. Further ones are refused. */
  static final int MAX_STREAMS = 16_384;

  private final EnvelopeCheck check;
  private final Function<Selection, WatchScope> scopes;
  private final RequestMemory memory;
  private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public WatchService(
      EnvelopeCheck check, Function<Selection, WatchScope> scopes, RequestMemory memory) {
    this.memory = memory;
    this.check = check;
    this.scopes = scopes;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponseBatch> responseObserver) {
    var call = (ServerCallStreamObserver<WatchResponseBatch>) responseObserver;
    Selection selection = Selection.current();
    WatchStream stream = new WatchStream(
        call, check, scopes.apply(selection), memory.of(selection.namespace()), streams::remove);
    streams.add(stream);
    if (closed) {
      stream.end(stopping());
    } else if (streams.size() > MAX_STREAMS) {
      stream.end(Status.RESOURCE_EXHAUSTED.withDescription(
          "this store already has " + MAX_STREAMS + " watch streams"));
    } else if (hasOverHalf(stream.namespace())) {
      stream.end(Status.RESOURCE_EXHAUSTED.withDescription(
          "the namespace already has " + MAX_STREAMS / 2 + " watch streams on this store"));
    }
    return stream;
  }

  private boolean hasOverHalf(int namespace) {
    return namespace != NamespaceKeys.DEFAULT
        && streams.size() > MAX_STREAMS / 2
        && streams.stream().filter(open -> open.namespace() == namespace).count() > MAX_STREAMS / 2;
  }

  private Status stopping() {
    return Status.UNAVAILABLE.withDescription(
        "store " + check.identity().store() + " is shutting down");
  }

  public int openStreams() {
    return streams.size();
  }

  /** Ends all streams. Their clients continue at other stores. */
  public void close() {
    closed = true;
    streams.forEach(stream -> stream.end(stopping()));
  }
}
