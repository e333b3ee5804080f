package io.quorate.store;

import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.Backoff;
import io.quorate.concurrent.Futures;
import io.quorate.model.GivenUp;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.ServerMember;
import io.quorate.store.placement.PeerAddressCache;
import io.quorate.store.serve.EnvelopeCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a store with PD when it starts, and retries while PD is unreachable.
 *
 * <p>Owner: {@link StoreNode}. Blocks the thread that starts the node.
 */
final class JoinClient {
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);

  private static final Backoff BACKOFF = new Backoff(200, 800);
  private static final int ATTEMPTS_PER_LOG = 4;

  /** Permanent errors, which a retry cannot solve. */
  private static final Set<PlacementError.Code> FINAL = Set.of(
      PlacementError.Code.WRONG_CLUSTER,
      PlacementError.Code.UNKNOWN_STORE,
      PlacementError.Code.INVALID,
      PlacementError.Code.GIVEN_UP,
      PlacementError.Code.STALE);

  private final PlacementClient placement;
  private final StoreConfig config;
  private final CompletableFuture<String> processFailure;

  /** @param processFailure completes with the reason if the store must stop waiting */
  JoinClient(
      PlacementClient placement, StoreConfig config, CompletableFuture<String> processFailure) {
    this.processFailure = processFailure;
    this.placement = placement;
    this.config = config;
  }

  /**
   * Joins the cluster, or updates the addresses of a store that has joined before.
   *
   * @param self with the identity from the data directory
   * @param server the claim of the server in which the store runs
   * @param peers receives the stores that must be refused
   * @return the identity that PD confirmed, with the same incarnation
   * @throws StoreStartException if PD refuses the store, or is not reachable in time
   */
  StoreIdentity join(
      StoreIdentity identity,
      StoreDescriptor self,
      Optional<ServerMember> server,
      PeerAddressCache peers) {
    long deadline = System.nanoTime() + config.pdTimeout().toNanos();
    // PD upgrades an older cluster as soon as all stores wait here.
    placement.identify(0, self.id().value(), self.incarnation());
    repeat(deadline, placement::members);
    long cluster = placement.clusterId();
    if (identity.joined() && cluster != 0 && cluster != identity.clusterId()) {
      throw new StoreStartException("data directory " + config.dataDir()
          + " belongs to a store of cluster "
          + EnvelopeCheck.hex(identity.clusterId()) + ", but the placement driver at " + config.pd()
          + " serves cluster " + EnvelopeCheck.hex(cluster)
          + ": set --pd to the right cluster, or use a new --data-dir");
    }
    placement.identify(
        identity.joined() ? identity.clusterId() : cluster, self.id().value(), self.incarnation());
    long startedAt = System.nanoTime();
    JoinStoreRequest.Builder request = JoinStoreRequest.newBuilder().setStore(Wire.store(self));
    server.ifPresent(request::setServer);
    JoinStoreResponse response;
    try {
      response = repeat(
          deadline,
          () -> placement.joinStore(request
              .setWaitedMs(Duration.ofNanos(System.nanoTime() - startedAt).toMillis())
              .build()));
    } catch (StoreStartException e) {
      throw isRetired(identity)
          ? new StoreStartException(
              String.valueOf(e.getMessage()), self.id().value(), e.notAdmitted())
          : e;
    }
    peers.learn(response.getGivenUpList());
    StoreIdentity joined =
        identity.joined(response.getClusterId(), new StoreId(response.getStoreId()));
    placement.identify(joined.clusterId(), joined.store().value(), joined.incarnation());
    return joined;
  }

  /**
   * Returns whether PD lists the store as retired by draining. A store that was given up may hold
   * the only copy of some data.
   */
  private boolean isRetired(StoreIdentity identity) {
    placement.identify(identity.clusterId(), 0, 0);
    return identity.joined()
        && placement.listStores().exceptionally(failure -> List.of()).join().stream()
            .map(status -> Wire.store(status.getStore()))
            .anyMatch(store -> store.id().equals(identity.store())
                && store.incarnation() == identity.incarnation()
                && store.state() == StoreDescriptor.State.RETIRED
                && !GivenUp.isGivenUp(store));
  }

  /**
   * Registers a running store that PD does not know. Never blocks. If it fails, PD's next refusal
   * triggers the next attempt.
   */
  static void announce(PlacementClient placement, StoreDescriptor self) {
    Futures.onComplete(placement.joinStore(self), (response, failure) -> {
      if (failure == null) {
        LOG.info("store registered with PD again: store={}", self.id());
      } else {
        LOG.warn(
            "registering the store with PD failed: store={} cause={}",
            self.id(),
            failure.getMessage());
      }
    });
  }

  interface Query<T> {
    CompletableFuture<T> request();
  }

  /** Sends a further request of the start, with the same retries. */
  <T> T repeat(Query<T> query) {
    return repeat(System.nanoTime() + config.pdTimeout().toNanos(), query);
  }

  private <T> T repeat(long deadline, Query<T> query) {
    int attempts = 0;
    while (true) {
      try {
        return query.request().join();
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof PlacementException failure)) {
          throw e;
        }
        if (processFailure.isDone()) {
          throw new StoreStartException(processFailure.join());
        }
        if (FINAL.contains(failure.code())) {
          throw new StoreStartException(
              "the placement driver at " + config.pd() + " rejected this store: "
                  + failure.getMessage(),
              0,
              failure.notAdmitted());
        }
        if (System.nanoTime() - deadline >= 0) {
          throw new StoreStartException("no placement driver was available within "
              + config.pdTimeout().toSeconds() + " s (" + failure.getMessage()
              + "): start it, or check --pd " + config.pd());
        }
        if (attempts++ % ATTEMPTS_PER_LOG == 0) {
          LOG.info(
              "waiting for the placement driver: address={} cause={}",
              config.pd(),
              failure.getMessage());
        }
        long pause = BACKOFF.delayMillis(attempts, ThreadLocalRandom.current().nextDouble());
        new CompletableFuture<Void>()
            .completeOnTimeout(null, pause, TimeUnit.MILLISECONDS)
            .join();
      }
    }
  }
}
