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
 * Downloads one snapshot on its own connection. Blocks the calling thread; any other thread may
 * cancel it. For a single use.
 *
 * @hidden
 */
@Internal
public final class SnapshotFetching {
  private final Context.CancellableContext context = Context.ROOT.withCancellation();

  /**
   * Passes the pieces to the sink in order. Throws IllegalStateException if the transfer fails or
   * the sink throws.
   */
  void run(
      ManagedChannel channel,
      SnapshotFetch wanted,
      long timeoutMillis,
      Consumer<SnapshotPiece> sink) {
    Context before = context.attach();
    try {
      Iterator<SnapshotPiece> pieces = RaftTransportGrpc.newBlockingStub(channel)
          .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS)
          .fetchSnapshot(wanted);
      while (pieces.hasNext()) {
        sink.accept(pieces.next());
      }
    } catch (StatusRuntimeException e) {
      throw new IllegalStateException("the sender reported: " + e.getStatus().getDescription(), e);
    } finally {
      context.detach(before);
      context.cancel(null);
      channel.shutdownNow();
    }
  }

  public void cancel() {
    context.cancel(null);
  }
}
