package io.quorate.placement.node.member;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.Envelope;
import io.quorate.proto.RaftFrame;
import io.quorate.proto.RaftTransportGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps a PD or a server that has lost its data from creating a second cluster at the address of
 * the first. Its directory cannot tell it from a new one, but the members and stores of the first
 * cluster keep calling. So it listens for a while before it creates a cluster, and creates none if
 * one of them has called. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public final class FoundingGuard {
  /** Stores and PD members call an address at least every two seconds. */
  public static final Duration DELAY = Duration.ofSeconds(5);

  private static final int SELF_CALLS_MAX = 4;

  private final Duration delay;
  private final LongSupplier nanoTime;
  private final Consumer<String> onRefusal;
  private volatile Optional<Long> listeningSince = Optional.empty();
  private volatile Optional<String> caller = Optional.empty();

  /**
   * Creates the guard of one process.
   *
   * @param delay how long to listen; zero disables the guard
   * @param onRefusal receives the description of a caller that belongs to an existing cluster
   */
  public FoundingGuard(Duration delay, LongSupplier nanoTime, Consumer<String> onRefusal) {
    this.delay = delay;
    this.nanoTime = nanoTime;
    this.onRefusal = onRefusal;
  }

  /**
   * Starts the delay once the process has served a call of its own. A new JVM on a busy machine
   * needs longer than the delay for its first call. A process that cannot reach its own address
   * starts the delay anyway.
   */
  public void onListening(Supplier<CompletableFuture<?>> selfCall) {
    if (!delay.isZero()) {
      callSelf(selfCall, SELF_CALLS_MAX);
    }
  }

  private void callSelf(Supplier<CompletableFuture<?>> selfCall, int attempts) {
    Futures.onComplete(selfCall.get(), (response, failure) -> {
      if (attempts > 1
          && failure != null
          && Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED) {
        callSelf(selfCall, attempts - 1);
      } else {
        listeningSince = Optional.of(nanoTime.getAsLong());
      }
    });
  }

  /**
   * Returns whether a cluster may be created now, and reports a refusal if it never may. Of a PD
   * group, only a leader without a cluster calls this method: any other member may just not have
   * applied its log yet.
   */
  public boolean permitsFounding() {
    if (delay.isZero()) {
      return true;
    }
    Optional<String> known = caller;
    known.ifPresent(onRefusal);
    return known.isEmpty()
        && listeningSince
            .filter(since -> nanoTime.getAsLong() - since >= delay.toNanos())
            .isPresent();
  }

  /**
   * Watches a port at which no store and no PD runs yet. Only the processes of an existing cluster
   * call them.
   */
  public ServerStreamTracer.Factory ofIdlePort() {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        if (PlacementTraffic.isFromPeer(headers)
            || method.startsWith(RaftTransportGrpc.SERVICE_NAME)) {
          caller = Optional.of("a store or a PD member");
        }
        return new ServerStreamTracer() {};
      }
    };
  }

  /**
   * Watches the calls of a running PD member. New stores and the members of its own group call it,
   * too.
   *
   * @param founded whether the member knows its cluster; calls are not inspected then
   */
  public ServerInterceptor ofMember(long groupName, BooleanSupplier founded) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (founded.getAsBoolean()) {
          return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
          @Override
          public void onMessage(Q request) {
            if (!founded.getAsBoolean() && request instanceof Message message) {
              inspect(message, groupName);
            }
            super.onMessage(request);
          }
        };
      }
    };
  }

  void inspect(Message request, long groupName) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("envelope");
    if (field == null
        || !(request.getField(field) instanceof Envelope envelope)
        || envelope.getClusterId() == 0
        || envelope.getFromStore() == 0
        || envelope.getClusterId() == groupName) {
      return;
    }
    // Between PD members, an envelope has the group's name and member ids.
    caller = Optional.of(
        request instanceof RaftFrame
            ? "this PD has voted before: member " + envelope.getFromStore()
                + " of an existing group"
            : "store " + envelope.getFromStore() + " of the existing cluster "
                + Long.toHexString(envelope.getClusterId()));
  }
}
