package io.quorate.gateway.call;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.client.ClientState;
import io.quorate.client.QuorateClient;
import io.quorate.client.route.UnreachableLeaders;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.proto.etcd.LeaseGrpc;
import io.quorate.proto.etcd.WatchGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Implements the {@code hasleader} header of etcd's clients. Without a leader, calls with it are
 * refused and their streams are ended (etcd server/etcdserver/api/v3rpc/interceptor.go). The
 * relevant leader is PD's, since hardly a request works without it. Watches also end while the
 * leader of a region cannot be reached from here. Owned by a gateway. Its own thread sends the
 * probes: often while such streams are open or a connection fails, and otherwise every two seconds.
 */
public final class LeaderProbe implements ServerInterceptor, AutoCloseable {
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);
  public static final Status NO_LEADER =
      Status.UNAVAILABLE.withDescription("etcdserver: no leader");

  /** Time between two probes. */
  private static final Duration EVERY = Duration.ofMillis(500);

  /** Time without a response after which PD has no leader: three of etcd's election timeouts. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

  /** Time without a response after which the links to PD are probed. */
  private static final Duration SUSPECT_AFTER = Duration.ofSeconds(1);

  /** Limit of the silence while the probes run, or the calls change to a relay. */
  private static final Duration REROUTED_SILENCE_MAX = Duration.ofSeconds(20);

  private final QuorateClient client;
  private final UnreachableLeaders leaders;
  private final Set<EndableCall<?, ?>> streams = ConcurrentHashMap.newKeySet();
  private final TaskScheduler thread;
  private volatile long lastReceivedNanos = System.nanoTime();
  private volatile boolean lost;
  private volatile List<Long> unreachable = List.of();

  /** Confined to the thread. */
  private CompletableFuture<?> search = CompletableFuture.allOf();

  /** The start of the silence for which the links were probed. Confined to the thread. */
  private long probedSilenceNanos;

  public LeaderProbe(QuorateClient client) {
    this.client = client;
    ClientState known = new ClientState(client);
    this.leaders = known.unreachableLeaders();
    this.thread = new TaskScheduler("etcd-leader-probe");
    thread.task("leader probe", this::check).every(EVERY);
    thread
        .task("search for unreachable leaders", this::searchUnreachable)
        .every(EVERY.multipliedBy(2));
    // When PD no longer responds, a serializable read needs its route, and must know whether there
    // are users.
    thread
        .task("poll of PD", () -> {
          known.loadRoutes();
          Futures.ignore(client.placement().oracle().current());
        })
        .every(EVERY.multipliedBy(4));
  }

  /** Runs a task that never blocks twice a second, until the probe is closed. */
  public void repeat(String name, Runnable task) {
    thread.task(name, task::run).every(EVERY);
  }

  /**
   * Describes in one line the stores whose keys this process cannot serve, although others can;
   * empty if there are none.
   */
  public String unreachable() {
    List<Long> stores = unreachable;
    return stores.isEmpty()
        ? ""
        : "stores " + stores
            + " lead regions and cannot be reached from here, not even through another store";
  }

  private void searchUnreachable() {
    if (search.isDone()) {
      search = leaders.find().thenAccept(stores -> unreachable = stores);
    }
    endStreamsWithoutLeader();
  }

  /** A keep-alive needs only the leader of its lease's region, and fails by itself without one. */
  private boolean lacksLeader(MethodDescriptor<?, ?> method) {
    return (lost
            && !method
                .getFullMethodName()
                .equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName()))
        || (!unreachable.isEmpty() && WatchGrpc.SERVICE_NAME.equals(method.getServiceName()));
  }

  private void endStreamsWithoutLeader() {
    if (lost || !unreachable.isEmpty()) {
      streams.forEach(stream -> {
        if (lacksLeader(stream.getMethodDescriptor()) && streams.remove(stream)) {
          stream.end(NO_LEADER);
        }
      });
    }
  }

  private void check() {
    if (streams.isEmpty() && !lost) {
      lastReceivedNanos = System.nanoTime();
      return;
    }
    Futures.ignore(client.placement().oracle().current().thenAccept(now -> {
      lastReceivedNanos = System.nanoTime();
      lost = false;
    }));
    long since = lastReceivedNanos;
    long silence = System.nanoTime() - since;
    // A broken link must be ruled out first. The connection itself may notice it only later.
    if (silence > SUSPECT_AFTER.toNanos() && probedSilenceNanos != since) {
      probedSilenceNanos = since;
      leaders.suspectPlacement();
    }
    Duration limit = leaders.isReroutingPlacement() ? REROUTED_SILENCE_MAX : SILENCE_MAX;
    if (silence > limit.toNanos()) {
      lost = true;
      endStreamsWithoutLeader();
    }
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!"true".equals(headers.get(HAS_LEADER))) {
      return next.startCall(call, headers);
    }
    if (lacksLeader(call.getMethodDescriptor())) {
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
    thread.interrupt(Duration.ZERO);
  }
}
