package io.quorate.client.call;

import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.UnavailableException;
import io.quorate.client.retry.Decision;
import io.quorate.client.retry.Failure;
import io.quorate.client.retry.RetryPolicy;
import io.quorate.client.route.Route;
import io.quorate.client.store.Deliveries;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RequestKind;
import io.quorate.model.StoreId;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the SDK's {@link RegionCall} and {@link RetryPolicy} on simulated time. These decide what an
 * attempt contains, whether another one follows, and what the caller learns. Like
 * {@link RegionClient}, this class only adds routes and timers. Not thread-safe.
 */
public final class SimRegionClient {
  /** The clock, the routes and the connection of a call. */
  public interface Network {
    long nanos();

    /** Returns a random number in [0, 1). */
    double jitter();

    /** Runs a task in the client's process. */
    void after(long nanos, Runnable task);

    RegionDescriptor owner(Bytes key);

    Peer selectPeer(RegionDescriptor region);

    /** Returns the time that a region has for the next attempt. */
    long attemptNanos();

    /** Sends a request. The sink may receive any number of responses. */
    void send(Peer to, Request request, Consumer<Response> sink);
  }

  private final Deliveries deliveries = new Deliveries(Runnable::run);
  private final Supplier<LockConflicts> lockConflicts;
  private long sequence;
  private long requests;
  private long newestRevision;

  public SimRegionClient(Supplier<LockConflicts> lockConflicts) {
    this.lockConflicts = lockConflicts;
  }

  /** Starts an operation. */
  public <T> CompletableFuture<T> execute(
      RegionOperation<T> operation, long timeoutNanos, Network network) {
    Owner owner = new Owner(network);
    RegionCall<T> call = new RegionCall<>(
        owner,
        operation,
        network.nanos(),
        network.nanos() + timeoutNanos,
        operation.writes() ? ++sequence : 0,
        operation.hasIdempotencyKey(),
        RequestContext.INLINE);
    network.after(0, () -> owner.start(call));
    return call.future();
  }

  /** Lets only the first of several events continue a call. */
  private static final class First {
    private boolean taken;

    void run(Runnable next) {
      if (!taken) {
        taken = true;
        next.run();
      }
    }
  }

  private final class Owner implements CallOwner {
    private final Network network;

    Owner(Network network) {
      this.network = network;
    }

    private long remainingNanos(RegionCall<?> call) {
      return call.deadlineNanos() - network.nanos();
    }

    @Override
    public void start(RegionCall<?> call) {
      RegionDescriptor region = network.owner(call.operation().key());
      KeyRange span = call.operation().span();
      if (span != null && !region.range().contains(span)) {
        call.reject(new RefusedException(RefusalCode.SPANS_REGIONS, "several regions"), deliveries);
        return;
      }
      long timeout = Math.min(network.attemptNanos(), remainingNanos(call));
      if (timeout <= 0) {
        call.failed(new Failure.TimedOut(/* sent= */ false, "the process was paused"), deliveries);
        return;
      }
      Peer peer = network.selectPeer(region);
      call.setTarget(Route.of(region, null, 0), peer, network.nanos() + timeout);
      First end = new First();
      network.send(
          peer,
          call.request(network.nanos()).setRequestId(++requests).build(),
          response -> end.run(() -> call.onResponse(response, deliveries)));
      // Later than the region's timeout, so that its response to that also occurs.
      Failure silence = new Failure.TimedOut(/* sent= */ true, "no response");
      network.after(2 * timeout, () -> end.run(() -> call.failed(silence, deliveries)));
    }

    @Override
    public void failed(RegionCall<?> call, Failure failure, Deliveries to) {
      call.recordOutcome(failure);
      long remaining = TimeUnit.NANOSECONDS.toMillis(remainingNanos(call));
      Decision decision = RetryPolicy.defaults()
          .decide(call.countFailure(failure, remaining), failure, network.jitter());
      if (decision instanceof Decision.GiveUp giveUp) {
        call.fail(CallFailures.exception(giveUp), to);
      } else if (decision instanceof Decision.Retry retry) {
        network.after(TimeUnit.MILLISECONDS.toNanos(retry.pauseMillis()), () -> start(call));
      }
    }

    @Override
    public void locked(RegionCall<?> call, Response response) {
      First end = new First();
      network.after(
          remainingNanos(call),
          () -> end.run(() -> call.reject(new UnavailableException("locked"), deliveries)));
      Futures.onComplete(
          call.onLockConflict(response.getRevision())
              .unblock(
                  lockConflicts.get(),
                  response.getRefusal(),
                  response.getRevision(),
                  call.deadlineNanos()),
          (done, failure) -> end.run(() -> start(call)));
    }

    @Override
    public void reauthorize(RegionCall<?> call, CompletableFuture<Void> permitted) {
      throw new UnsupportedOperationException("a simulated client is no gateway");
    }

    @Override
    public long newestRevision() {
      return newestRevision;
    }

    @Override
    public void observeRevision(long revision) {
      newestRevision = Math.max(newestRevision, revision);
    }

    @Override
    public boolean isLedElsewhere(Bytes key, StoreId store) {
      return false;
    }

    @Override
    public void succeeded(RegionCall<?> call) {}

    @Override
    public void finished(RequestKind kind, long startNanos, @Nullable QuorateException error) {}

    @Override
    public void addWitness(Request.Builder request) {}
  }
}
