package io.quorate.client.placement;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.client.retry.Backoff;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.StatusRule;
import io.quorate.client.transport.Unary;
import io.quorate.concurrent.Futures;
import io.quorate.model.NotAdmitted;
import io.quorate.proto.PlacementError;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One request to the PD leader, retried until it succeeds or its deadline has passed. All PD
 * requests are safe to retry. Owned by {@link PlacementClient} and confined to its loop.
 */
final class LeaderCall<Q, A> {
  private final LeaderFinder finder;
  private final PlacementClientConfig config;
  private final ScheduledExecutorService loop;
  private final Set<LeaderCall<?, ?>> open;
  private final MethodDescriptor<Q, A> method;
  private final Supplier<Q> request;
  private final Function<A, PlacementError> errorOf;
  /** W3C traceparent of the caller's span; empty if it has none. */
  private final String trace;

  private final long deadlineNanos;
  private final CompletableFuture<A> result = new CompletableFuture<>();
  private int failures;
  private final LeaderWait wait;

  /**
   * Counts the requests and the changes of leader. The responses to earlier requests are ignored.
   */
  private int generation;

  private boolean metOtherCluster;

  /** Whether a leader may have executed an attempt. */
  private boolean outcomeUnknown;

  private String lastFailure = "no attempt was made";

  /** Creates a call that belongs to the span of the calling thread. */
  LeaderCall(
      LeaderFinder finder,
      PlacementClientConfig config,
      ScheduledExecutorService loop,
      Set<LeaderCall<?, ?>> open,
      MethodDescriptor<Q, A> method,
      Supplier<Q> request,
      Function<A, PlacementError> errorOf) {
    this.finder = finder;
    this.config = config;
    this.loop = loop;
    this.open = open;
    this.method = method;
    this.request = request;
    this.errorOf = errorOf;
    this.wait = new LeaderWait(finder, loop, this::followSuccessor);
    this.trace = config.tracer().current();
    this.deadlineNanos = System.nanoTime() + config.requestTimeout().toNanos();
  }

  CompletableFuture<A> result() {
    return result;
  }

  void start() {
    open.add(this);
    guarded(this::attempt);
  }

  /** Fails the call if a step throws. Between its attempts it has no timer that would end it. */
  private void guarded(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      failInClient(e);
    }
  }

  private void failInClient(Throwable thrown) {
    fail(new PlacementException(
        PlacementError.Code.UNAVAILABLE,
        "the request failed in the client: " + thrown,
        outcomeUnknown));
  }

  void fail(PlacementException failure) {
    wait.cancel();
    open.remove(this);
    result.completeExceptionally(failure);
  }

  private void attempt() {
    if (result.isDone()) {
      return;
    }
    Futures.onComplete(
        finder.leader(),
        (leader, failure) -> guarded(() -> {
          if (failure instanceof PlacementException known && !known.isTemporary()) {
            fail(known);
          } else if (failure instanceof Error) {
            failInClient(failure);
          } else if (failure != null) {
            again(String.valueOf(failure.getMessage()));
          } else {
            request(leader);
          }
        }));
  }

  private void followSuccessor() {
    generation++;
    outcomeUnknown = true;
    guarded(this::attempt);
  }

  private void request(Endpoint leader) {
    long remaining = deadlineNanos - System.nanoTime();
    if (remaining <= 0) {
      again(lastFailure);
      return;
    }
    int ownGeneration = ++generation;
    wait.begin(leader);
    long timeout = config.timeoutNanos(failures);
    boolean namesCluster = finder.identity().clusterId() != 0;
    Futures.onComplete(
        Unary.call(
            finder.channel(leader), method, request.get(), Math.min(remaining, timeout), trace),
        (response, failure) -> guarded(() -> {
          if (ownGeneration != generation) {
            return;
          }
          if (failure == null) {
            wait.onResponse();
          } else {
            wait.cancel();
          }
          if (failure != null) {
            Status status = Status.fromThrowable(failure);
            Optional<AuthError> denied = AuthError.of(String.valueOf(status.getDescription()))
                .filter(error -> error != AuthError.INVALID_TOKEN);
            if (denied.isPresent() || !StatusRule.canRetry(status)) {
              fail(new PlacementException(
                  PlacementError.Code.INVALID, String.valueOf(status.getDescription())));
              return;
            }
            outcomeUnknown = true;
            finder.failed(leader);
            // An attempt that was cut short by the deadline says less about the cause than the
            // error before it.
            boolean disconnected = failures > 0
                && remaining < timeout
                && status.getCode() == Status.Code.DEADLINE_EXCEEDED;
            again(disconnected ? lastFailure : leader + ": " + finder.explain(status));
          } else if (!(namesCluster && metOtherCluster)
              && errorOf.apply(response).getCode() == PlacementError.Code.WRONG_CLUSTER) {
            // Another cluster may have taken over just this address, or the leader was found before
            // it had created the cluster. The next search decides.
            metOtherCluster = namesCluster;
            finder.notLeading(leader, /* leaderAddress= */ "");
            again(leader + ": " + errorOf.apply(response).getMessage());
          } else {
            evaluate(leader, response);
          }
        }));
  }

  private void evaluate(Endpoint leader, A response) {
    PlacementError error = errorOf.apply(response);
    // A leader that is deposed or times out may have proposed the change.
    outcomeUnknown |= error.getCode() == PlacementError.Code.NOT_LEADER
        || error.getCode() == PlacementError.Code.UNAVAILABLE;
    switch (error.getCode()) {
      case OK -> {
        open.remove(this);
        result.complete(response);
      }
      case NOT_LEADER -> {
        finder.notLeading(leader, error.getLeaderAddress());
        again(leader + " is not the leader: " + error.getMessage());
      }
      case NOT_BOOTSTRAPPED, BUSY, UNAVAILABLE -> again(leader + ": " + error.getMessage());
      default ->
        fail(NotAdmitted.in(error)
            .map(PlacementException::new)
            .orElseGet(() -> new PlacementException(error.getCode(), error.getMessage())));
    }
  }

  private void again(String reason) {
    lastFailure = reason;
    failures++;
    long pause = new Backoff(config.backoffMin().toMillis(), config.backoffMax().toMillis())
        .delayMillis(failures, ThreadLocalRandom.current().nextDouble());
    long left = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    if (left <= pause) {
      fail(new PlacementException(
          PlacementError.Code.UNAVAILABLE,
          "the placement driver did not respond within "
              + config.requestTimeout().toMillis() + " ms; last: " + lastFailure,
          outcomeUnknown));
    } else if (!result.isDone()) {
      Futures.schedule(loop, () -> guarded(this::attempt), pause, TimeUnit.MILLISECONDS);
    }
  }
}
