package io.quorate.placement.node.member;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.proto.Envelope;
import io.quorate.proto.RaftFrame;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps a PD that has lost its data from creating a second cluster at the address of the first. Its directory cannot
 * tell it from a new PD, but the members and stores of the first cluster keep calling. So the leader listens for a
 * while before it creates a cluster, and stops if one of them has called. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public final class FoundingGuard implements ServerInterceptor {
  /** PD members reconnect to each other within two seconds. */
  public static final Duration DELAY = Duration.ofSeconds(3);

  private static final int SELF_CALLS_MAX = 4;

  private final long groupName;
  private final Duration delay;
  private final BooleanSupplier founded;
  private final LongSupplier nanoTime;
  private final Consumer<String> onRefusal;
  private volatile Optional<Long> listeningSince = Optional.empty();
  private volatile Optional<String> refusal = Optional.empty();

  /**
   * Creates the guard of one member.
   *
   * @param groupName of this member's PD group
   * @param delay how long to listen; zero disables the guard
   * @param founded whether this member knows its cluster; calls are not inspected then
   * @param onRefusal receives the reason if this member must stop
   */
  public FoundingGuard(
      long groupName,
      Duration delay,
      BooleanSupplier founded,
      LongSupplier nanoTime,
      Consumer<String> onRefusal) {
    this.groupName = groupName;
    this.delay = delay;
    this.founded = founded;
    this.nanoTime = nanoTime;
    this.onRefusal = onRefusal;
  }

  /**
   * Starts the delay once this member has served a call of its own. A new JVM on a busy machine needs longer than the delay for its first
   * call. A member that cannot reach its own address starts the delay anyway.
   */
  public void onListening(Supplier<CompletableFuture<?>> selfCall) {
    if (!delay.isZero() && !founded.getAsBoolean()) {
      callSelf(selfCall, SELF_CALLS_MAX);
    }
  }

  private void callSelf(Supplier<CompletableFuture<?>> selfCall, int attempts) {
    var unused = selfCall.get().whenComplete((response, failure) -> {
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
   * Returns whether a cluster may be created now, and stops the member if it never may. Only a leader without a cluster
   * calls this method: any other member may just not have applied its log yet.
   */
  public boolean permitsFounding() {
    if (delay.isZero()) {
      return true;
    }
    Optional<String> reason = refusal;
    reason.ifPresent(onRefusal);
    return reason.isEmpty()
        && listeningSince
            .filter(since -> nanoTime.getAsLong() - since >= delay.toNanos())
            .isPresent();
  }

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
          inspect(message);
        }
        super.onMessage(request);
      }
    };
  }

  void inspect(Message request) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("envelope");
    if (field == null
        || !(request.getField(field) instanceof Envelope envelope)
        || envelope.getClusterId() == 0
        || envelope.getFromStore() == 0
        || envelope.getClusterId() == groupName) {
      return;
    }
    // Between PD members, an envelope has the group's name and member ids.
    String caller = request instanceof RaftFrame
        ? "this PD has voted before: member " + envelope.getFromStore() + " of an existing group"
        : "store " + envelope.getFromStore() + " of the existing cluster "
            + Long.toHexString(envelope.getClusterId());
    refusal = Optional.of(caller
        + " calls this address, but the data directory has no cluster. Check that the right disk is mounted."
        + " If the data is lost: list all members in --peers. " + MemberJoinLoop.REMEDY);
  }
}
