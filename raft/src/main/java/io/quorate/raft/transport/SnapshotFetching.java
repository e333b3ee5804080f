package io.quorate.raft.transport;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.api.Internal;
import io.quorate.proto.RaftTransportGrpc;
import io.quorate.proto.SnapshotFetch;
import io.quorate.proto.SnapshotPiece;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Downloads one snapshot, on one connection after the other. Blocks the calling thread; any other
 * thread may cancel it for good.
 *
 * @hidden
 */
@Internal
public final class SnapshotFetching {
  private final Context.CancellableContext context = Context.ROOT.withCancellation();

  /**
   * Passes the pieces to the sink in order. Throws {@link BrokenFetchException} if the stream
   * fails.
   */
  void run(
      ManagedChannel channel,
      SnapshotFetch wanted,
      long timeoutMillis,
      Consumer<SnapshotPiece> sink) {
    Context.CancellableContext call = context.withCancellation();
    Context before = call.attach();
    try {
      Iterator<SnapshotPiece> pieces = RaftTransportGrpc.newBlockingStub(channel)
          .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
          .fetchSnapshot(wanted);
      while (pieces.hasNext()) {
        sink.accept(pieces.next());
      }
    } catch (StatusRuntimeException e) {
      throw new BrokenFetchException("the sender reported: " + e.getStatus().getDescription(), e);
    } finally {
      call.detach(before);
      call.cancel(null);
      channel.shutdownNow();
    }
  }

  public void cancel() {
    context.cancel(null);
  }
}
