package io.quorate.gateway.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.client.QuorateClient;
import io.quorate.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Implements the {@code hasleader} header of etcd's clients. Without a leader, calls with it are refused and their
 * streams are ended (etcd server/etcdserver/api/v3rpc/interceptor.go). The relevant leader is PD's, since no request
 * works without it. Owned by a gateway. Its own thread sends the probes, only while such streams are open.
 */
public final class LeaderProbe implements ServerInterceptor, AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  private static final Status NO_LEADER =
      Status.UNAVAILABLE.withDescription("etcdserver: no leader");

  /** Time between two probes. */
  private static final Duration EVERY = Duration.ofMillis(500);

  /** Time without a response after which PD has no leader: three of etcd's election timeouts. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  private final QuorateClient client;
  private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService thread;
  private volatile long lastReceivedNanos = System.nanoTime();
  private volatile boolean lost;

  public LeaderProbe(QuorateClient client) {
    this.client = client;
    this.thread =
        Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("etcd-leader-probe"));
    long every = EVERY.toMillis();
    var unused = thread.scheduleWithFixedDelay(this::check, every, every, TimeUnit.MILLISECONDS);
  }

  private void check() {
    if (streams.isEmpty() && !lost) {
      lastReceivedNanos = System.nanoTime();
      return;
    }
    var unused = client.placement().oracle().current().thenAccept(now -> {
      lastReceivedNanos = System.nanoTime();
      lost = false;
    });
    if (System.nanoTime() - lastReceivedNanos > SILENCE_MAX.toNanos()) {
      lost = true;
      streams.forEach(stream -> {
        streams.remove(stream);
        stream.end(NO_LEADER);
      });
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!"true".equals(headers.get(HAS_LEADER))) {
      return next.startCall(call, headers);
    }
    if (lost) {
      call.close(NO_LEADER, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    EndableCall<Q, A> stream = new EndableCall<>(call);
    streams.add(stream);
    return stream.listen(next.startCall(stream, headers), () -> streams.remove(stream));
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
