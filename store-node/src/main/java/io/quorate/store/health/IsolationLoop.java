package io.quorate.store.health;

import io.grpc.stub.StreamObserver;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.LoopChannel;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.health.ReachabilityRule;
import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.proto.PeerStatusGrpc;
import io.quorate.proto.PlacementSilenceRequest;
import io.quorate.proto.PlacementSilenceResponse;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.store.StoreConfig;
import io.quorate.store.placement.PeerAddressCache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leaderships when PD responds to other stores but not to this one, and when no other
 * store reaches this one. It contacts the other stores only while PD does not respond. Meanwhile it
 * also keeps the leases of this store from expiring.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread, which waits for the responses.
 */
public final class IsolationLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IsolationLoop.class);
  private static final int CLOSE_SECONDS = 10;
  private static final int STORES_REQUESTED_MAX = 16;
  private static final int HANDOVERS_MAX = 64;
  private static final int UNREACHABLE_HANDOVERS_MAX = 512;
  private static final long RESPONSE_MILLIS_MAX = 1_000;

  private final StoreId self;
  private final StoreEngine engine;
  private final PeerAddressCache addresses;
  private final ChannelFactory channels;
  private final Supplier<Duration> placementSilence;
  private final IsolationRule rule;
  private final TaskScheduler thread;

  /** Confined to the thread. */
  private int unreachableChecks;

  private IsolationLoop(
      StoreId self,
      StoreEngine engine,
      PeerAddressCache addresses,
      ChannelFactory channels,
      Supplier<Duration> placementSilence,
      IsolationRule rule) {
    this.self = self;
    this.engine = engine;
    this.addresses = addresses;
    this.channels = channels;
    this.placementSilence = placementSilence;
    this.rule = rule;
    this.thread = new TaskScheduler("store-" + self + "-isolation");
  }

  /**
   * Starts the checks, one per heartbeat interval.
   *
   * @param placementSilence returns the time since PD last responded to a heartbeat of this store
   * @param readiness learns whether other stores reach this one
   */
  public static IsolationLoop start(
      StoreConfig config,
      StoreId self,
      StoreEngine engine,
      PeerAddressCache addresses,
      ChannelFactory channels,
      Supplier<Duration> placementSilence,
      Readiness readiness) {
    IsolationLoop loop = new IsolationLoop(
        self,
        engine,
        addresses,
        channels,
        placementSilence,
        IsolationRule.of(config.keepAlive().timeout(), config.storeBeat()));
    loop.thread.task("isolation check", loop::check).every(config.storeBeat());
    loop.thread
        .task("check that the store is reachable", () -> loop.checkReachable(readiness))
        .every(Duration.ofSeconds(1));
    return loop;
  }

  private void checkReachable(Readiness readiness) {
    unreachableChecks = engine.raft().isUnreachable()
        ? Math.min(ReachabilityRule.CHECKS, unreachableChecks + 1)
        : 0;
    readiness.setUnreachable(unreachableChecks == ReachabilityRule.CHECKS);
    if (unreachableChecks < ReachabilityRule.CHECKS) {
      return;
    }
    int transfers = 0;
    for (RegionHost region : engine.led()) {
      Optional<Peer> successor =
          IsolationRule.successorOfUnreachable(region.descriptor(), region.health(), self);
      if (successor.isPresent() && transfers < UNREACHABLE_HANDOVERS_MAX) {
        transfers++;
        transfer(region, successor.get());
      }
    }
    if (transfers > 0) {
      LOG.warn(
          "transferring leaderships, no other store reaches this one: check its peer port: store={} regions={}",
          self,
          transfers);
    }
  }

  private void check() {
    if (!rule.isConnected(placementSilence.get())) {
      engine.leases().onPlacementSilent(System.nanoTime());
    }
    if (!rule.isIsolated(placementSilence.get())) {
      return;
    }
    List<RegionHost> led = engine.led().stream().limit(HANDOVERS_MAX).toList();
    Map<StoreId, Duration> others = probePeers(led.stream()
        .flatMap(region -> region.descriptor().peers().stream())
        .map(Peer::store)
        .filter(store -> !store.equals(self))
        .distinct()
        .limit(STORES_REQUESTED_MAX)
        .collect(Collectors.toSet()));
    // Read again: PD may have responded while the other stores were contacted.
    Duration silence = placementSilence.get();
    led.stream()
        .filter(RegionHost::leading)
        .forEach(
            region -> rule.successor(region.descriptor(), region.health(), self, silence, others)
                .ifPresent(to -> handOver(region, to, silence)));
  }

  private static void handOver(RegionHost region, Peer to, Duration silence) {
    LOG.warn(
        "transferring leadership, PD responds to other stores but not to this one: region={} to_store={} silent_ms={}",
        region.descriptor().id(),
        to.store(),
        silence.toMillis());
    transfer(region, to);
  }

  private static void transfer(RegionHost region, Peer to) {
    Futures.ignore(region.transferLeadership(to).exceptionally(failure -> {
      LOG.info(
          "leadership transfer failed: region={} to_store={} cause={}",
          region.descriptor().id(),
          to.store(),
          failure.getMessage());
      return null;
    }));
  }

  /** Returns the responses that arrived in time. */
  private Map<StoreId, Duration> probePeers(Set<StoreId> stores) {
    Map<StoreId, Duration> responses = new ConcurrentHashMap<>();
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    List<LoopChannel> opened = new ArrayList<>();
    try {
      for (StoreId store : stores) {
        addresses.address(store.value()).ifPresent(address -> {
          LoopChannel channel = channels.open(Endpoint.parse(address));
          opened.add(channel);
          pending.add(probePeers(channel).thenAccept(silence -> responses.put(store, silence)));
        });
      }
      CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
          .handle((done, failure) -> null)
          .join();
    } finally {
      opened.forEach(LoopChannel::close);
    }
    return Map.copyOf(responses);
  }

  private static CompletableFuture<Duration> probePeers(LoopChannel channel) {
    CompletableFuture<Duration> reply = new CompletableFuture<>();
    PeerStatusGrpc.newStub(channel.channel())
        .withDeadlineAfter(RESPONSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .placementSilence(PlacementSilenceRequest.getDefaultInstance(), new StreamObserver<>() {
          @Override
          public void onNext(PlacementSilenceResponse response) {
            reply.complete(Duration.ofMillis(response.getSilentMs()));
          }

          @Override
          public void onError(Throwable failure) {
            reply.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {
            // The response arrived before.
          }
        });
    return reply;
  }

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
