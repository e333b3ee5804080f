package io.quorate.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.proto.GroupTerm;
import io.quorate.proto.RaftHeartbeat;
import io.quorate.proto.RaftMessage;
import io.quorate.proto.TruncationBound;
import io.quorate.raft.transport.Inbound.Responder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connects two transports on the loopback interface. */
class RaftTransportIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private final List<AutoCloseable> open = new ArrayList<>();
  private final SimInbound second = new SimInbound();
  private final SimInbound first = new SimInbound();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  @Test
  void callsCompleteInSubmissionOrder() throws IOException {
    RaftTransport transport = connect(0xc, 0xc, TransportConfig.defaults());
    List<CompletableFuture<Message>> responses = new ArrayList<>();
    for (long term = 1; term <= 1000; term++) {
      responses.add(call(transport, term));
    }
    for (long term = 1; term <= 1000; term++) {
      assertThat(((TimeoutNowResponse) responses.get((int) term - 1).join()).getTerm())
          .isEqualTo(term);
    }
    assertThat(second.terms).isSorted().hasSize(1000);
  }

  @Test
  void storeOfAnotherClusterIsNotSpokenTo() throws IOException {
    RaftTransport transport = connect(0xc, 0xd, TransportConfig.defaults());
    assertThat(failure(call(transport, 1)))
        .contains("cluster id is c on the other store and d on this store");
    await().atMost(TIMEOUT).until(() -> first.unreachable.contains(2L));
    assertThat(second.terms).isEmpty();
  }

  @Test
  void lostStreamFailsItsCallsAtOnce() throws IOException {
    RaftTransport transport = connect(0xc, 0xc, TransportConfig.defaults());
    assertThat(call(transport, 1)).succeedsWithin(TIMEOUT);
    second.silent = true;
    CompletableFuture<Message> pending = call(transport, 2);
    await().atMost(TIMEOUT).until(() -> second.terms.contains(2L));
    transportOfSecond().close();
    assertThat(failure(pending)).contains("store is stopping");
  }

  @Test
  void streamOutlivesTheRequestThatOpenedIt() throws Exception {
    RaftTransport transport = connect(0xc, 0xc, TransportConfig.defaults());
    try (Context.CancellableContext request = Context.current().withCancellation()) {
      assertThat(request.call(() -> call(transport, 1))).succeedsWithin(TIMEOUT);
    }
    assertThat(call(transport, 2)).succeedsWithin(TIMEOUT);
    assertThat(first.unreachable).isEmpty();
  }

  @Test
  void cancelledRequestDoesNotMakeAStoreUnreachable() throws Exception {
    RaftTransport transport = connect(0xc, 0xc, TransportConfig.defaults());
    Context.CancellableContext request = Context.current().withCancellation();
    request.close();
    assertThat(request.call(() -> call(transport, 1))).succeedsWithin(TIMEOUT);
    assertThat(first.unreachable).isEmpty();
  }

  @Test
  void callWithoutResponseTimesOut() throws IOException {
    RaftTransport transport = connect(0xc, 0xc, TransportConfig.defaults());
    second.silent = true;
    CompletableFuture<Message> pending = call(transport, 1);
    await().atMost(TIMEOUT).until(() -> {
      transport.tick();
      return pending.isDone();
    });
    assertThat(failure(pending)).contains("no response in time");
  }

  @Test
  void tooManyWaitingMessagesFailAtOnce() throws IOException {
    // Accepts connections and never responds, so the stream never opens.
    try (ServerSocket mute = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      RaftTransport transport = new RaftTransport(
          new StoreIdentity(0xc, 1, 11),
          TransportConfig.defaults().withQueued(1 << 20, 1),
          store -> Optional.of("127.0.0.1:" + mute.getLocalPort()),
          address -> NettyChannelBuilder.forTarget(address).usePlaintext().build(),
          first);
      open.add(transport);
      CompletableFuture<Message> waiting = call(transport, 1);
      assertThat(failure(call(transport, 2))).contains("send queue is full");
      assertThat(waiting).isNotDone();
    }
  }

  private RaftTransport transportOfSecond() {
    return (RaftTransport) open.get(1);
  }

  private RaftTransport connect(long cluster, long otherCluster, TransportConfig config)
      throws IOException {
    RaftTransport to = new RaftTransport(
        new StoreIdentity(otherCluster, 2, 22),
        config,
        store -> Optional.empty(),
        address -> {
          throw new IllegalStateException(address);
        },
        second);
    Server server = NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .directExecutor()
        .addService(to.service())
        .build()
        .start();
    RaftTransport from = new RaftTransport(
        new StoreIdentity(cluster, 1, 11),
        config,
        store -> Optional.of("127.0.0.1:" + server.getPort()),
        address -> NettyChannelBuilder.forTarget(address).usePlaintext().build(),
        first);
    open.add(from);
    open.add(to);
    open.add(server::shutdownNow);
    return from;
  }

  private static CompletableFuture<Message> call(RaftTransport transport, long term) {
    TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
        .setGroupId("g")
        .setServerId("a")
        .setPeerId("b")
        .setTerm(term)
        .build();
    CompletableFuture<Message> response = new CompletableFuture<>();
    transport
        .link(2)
        .call(
            1,
            1,
            request,
            (result, failure) -> {
              if (failure != null) {
                response.completeExceptionally(failure);
              } else {
                response.complete((Message) result);
              }
            },
            2000);
    return response;
  }

  private static String failure(CompletableFuture<Message> response) {
    try {
      return "answered: " + response.orTimeout(60, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      return String.valueOf(e.getCause());
    }
  }

  /** Answers each request with its term. */
  private static final class SimInbound implements Inbound {
    private final List<Long> terms = new CopyOnWriteArrayList<>();
    private final List<Long> unreachable = new CopyOnWriteArrayList<>();
    private volatile boolean silent;

    @Override
    public void request(long fromStore, RaftMessage request, Responder to) {
      try {
        TimeoutNowRequest parsed =
            (TimeoutNowRequest) MessageTypes.parse(request.getType(), request.getPayload());
        terms.add(parsed.getTerm());
        if (!silent) {
          to.respond(
              request.getCallId(),
              TimeoutNowResponse.newBuilder()
                  .setTerm(parsed.getTerm())
                  .setSuccess(true)
                  .build());
        }
      } catch (InvalidProtocolBufferException e) {
        to.refuse(request.getCallId(), e.toString());
      }
    }

    @Override
    public void onHeartbeats(long fromStore, List<RaftHeartbeat> raftHeartbeats, Responder to) {}

    @Override
    public boolean refuses(GroupTerm request) {
      return false;
    }

    @Override
    public void truncationBounds(long fromStore, List<TruncationBound> bounds) {}

    @Override
    public void unreachable(long store) {
      unreachable.add(store);
    }
  }
}
