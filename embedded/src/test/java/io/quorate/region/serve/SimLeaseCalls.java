package io.quorate.region.serve;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.lease.LeaseCalls;
import io.quorate.client.route.RoutingTable;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;

/** Sends the requests of a lease client over a {@link SimWire}. */
final class SimLeaseCalls implements LeaseCalls {
  /** The SDK measures its timeouts on the real clock. None of them must end in a simulation. */
  static final Duration NEVER = Duration.ofHours(1);

  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final SimWire wire;
  private final SimTxnCalls txns;
  private final LongSupplier lateness;

  /** @param lateness returns how long a request, or the thread after a response, is held back */
  SimLeaseCalls(SimWire wire, SimTxnCalls txns, LongSupplier lateness) {
    this.wire = wire;
    this.txns = txns;
    this.lateness = lateness;
  }

  @Override
  public <T> CompletableFuture<T> call(LeaseCall<T> call, Duration timeout) {
    return execute(new ComposedOperation<>(
        call.kind(),
        call.key(),
        call.span(),
        call.writes(),
        /* respectsLocks= */ true,
        call.sizeBytes(),
        call.fill(),
        call.expectedBody(),
        call.result()));
  }

  /** An operation that is held back is still sent after its caller has given up. */
  <T> CompletableFuture<T> execute(RegionOperation<T> operation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable send =
        () -> Futures.onComplete(wire.execute(operation, TIMEOUT_NANOS), (value, failure) -> {
          if (failure == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(failure);
          }
        });
    wire.process().after(TIMEOUT_NANOS, () -> result.completeExceptionally(silence(operation)));
    wire.process().after(lateness.getAsLong(), send);
    return result.thenCompose(value -> {
      CompletableFuture<T> resumed = new CompletableFuture<>();
      wire.process().after(lateness.getAsLong(), () -> resumed.complete(value));
      return resumed;
    });
  }

  private static RuntimeException silence(RegionOperation<?> operation) {
    return operation.writes()
        ? new OutcomeUnknownException("no response")
        : new UnavailableException("no response");
  }

  @Override
  public CompletableFuture<List<KeyRange>> parts(KeyRange range, Duration timeout) {
    return txns.pieces(range, SimTxnCalls.never())
        .thenApply(pieces -> pieces.stream().map(RoutingTable.Piece::range).toList());
  }

  @Override
  public Object regionOf(Bytes key) {
    return wire.owner(key).id();
  }

  @Override
  public Duration timeout() {
    return NEVER;
  }

  @Override
  public CompletableFuture<Void> pause(Duration time) {
    return txns.pause(time.toNanos());
  }

  @Override
  public ScheduledExecutorService timers() {
    throw new UnsupportedOperationException("a simulation sends its own keep-alives");
  }

  @Override
  public Executor callbacks() {
    return Runnable::run;
  }
}
