package io.quorate.gateway.namespace;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.quorate.client.NamespaceClients;
import io.quorate.client.QuorateClient;
import io.quorate.gateway.call.LongLivedCallInterceptor;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Selection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes each call to the services of its namespace, which are built at their first use. Owned by a
 * gateway. Thread-safe.
 */
public final class NamespaceRouter implements ServerInterceptor {
  /** Builds etcd's services on the client of a namespace. */
  public interface ServiceFactory {
    List<ServerServiceDefinition> of(int namespace, QuorateClient client);
  }

  private record Served(
      Map<String, ServerCallHandler<?, ?>> methods, LongLivedCallInterceptor streams) {}

  private final NamespaceClients clients;
  private final ServiceFactory factory;
  private final Map<Integer, Served> served = new ConcurrentHashMap<>();

  public NamespaceRouter(QuorateClient client, ServiceFactory factory) {
    this.clients = new NamespaceClients(client, /* cleaner= */ false);
    this.factory = factory;
  }

  @Override
  @SuppressWarnings("unchecked") // All namespaces have the same methods.
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> ofDefault) {
    int namespace = Selection.current().namespace();
    if (namespace == NamespaceKeys.DEFAULT) {
      return ofDefault.startCall(call, headers);
    }
    Served own = served.computeIfAbsent(namespace, this::build);
    ServerCallHandler<?, ?> method =
        Objects.requireNonNull(own.methods().get(call.getMethodDescriptor().getFullMethodName()));
    return own.streams().interceptCall(call, headers, (ServerCallHandler<Q, A>) method);
  }

  /** Returns the client of a namespace. */
  public QuorateClient client(int namespace) {
    return clients.of(namespace);
  }

  private Served build(int namespace) {
    Map<String, ServerCallHandler<?, ?>> methods = new HashMap<>();
    for (ServerServiceDefinition service : factory.of(namespace, clients.of(namespace))) {
      service
          .getMethods()
          .forEach(method -> methods.put(
              method.getMethodDescriptor().getFullMethodName(), method.getServerCallHandler()));
    }
    return new Served(methods, new LongLivedCallInterceptor());
  }

  /**
   * Ends the streams of dropped and of suspended namespaces, and closes the clients of dropped
   * ones. Blocks.
   */
  public void closeDropped(NamespaceTable table) {
    served.forEach((id, own) -> {
      if ((table.isDropped(id) || table.isSuspended(id)) && served.remove(id, own)) {
        own.streams().end();
      }
    });
    clients.closeIf(table::isDropped);
  }
}
