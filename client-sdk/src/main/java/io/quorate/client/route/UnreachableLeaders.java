package io.quorate.client.route;

import io.quorate.api.Internal;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.relay.PathSelector;
import io.quorate.client.store.StoreLink;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.model.PlacementTraffic;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds the stores that lead regions and work for others, but that this client reaches neither
 * directly nor through a relay. A store that is down is not among them: its regions elect other
 * leaders. Thread-safe.
 *
 * @hidden
 */
@Internal
public record UnreachableLeaders(PlacementClient placement, ChannelFactory channels) {
  private static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(5);

  /**
   * Starts to probe the links to PD's members. Afterwards {@link #isReroutingPlacement} is true
   * until the probes have a result.
   */
  public void suspectPlacement() {
    channels.paths().ifPresent(paths -> placementAddresses().forEach(paths::suspectIfUsed));
  }

  /** Returns whether a relay to one of PD's members may end their silence in a moment. */
  public boolean isReroutingPlacement() {
    return channels
        .paths()
        .filter(paths -> placementAddresses().anyMatch(paths::isRerouting))
        .isPresent();
  }

  private Stream<String> placementAddresses() {
    return placement.knownMembers().stream()
        .map(member ->
            channels.isPeer() ? PlacementTraffic.peerAddress(member) : member.getAddress());
  }

  /**
   * Returns the ids of these stores. Sends nothing while all connections work. Fails if PD does not
   * respond.
   */
  public CompletableFuture<List<Long>> find() {
    Optional<PathSelector> paths = channels.paths();
    if (paths.isEmpty() || paths.get().unreachable().isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    Map<String, Duration> unreachable = paths.get().unreachable();
    return placement.listStores().thenCompose(stores -> {
      List<CompletableFuture<Optional<Long>>> checks = stores.stream()
          .filter(store ->
              leadsWhileUnreachable(store, unreachable.getOrDefault(address(store), Duration.ZERO)))
          .map(store -> confirm(paths.get(), store))
          .toList();
      return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
          .thenApply(
              done -> checks.stream().flatMap(check -> check.join().stream()).toList());
    });
  }

  /**
   * Returns whether PD has received a heartbeat lately, and after the store became unreachable
   * here.
   */
  private static boolean leadsWhileUnreachable(StoreStatus store, Duration unreachableFor) {
    return store.getStats().getLeaderCount() > 0
        && !store.getStats().getStopping()
        && store.getSilenceMs()
            < Math.min(HEARTBEAT_AGE_MAX.toMillis(), unreachableFor.toMillis() / 2);
  }

  /** The store may have returned since its last probe. */
  private CompletableFuture<Optional<Long>> confirm(PathSelector paths, StoreStatus store) {
    // Its probes must go on although an unhealthy process gets no requests.
    paths.suspect(address(store));
    Envelope envelope = Wire.clientEnvelope(
        placement.clusterId(), /* clientId= */ 0, Wire.store(store.getStore()).id());
    return paths
        .responds(address(store), StoreLink.recognizing(envelope, channels.loop()))
        .thenApply(responds ->
            responds ? Optional.empty() : Optional.of(store.getStore().getStoreId()));
  }

  private String address(StoreStatus store) {
    return channels.addressOf(Wire.store(store.getStore()));
  }
}
