package io.quorate.store.listen;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.RaftTransportGrpc;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The methods that a port serves for the placement driver of its process. They check their callers
 * themselves. Thread-safe.
 */
public final class PlacementMethods extends HandlerRegistry {
  private static final Status NOT_RUNNING = Status.UNAVAILABLE.withDescription(
      "the receiver of these Raft messages does not run in this process; retry");

  private volatile Map<String, ServerMethodDefinition<?, ?>> methods = Map.of();

  /** Replaces all methods. Running calls continue. */
  public void set(Collection<ServerMethodDefinition<?, ?>> served) {
    Map<String, ServerMethodDefinition<?, ?>> byName = new HashMap<>();
    served.forEach(method -> byName.put(method.getMethodDescriptor().getFullMethodName(), method));
    methods = byName;
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String name, @Nullable String authority) {
    return methods.get(name);
  }

  /**
   * Returns the method of the store or of PD. Both have a Raft transport: there a header of the
   * call decides.
   */
  @Nullable
  ServerMethodDefinition<?, ?> select(String name, @Nullable ServerMethodDefinition<?, ?> ofStore) {
    ServerMethodDefinition<?, ?> ofPlacement = methods.get(name);
    ServerMethodDefinition<?, ?> any = ofStore == null ? ofPlacement : ofStore;
    return any != null
            && RaftTransportGrpc.SERVICE_NAME.equals(any.getMethodDescriptor().getServiceName())
        ? byHeader(any, ofStore, ofPlacement)
        : any;
  }

  @SuppressWarnings("unchecked") // Methods of the same name have the same messages.
  private static <Q, A> ServerMethodDefinition<Q, A> byHeader(
      ServerMethodDefinition<Q, A> method,
      @Nullable ServerMethodDefinition<?, ?> ofStore,
      @Nullable ServerMethodDefinition<?, ?> ofPlacement) {
    return method.withServerCallHandler((call, headers) -> {
      ServerMethodDefinition<?, ?> target =
          PlacementTraffic.isFromPeer(headers) ? ofPlacement : ofStore;
      if (target == null) {
        call.close(NOT_RUNNING, new Metadata());
        return new ServerCall.Listener<>() {};
      }
      return ((ServerMethodDefinition<Q, A>) target)
          .getServerCallHandler()
          .startCall(call, headers);
    });
  }
}
