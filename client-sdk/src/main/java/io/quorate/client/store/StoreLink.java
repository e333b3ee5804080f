package io.quorate.client.store;

import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.client.relay.Probe;
import io.quorate.client.transport.LoopChannel;
import io.quorate.client.transport.Unary;
import io.quorate.proto.Envelope;
import io.quorate.proto.LeadersRequest;
import io.quorate.proto.LeadersResponse;
import io.quorate.proto.StoreServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A channel to one store, with the envelope that names the store. Thread-safe.
 *
 * @hidden
 */
@Internal
public record StoreLink(LoopChannel channel, Envelope envelope) {
  /** Asks the store for the leaders of regions. The future completes on the channel's loop. */
  public CompletableFuture<LeadersResponse> leaders(Collection<Long> regions, Duration timeout) {
    return Unary.call(
        channel,
        StoreServiceGrpc.getLeadersMethod(),
        LeadersRequest.newBuilder()
            .setEnvelope(envelope)
            .addAllRegionIds(regions)
            .build(),
        timeout.toNanos(),
        /* trace= */ "");
  }

  /** Returns whether this store, and no other one, responds. The future never fails. */
  CompletableFuture<Boolean> responds(Duration timeout) {
    // A store of release 0.8 or earlier responds that it lacks the method.
    return leaders(List.of(), timeout).handle((response, failure) -> {
      Status status = failure == null ? Status.OK : Status.fromThrowable(failure);
      return Probe.isResponse(status) && status.getCode() != Status.Code.FAILED_PRECONDITION;
    });
  }

  /** Drops the connection, which has reached another store or cluster. */
  public void onMisdirected() {
    Probe.onMisdirected(channel.channel(), recognizing(envelope, channel.loop()));
  }

  /** Returns the check that only the store passes which the envelope names. */
  public static Probe.Check recognizing(Envelope envelope, ScheduledExecutorService loop) {
    return (channel, timeout) ->
        new StoreLink(new LoopChannel(channel, loop), envelope).responds(timeout);
  }
}
