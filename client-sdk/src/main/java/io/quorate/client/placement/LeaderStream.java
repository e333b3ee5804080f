package io.quorate.client.placement;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.client.retry.Backoff;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.StatusRule;
import io.quorate.concurrent.Futures;
import io.quorate.proto.PlacementError;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A stream to the PD leader, which is reopened until it is closed. Owned by its user. Confined to
 * the placement client's loop.
 */
final class LeaderStream<Q, A> {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderStream.class);
  private static final int MESSAGES_REQUESTED = 256;

  /** Receives the events of a stream on the loop. */
  interface Handler<A> {
    /** A stream to the leader is open and accepts messages. */
    void opened();

    /** Handles a message. Its error, if any, does not concern leadership. */
    void received(A message);

    /** The stream can accept more messages. */
    void ready();

    /** The stream was closed, and its pending messages are lost. A new one is being opened. */
    void broken(String reason);

    /** PD did not accept the authentication of this process. The stream is opened again anyway. */
    default void onUnauthenticated(String reason) {}

    /**
     * The client's credentials are refused, or its cluster was replaced. Called after
     * {@link #broken}. Unless the handler closes the stream, it is opened again.
     */
    default void onRefused(PlacementException refusal) {}
  }

  private final LeaderFinder finder;
  private final PlacementClientConfig config;
  private final ScheduledExecutorService loop;
  private final MethodDescriptor<Q, A> method;
  private final Function<A, PlacementError> errorOf;
  private final Handler<A> handler;
  private final LeaderWait wait;

  private @Nullable ClientCall<Q, A> call;
  private @Nullable Endpoint endpoint;
  private @Nullable String loggedCause;
  private boolean opened;
  private int generation;
  private int failures;
  private boolean wanted;

  LeaderStream(
      LeaderFinder finder,
      PlacementClientConfig config,
      ScheduledExecutorService loop,
      MethodDescriptor<Q, A> method,
      Function<A, PlacementError> errorOf,
      Handler<A> handler) {
    this.finder = finder;
    this.config = config;
    this.loop = loop;
    this.method = method;
    this.errorOf = errorOf;
    this.handler = handler;
    this.wait = new LeaderWait(finder, loop, this::followSuccessor);
  }

  void start() {
    if (!wanted) {
      wanted = true;
      connect();
    }
  }

  boolean isOpen() {
    return opened;
  }

  boolean isReady() {
    ClientCall<Q, A> current = call;
    return opened && current != null && current.isReady();
  }

  void send(Q message) {
    ClientCall<Q, A> current = call;
    if (current == null || !opened) {
      throw new IllegalStateException("the stream is not open");
    }
    current.sendMessage(message);
  }

  /**
   * Declares that a response is due. If none comes, the stream moves to a new leader as soon as
   * there is one.
   */
  void awaitResponse() {
    Endpoint to = endpoint;
    if (to != null && call != null) {
      wait.begin(to);
    }
  }

  private void followSuccessor() {
    failures = 0;
    drop("another member leads", /* pause= */ false);
  }

  /** Ends the sending side. Responses still arrive. */
  void halfClose() {
    ClientCall<Q, A> current = call;
    if (current != null) {
      current.halfClose();
    }
  }

  /**
   * Closes this stream and opens a new one, because the leader does not respond or sends invalid
   * responses.
   */
  void restart(String reason) {
    Endpoint to = endpoint;
    if (to != null) {
      finder.failed(to);
    }
    drop(reason, /* pause= */ true);
  }

  void close() {
    wanted = false;
    wait.cancel();
    generation++;
    cancel("closed");
  }

  private void connect() {
    int ownGeneration = ++generation;
    Futures.onComplete(finder.leader(), (leader, failure) -> {
      if (ownGeneration != generation || !wanted) {
        return;
      }
      if (failure != null) {
        drop(String.valueOf(failure.getMessage()), /* pause= */ true);
        if (failure instanceof PlacementException known && !known.isTemporary()) {
          handler.onRefused(known);
        }
      } else {
        open(leader, ownGeneration);
      }
    });
  }

  private void open(Endpoint leader, int ownGeneration) {
    endpoint = leader;
    wait.begin(leader);
    ClientCall<Q, A> opening =
        finder.channel(leader).channel().newCall(method, CallOptions.DEFAULT);
    call = opening;
    opening.start(new Listener(ownGeneration), new Metadata());
    opening.request(MESSAGES_REQUESTED);
    Futures.schedule(
        loop,
        () -> {
          if (ownGeneration == generation && !opened) {
            restart("no connection to " + leader + " within "
                + config.attemptTimeout().toMillis() + " ms");
          }
        },
        config.attemptTimeout().toMillis(),
        TimeUnit.MILLISECONDS);
    // gRPC never calls onReady for a call with a single request.
    if (opening.isReady() || method.getType().clientSendsOneMessage()) {
      becomeReady();
    }
  }

  private void becomeReady() {
    if (!opened) {
      opened = true;
      wait.cancel();
      handler.opened();
    }
    handler.ready();
  }

  private void drop(String reason, boolean pause) {
    boolean wasOpen = opened;
    cancel(reason);
    generation++;
    if (wasOpen) {
      if (!reason.equals(loggedCause)) {
        loggedCause = reason;
        LOG.info(
            "PD stream closed: pd={} stream={} cause={}",
            endpoint,
            method.getBareMethodName(),
            reason);
      }
      handler.broken(reason);
    }
    if (!wanted) {
      return;
    }
    failures++;
    int ownGeneration = generation;
    long millis = pause || failures > 2
        ? new Backoff(config.backoffMin().toMillis(), config.backoffMax().toMillis())
            .delayMillis(failures, ThreadLocalRandom.current().nextDouble())
        : 0;
    Futures.schedule(
        loop,
        () -> {
          if (ownGeneration == generation && wanted) {
            connect();
          }
        },
        millis,
        TimeUnit.MILLISECONDS);
  }

  private void cancel(String reason) {
    ClientCall<Q, A> old = call;
    call = null;
    opened = false;
    if (old != null) {
      old.cancel(reason, null);
    }
  }

  /** Handles the events of one generation of the stream. Events of older ones are ignored. */
  private final class Listener extends ClientCall.Listener<A> {
    private final int ownGeneration;

    Listener(int ownGeneration) {
      this.ownGeneration = ownGeneration;
    }

    @Override
    public void onReady() {
      if (ownGeneration == generation) {
        becomeReady();
      }
    }

    @Override
    public void onMessage(A message) {
      if (ownGeneration != generation) {
        return;
      }
      ClientCall<Q, A> current = call;
      if (current != null) {
        current.request(1);
      }
      wait.onResponse();
      PlacementError error = errorOf.apply(message);
      Endpoint from = endpoint;
      if (error.getCode() == PlacementError.Code.NOT_LEADER && from != null) {
        finder.notLeading(from, error.getLeaderAddress());
        drop(from + " is not the leader", /* pause= */ error.getLeaderAddress().isEmpty());
      } else if (error.getCode() == PlacementError.Code.UNAVAILABLE) {
        restart(error.getMessage());
      } else {
        failures = 0;
        if (loggedCause != null && error.getCode() == PlacementError.Code.OK) {
          loggedCause = null;
          LOG.info("PD stream works again: pd={} stream={}", from, method.getBareMethodName());
        }
        handler.received(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (ownGeneration == generation) {
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
          handler.onUnauthenticated(String.valueOf(status.getDescription()));
        }
        restart(status.getCode() + " " + status.getDescription());
        Optional<AuthError> login = AuthError.ofLogin(status.getDescription());
        if (login.isPresent() || !StatusRule.canRetry(status)) {
          handler.onRefused(new PlacementException(
              PlacementError.Code.INVALID,
              login.map(AuthError::text).orElse(String.valueOf(status.getDescription()))));
        }
      }
    }
  }
}
