package io.quorate.store.relay;

import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.Principal;
import io.quorate.client.relay.Probe;
import io.quorate.client.relay.RelayProtocol;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.PlacementTraffic;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Forwards calls from one port of this store to the same kind of port of another process of the
 * cluster. The target authenticates and authorizes the caller. Owner: {@code StoreNode}. Runs on
 * gRPC's transport threads and never blocks.
 */
public final class RelayService implements BindableService, AutoCloseable {
  /** Each call holds at most a flow control window and a message in each direction. */
  private static final int CALLS_MAX = 1024;

  /** A token only has to be valid until it arrives. */
  private static final long TOKEN_SECONDS = 60;

  /**
   * Proves nothing. Without any token, the target would take the relay's certificate for the
   * caller's.
   */
  private static final String NO_TOKEN = "anonymous";

  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(1_800);

  private final ChannelFactory channels;
  private final Predicate<String> isOfCluster;
  private final Optional<ClusterKey> key;
  private final boolean peerPort;
  private final Consumer<String> onProbe;
  private final Map<Target, ManagedChannel> targets = new ConcurrentHashMap<>();
  private final CallSlots slots = new CallSlots(CALLS_MAX);

  private record Target(String address, boolean placement) {}

  /**
   * @param channels without tokens and without relays; closed with this service
   * @param isOfCluster returns whether an address is this kind of port of a store or a placement
   *     driver
   * @param onProbe receives each address to which a caller seeks a path
   */
  public RelayService(
      ChannelFactory channels,
      Predicate<String> isOfCluster,
      Optional<ClusterKey> key,
      boolean peerPort,
      Consumer<String> onProbe) {
    this.onProbe = onProbe;
    this.channels = channels;
    this.isOfCluster = isOfCluster;
    this.key = key;
    this.peerPort = peerPort;
  }

  @Override
  public ServerServiceDefinition bindService() {
    return ServerServiceDefinition.builder(RelayProtocol.SERVICE)
        .addMethod(RelayProtocol.FORWARD, this::forward)
        .build();
  }

  /** Returns the number of calls that pass through this store now. */
  public int calls() {
    return slots.total();
  }

  /** Returns whether this relay reaches an address on a new connection. The future never fails. */
  public CompletableFuture<Boolean> reaches(String address) {
    return Probe.send(
        channels.openForRelay(Endpoint.parse(address), /* placement= */ false), PROBE_TIMEOUT);
  }

  /** Ends the running calls. They are streams without an end, which would delay a graceful stop. */
  public void endCalls() {
    targets.values().forEach(ManagedChannel::shutdownNow);
  }

  private ServerCall.Listener<byte[]> forward(ServerCall<byte[], byte[]> call, Metadata headers) {
    String address = headers.get(RelayProtocol.TARGET);
    String method = headers.get(RelayProtocol.METHOD);
    Principal caller = Callers.current();
    if (address == null || !isOfCluster.test(address)) {
      return refuse(
          call, Status.NOT_FOUND.withDescription("the target is no address of this cluster"));
    }
    if (method == null || !RelayRules.allows(method, peerPort || caller.isSystem())) {
      return refuse(
          call, Status.PERMISSION_DENIED.withDescription("this port does not forward the method"));
    }
    if (method.equals(RelayProtocol.PING.getFullMethodName())) {
      onProbe.accept(address);
    }
    ManagedChannel channel = channelTo(new Target(
        address, RelayRules.isForPlacement(method, PlacementTraffic.isFromPeer(headers))));
    if (!slots.tryAcquire(caller)) {
      return refuse(
          call, Status.RESOURCE_EXHAUSTED.withDescription("this store forwards too many calls"));
    }
    headers.discardAll(RelayProtocol.TARGET);
    headers.discardAll(RelayProtocol.METHOD);
    if (!headers.containsKey(Callers.TOKEN)) {
      key.ifPresent(known -> headers.put(
          Callers.TOKEN,
          caller.isCertified() ? known.sign(caller, Callers.now() + TOKEN_SECONDS) : NO_TOKEN));
    }
    // The target may accept this store's certificate only from a cluster process.
    headers.discardAll(Callers.RELAY_TOKEN);
    key.ifPresent(known -> headers.put(Callers.RELAY_TOKEN, Callers.systemToken(known)));
    channel.resetConnectBackoff();
    return new ForwardedCall(
            call,
            channel.newCall(RelayProtocol.opaque(method), CallOptions.DEFAULT),
            () -> slots.release(caller))
        .start(headers);
  }

  private ManagedChannel channelTo(Target target) {
    if (!targets.containsKey(target)) {
      targets.keySet().stream()
          .filter(old -> !isOfCluster.test(old.address()))
          .forEach(
              old -> Optional.ofNullable(targets.remove(old)).ifPresent(ManagedChannel::shutdown));
    }
    return targets.computeIfAbsent(
        target, to -> channels.openForRelay(Endpoint.parse(to.address()), to.placement()));
  }

  private static ServerCall.Listener<byte[]> refuse(
      ServerCall<byte[], byte[]> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  @Override
  public void close() {
    channels.close();
  }
}
