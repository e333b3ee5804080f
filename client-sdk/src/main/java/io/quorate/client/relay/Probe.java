package io.quorate.client.relay;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds out whether a process responds on a new connection. Stateless. */
public final class Probe {
  private static final Set<Status.Code> NO_RESPONSE =
      EnumSet.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED);

  private Probe() {}

  /** Sends one ping, then shuts the channel down. The future never fails. */
  public static CompletableFuture<Boolean> send(ManagedChannel channel, Duration timeout) {
    CompletableFuture<Boolean> responded = new CompletableFuture<>();
    // The thread may be serving a request, whose end would cancel the probe.
    Context.ROOT.run(() -> {
      ClientCall<byte[], byte[]> call = channel.newCall(
          RelayProtocol.PING,
          CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              channel.shutdownNow();
              responded.complete(!NO_RESPONSE.contains(status.getCode()));
            }
          },
          new Metadata());
      call.halfClose();
    });
    return responded;
  }
}
