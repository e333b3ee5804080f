package io.quorate.server;

import io.quorate.client.placement.MembersClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMembership;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreOwner;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps PD's record of this server, and the server's copy of all records. Below the feature level
 * for records, the server is a member with the id of its store, and keeps this id later.
 * Thread-safe.
 */
final class Registration implements StoreOwner {
  /**
   * A copy of the directory is recognized once it is this old. Large clusters take a second for
   * each server.
   */
  private static final long GENERATION_SECONDS = 10;

  private final ServerMember attributes;
  private final ServerDirectory directory;
  private final RestoredVolume volume;
  private final LongSupplier placementIncarnation;
  private final SecureRandom nonces = new SecureRandom();
  private volatile Optional<StoreIdentity> store;
  private volatile long nextGenerationNanos = System.nanoTime();

  /**
   * @param attributes name, URLs, token and entry
   * @param store as its directory has it
   * @param placementIncarnation returns 0 while no PD member runs
   */
  Registration(
      ServerMember attributes,
      ServerDirectory directory,
      RestoredVolume volume,
      Optional<StoreIdentity> store,
      LongSupplier placementIncarnation) {
    this.attributes = attributes;
    this.directory = directory;
    this.volume = volume;
    this.store = store;
    this.placementIncarnation = placementIncarnation;
  }

  /** Returns 0 before the store has joined. */
  long clusterId() {
    return store
        .map(StoreIdentity::clusterId)
        .filter(id -> id != 0)
        .orElse(directory.membership().getClusterId());
  }

  /** Returns what this server is, as far as its directories and its options say. */
  ServerMember claim() {
    ServerIdentity identity = directory.identity();
    ServerMembership membership = directory.membership();
    ServerMember.Builder claim = attributes.toBuilder()
        .setIncarnation(identity.incarnation())
        .setGeneration(membership.getGeneration())
        .setGenerationNonce(membership.getGenerationNonce())
        .setPlacementId(identity.placementId())
        .setPlacementIncarnation(placementIncarnation.getAsLong());
    store.ifPresent(
        known -> claim.setStoreId(known.store().value()).setStoreIncarnation(known.incarnation()));
    return claim.build();
  }

  @Override
  public Optional<ServerMember> claim(StoreIdentity starting) {
    store = Optional.of(starting);
    return Optional.of(claim());
  }

  /** Precedes the first replica, so that PD knows a learner by then. */
  @Override
  public CompletableFuture<Long> register(PlacementClient placement, StoreIdentity joined) {
    store = Optional.of(joined);
    volume.onStoreJoined();
    return placement
        .group()
        .servers()
        .change(ChangeServerRequest.newBuilder().setRegister(claim()))
        .thenApply(response -> {
          if (!response.getNotAdmitted().isEmpty()) {
            throw new PlacementException(PlacementError.Code.INVALID, response.getNotAdmitted());
          }
          return response.hasMember()
              ? response.getMember().getMemberId()
              : joined.store().value();
        });
  }

  /** Reports the current claim. The response has no member if PD cannot record it yet. */
  CompletableFuture<ChangeServerResponse> refresh(MembersClient group) {
    return group.servers().change(ChangeServerRequest.newBuilder().setRefresh(claim()));
  }

  /**
   * Stores the records of a response to {@link #refresh}, and the next generation if it is due. A
   * refused directory gets no further generation, so it never catches up with its original. Blocks
   * on disk I/O.
   *
   * @return whether there is a new generation to report
   */
  boolean store(ChangeServerResponse response) {
    if (!response.hasTable() || response.getRefusal() != ChangeServerResponse.Refusal.NONE) {
      return false;
    }
    ServerMembership.Builder next =
        directory.membership().toBuilder().setClusterId(clusterId()).setTable(response.getTable());
    boolean due = response.hasMember()
        && response.getMember().getGeneration() == next.getGeneration()
        && System.nanoTime() - nextGenerationNanos >= 0;
    if (due) {
      next.setGeneration(next.getGeneration() + 1).setGenerationNonce(nonces.nextLong());
      nextGenerationNanos = System.nanoTime()
          + TimeUnit.SECONDS.toNanos(Math.max(GENERATION_SECONDS, knownMembers().size()));
    }
    directory.write(next.build());
    return due;
  }

  @Override
  public List<ServerMember> knownMembers() {
    return directory.membership().getTable().getServersList().stream()
        .filter(server -> server.getRole() != ServerMember.Role.REPLACED
            && server.getRole() != ServerMember.Role.REMOVED)
        .toList();
  }

  @Override
  public RestorePlan restorePlan() {
    return volume.plan();
  }
}
