package io.quorate.store.serve;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.admission.FairShare;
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
    } else if (exceedsShare(stream.namespace())) {
      stream.end(Status.RESOURCE_EXHAUSTED.withDescription(
          "the namespace has used its share of this store's watch streams: close some clients"));
    }
    return stream;
  }

  private boolean exceedsShare(int namespace) {
    int all = streams.size();
    // Counting is not needed while one tenant could hold all streams.
    if (namespace == NamespaceKeys.DEFAULT || FairShare.available(MAX_STREAMS, all, all) >= 0) {
      return false;
    }
    long held = streams.stream().filter(open -> open.namespace() == namespace).count();
    return FairShare.available(MAX_STREAMS, all, held) < 0;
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
