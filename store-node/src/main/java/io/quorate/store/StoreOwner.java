package io.quorate.store;

import io.quorate.api.Internal;
import io.quorate.client.placement.PlacementClient;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreStats;
import io.quorate.raft.transport.PeerAddresses;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The server in which a store runs. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public interface StoreOwner {
  /** The owner of a store that is a process of its own. */
  StoreOwner NONE = new StoreOwner() {
    @Override
    public Optional<ServerMember> claim(StoreIdentity store) {
      return Optional.empty();
    }

    @Override
    public CompletableFuture<Long> register(PlacementClient placement, StoreIdentity store) {
      return CompletableFuture.completedFuture(store.store().value());
    }

    @Override
    public List<ServerMember> knownMembers() {
      return List.of();
    }
  };

  /** Returns what PD must admit before it registers the store. */
  Optional<ServerMember> claim(StoreIdentity store);

  /**
   * Returns the id of the process in etcd's API. Called when the store has joined, and before it
   * serves.
   */
  CompletableFuture<Long> register(PlacementClient placement, StoreIdentity store);

  /**
   * Returns the members of etcd's API as PD has last reported them; empty if they are not known.
   */
  List<ServerMember> knownMembers();

  /** Adds what the server knows of itself to a heartbeat of its store. */
  default void addTo(StoreStats.Builder stats) {}

  /** Called with each heartbeat response while the server is to start or stop its PD. */
  default void onPlacementChange() {}

  /** See {@link PeerAddresses#restoreEpoch}. */
  default OptionalLong restoreEpoch() {
    return OptionalLong.empty();
  }

  /** Returns the plan of the last restore of all volumes; it is empty if there was none. */
  default RestorePlan restorePlan() {
    return RestorePlan.getDefaultInstance();
  }
}
