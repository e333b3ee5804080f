package io.quorate.cli.proof;

import static io.quorate.cli.proof.MeasuredServer.TIMEOUT;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.quorate.auth.Callers;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.Termination;
import io.quorate.proto.NamespaceRoot;
import io.quorate.proto.NamespaceSettings;
import io.quorate.proto.etcd.AuthGrpc;
import io.quorate.proto.etcd.AuthenticateRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * A new namespace on a {@link MeasuredServer}, with the connections of its clients. Closing it ends
 * everything that they have created. Not thread-safe.
 */
final class MeasuredTenant implements AutoCloseable {
  private static final String NAME = "tenant";
  static final String PASSWORD = "secret";
  private static final int PARALLEL = 24;

  final MeasuredServer server;
  final QuorateClient operator;

  /** The operator's client of the namespace. */
  final QuorateClient client;

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final Channel root;
  private final String token;

  MeasuredTenant(MeasuredServer server, QuorateClient operator) {
    this.server = server;
    this.operator = operator;
    operator
        .namespaces()
        .create(
            NAME,
            NamespaceSettings.newBuilder()
                .setPort(server.tenantPort())
                .setAuthQuotaBytes(8 << 20)
                .build(),
            NamespaceRoot.newBuilder().setPassword(PASSWORD).build())
        .join();
    open.push(() -> operator.namespaces().drop(NAME).join());
    this.client = own(operator.namespace(NAME));
    this.token = await().atMost(TIMEOUT).ignoreExceptions().until(() -> login("root"), any -> true);
    this.root = connect();
  }

  <T extends AutoCloseable> T own(T resource) {
    open.push(resource);
    return resource;
  }

  String login(String user) {
    return login(server.tenantPort(), user);
  }

  private static String login(int port, String user) {
    ManagedChannel channel = builder(port).build();
    try {
      return AuthGrpc.newBlockingStub(channel)
          .authenticate(AuthenticateRequest.newBuilder()
              .setName(user)
              .setPassword(PASSWORD)
              .build())
          .getToken();
    } finally {
      channel.shutdownNow();
    }
  }

  /** Adds a user with one role, and returns its token. */
  String addUser(String user, String role) {
    call("Auth/UserAdd", "name: '" + user + "' password: '" + PASSWORD + "'").join();
    call("Auth/UserGrantRole", "user: '" + user + "' role: '" + role + "'").join();
    return login(user);
  }

  private static NettyChannelBuilder builder(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor();
  }

  private Channel connect(NettyChannelBuilder builder, String userToken) {
    ManagedChannel channel = builder.build();
    open.push(channel::shutdownNow);
    Metadata headers = new Metadata();
    if (!userToken.isEmpty()) {
      headers.put(Callers.TOKEN, userToken);
    }
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** Opens a connection of the namespace's root. */
  Channel connect() {
    return connect(token);
  }

  Channel connect(String userToken) {
    return connect(builder(server.tenantPort()), userToken);
  }

  /** Opens a connection of the namespace's root to the port that all namespaces share. */
  Channel connectToSharedPort() {
    return connect(builder(server.port()), token);
  }

  /** Opens a connection to {@code default}. */
  Channel connectAsNeighbour() {
    return connectAsRoot(server.port());
  }

  /** Opens a connection of root of the namespace that has this port. */
  Channel connectAsRoot(int port) {
    return connect(builder(port), login(port, "root"));
  }

  /** Opens a connection whose calls take one byte of a response each. */
  Channel connectWithoutReading() {
    return connect(builder(server.tenantPort()).flowControlWindow(1), token);
  }

  /** Starts a call that reads nothing. A stream of requests stays open. */
  @SuppressWarnings("unchecked") // The request is of this method.
  static ClientCall<Message, ?> start(
      Channel channel, MethodDescriptor<?, ?> method, List<Message> requests) {
    ClientCall<Message, Object> call =
        channel.newCall((MethodDescriptor<Message, Object>) method, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    requests.forEach(call::sendMessage);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return call;
  }

  /** Calls a method as root. */
  CompletableFuture<Message> call(String method, String request) {
    return call(root, method, request);
  }

  /** Returns the first response. A stream of requests stays open. */
  @SuppressWarnings("unchecked") // The request is of this method.
  static CompletableFuture<Message> call(Channel channel, String name, String request) {
    var method = (MethodDescriptor<Message, Message>) EtcdSamples.method(name);
    CompletableFuture<Message> response = new CompletableFuture<>();
    ClientCall<Message, Message> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message message) {
            response.complete(message);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            response.completeExceptionally(status.asRuntimeException());
          }
        },
        new Metadata());
    call.request(2);
    call.sendMessage(EtcdSamples.parse(method, request));
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /** Returns when the server has read what was sent on the connection before. */
  static void flush(Channel channel) {
    call(channel, "KV/Put", "").exceptionally(refused -> null).join();
  }

  /** Runs numbered requests, some at a time. All must succeed. */
  static void each(int count, IntFunction<CompletableFuture<?>> request) {
    Deque<CompletableFuture<?>> running = new ArrayDeque<>();
    for (int i = 0; i < count; i++) {
      running.add(request.apply(i));
      if (running.size() == PARALLEL) {
        running.remove().join();
      }
    }
    running.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    Termination.closeAll(open);
  }
}
