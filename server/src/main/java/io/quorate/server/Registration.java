package io.quorate.server;

import io.quorate.client.placement.MembersClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Records this server as a member of etcd's API. Below the feature level for that, it is a member
 * with the id of its store, and keeps this id later. Thread-safe.
 */
final class Registration {
  private final ServerMember attributes;
  private final ServerDirectory directory;
  private volatile StoreId store = StoreId.NONE;

  /** @param attributes name and URLs */
  Registration(ServerMember attributes, ServerDirectory directory) {
    this.attributes = attributes;
    this.directory = directory;
  }

  /**
   * Returns the member id. Called before the store serves, so that PD knows a learner before it
   * gives it a replica.
   */
  CompletableFuture<Long> register(PlacementClient placement, StoreId joined) {
    store = joined;
    return placement
        .group()
        .servers()
        .change(ChangeServerRequest.newBuilder().setRegister(self()))
        .thenApply(
            response -> response.hasMember() ? response.getMember().getMemberId() : joined.value());
  }

  /**
   * Reports the current PD member. Returns the role of the server; empty if PD cannot record it
   * yet. Blocks.
   */
  Optional<Role> refresh(MembersClient group) {
    return Optional.of(group
            .servers()
            .change(ChangeServerRequest.newBuilder().setRefresh(self()))
            .join())
        .filter(ChangeServerResponse::hasMember)
        .map(response -> response.getMember().getRole());
  }

  private ServerMember self() {
    return attributes.toBuilder()
        .setStoreId(store.value())
        .setPlacementId(directory.identity().placementId())
        .build();
  }
}
