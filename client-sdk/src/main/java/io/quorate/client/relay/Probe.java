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

  /** Tests whether the expected process is at the other end of a channel. */
  public interface Check {
    /** The future never fails, and completes within the timeout. */
    CompletableFuture<Boolean> passes(ManagedChannel channel, Duration timeout);
  }

  /** Returns whether a call that has ended with this status has reached a process. */
  public static boolean isResponse(Status status) {
    return !NO_RESPONSE.contains(status.getCode());
  }

  /** Sends one ping, then shuts the channel down. The future never fails. */
  public static CompletableFuture<Boolean> send(ManagedChannel channel, Duration timeout) {
    return send(channel, timeout, Probe::ping);
  }

  static CompletableFuture<Boolean> send(ManagedChannel channel, Duration timeout, Check check) {
    // The thread may be serving a request, whose end would cancel the probe.
    Context previous = Context.ROOT.attach();
    try {
      return check
          .passes(channel, timeout)
          .whenComplete((passed, failure) -> channel.shutdownNow());
    } finally {
      Context.ROOT.detach(previous);
    }
  }

  static CompletableFuture<Boolean> ping(ManagedChannel channel, Duration timeout) {
    CompletableFuture<Boolean> responded = new CompletableFuture<>();
    ClientCall<byte[], byte[]> call = channel.newCall(
        RelayProtocol.PING,
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            responded.complete(isResponse(status));
          }
        },
        new Metadata());
    call.halfClose();
    return responded;
  }

  /**
   * Closes a channel's connection, which has reached another process than the expected one. The
   * next call resolves the name again. If the channel has relays, its calls pass through one for as
   * long as the name leads to the wrong process.
   *
   * @param expected recognizes the right process
   */
  public static void onMisdirected(ManagedChannel channel, Check expected) {
    channel.enterIdle();
    if (channel instanceof SwitchingChannel switching) {
      switching.onMisdirected(expected);
    }
  }
}
