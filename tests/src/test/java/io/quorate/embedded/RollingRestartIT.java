package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusOr;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.auth.ClusterKey;
import io.quorate.model.HostPort;
import io.quorate.proto.etcd.KVGrpc;
import io.quorate.proto.etcd.PutRequest;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Restarts every process while clients write by etcd's API. Like etcd's Go client, they use every
 * endpoint whose connection is ready, and repeat no write that has reached one.
 */
class RollingRestartIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int WRITERS = 4;

  private final AtomicInteger written = new AtomicInteger();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean stopped;

  @Test
  void noWriteFails() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .splitKeys("2")
        .clusterKey(ClusterKey.random())
        .start()) {
      Endpoints endpoints = new Endpoints(IntStream.rangeClosed(1, 3)
          .mapToObj(store -> new EquivalentAddressGroup(
              HostPort.parse(cluster.storeAddress(store)).toSocketAddress()))
          .toList());
      NameResolverRegistry.getDefaultRegistry().register(endpoints);
      ManagedChannel channel = NettyChannelBuilder.forTarget(Endpoints.SCHEME + ":///stores")
          .defaultLoadBalancingPolicy("round_robin")
          .usePlaintext()
          .build();

      ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
      try {
        for (int writer = 0; writer < WRITERS; writer++) {
          String key = String.valueOf(writer);
          threads.execute(() -> write(channel, key));
        }
        for (int store = 1; store <= 3; store++) {
          awaitWrites();
          cluster.stopStore(store);
          awaitWrites();
          cluster.startStore(store);
        }
        awaitWrites();
        cluster.stopPd(1);
        cluster.startPd(1);
        awaitWrites();
      } finally {
        stopped = true;
        threads.shutdown();
        assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            .isTrue();
        channel.shutdownNow();
        NameResolverRegistry.getDefaultRegistry().deregister(endpoints);
      }
      assertThat(failures).isEmpty();
    }
  }

  private void write(ManagedChannel channel, String key) {
    while (!stopped) {
      // Connects as soon as a store has bound its port.
      channel.resetConnectBackoff();
      try {
        var _ = KVGrpc.newBlockingStub(channel)
            .withWaitForReady()
            .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
            .put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
        written.incrementAndGet();
      } catch (StatusRuntimeException e) {
        failures.add(e.getMessage());
      }
    }
  }

  private void awaitWrites() {
    int wanted = written.get() + 200;
    Awaitility.await().atMost(TIMEOUT).until(() -> written.get() >= wanted);
  }

  /** Resolves its scheme to fixed addresses. */
  private static final class Endpoints extends NameResolverProvider {
    static final String SCHEME = "rolling-restart";

    private final List<EquivalentAddressGroup> addresses;

    Endpoints(List<EquivalentAddressGroup> addresses) {
      this.addresses = addresses;
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return "stores";
        }

        @Override
        public void start(Listener2 listener) {
          listener.onResult(ResolutionResult.newBuilder()
              .setAddressesOrError(StatusOr.fromValue(addresses))
              .build());
        }

        @Override
        public void shutdown() {}
      };
    }

    @Override
    public String getDefaultScheme() {
      return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 0;
    }
  }
}
