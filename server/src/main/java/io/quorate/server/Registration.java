package io.quorate.server;

import io.quorate.client.placement.MembersClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.model.NotAdmitted;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.GivenOptions;
import io.quorate.proto.RestorePlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.StoreStats;
import io.quorate.store.StoreIdentity;
import io.quorate.store.StoreOwner;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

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

  private final ServerStart start;
  private final GivenOptions options;
  private volatile long nextGenerationNanos = System.nanoTime();

  private volatile BooleanSupplier unreachable = () -> false;
  private volatile Runnable refreshSoon = () -> {};

  /** @param options the settings of the cluster that the server was given */
  Registration(ServerStart start, Map<String, String> options) {
    this.options = GivenOptions.newBuilder().putAllValues(options).build();
    this.start = start;
  }

  @Override
  public Optional<ServerMember> claim(StoreIdentity starting) {
    start.onStore(starting);
    return Optional.of(start.claim());
  }

  /** Precedes the first replica, so that PD knows a learner by then. */
  @Override
  public CompletableFuture<Long> register(PlacementClient placement, StoreIdentity joined) {
    start.onStore(joined);
    start.onAdmitted();
    return placement
        .group()
        .servers()
        .change(ChangeServerRequest.newBuilder().setRegister(start.claim()))
        .thenApply(response -> {
          NotAdmitted.in(response).ifPresent(cause -> {
            throw new PlacementException(cause);
          });
          return response.hasMember()
              ? response.getMember().getMemberId()
              : joined.store().value();
        });
  }

  void reportReachability(BooleanSupplier isUnreachable) {
    unreachable = isUnreachable;
  }

  @Override
  public void addTo(StoreStats.Builder stats) {
    stats.setUnreachable(stats.getUnreachable() || unreachable.getAsBoolean());
  }

  /** @param wake begins the next {@link #refresh} at once */
  void refreshWith(Runnable wake) {
    refreshSoon = wake;
  }

  @Override
  public void onPlacementChange() {
    refreshSoon.run();
  }

  /** Reports the current claim. The response has no member if PD cannot record it yet. */
  CompletableFuture<ChangeServerResponse> refresh(MembersClient group) {
    return group
        .servers()
        .change(ChangeServerRequest.newBuilder().setRefresh(start.claim()).setOptions(options));
  }

  /**
   * Stores a response to {@link #refresh}. Blocks on disk I/O.
   *
   * @return whether there is a new generation to report
   */
  boolean store(ChangeServerResponse response) {
    boolean advanced = start.store(response, System.nanoTime() - nextGenerationNanos >= 0);
    if (advanced) {
      nextGenerationNanos = System.nanoTime()
          + TimeUnit.SECONDS.toNanos(Math.max(GENERATION_SECONDS, knownMembers().size()));
    }
    return advanced;
  }

  @Override
  public List<ServerMember> knownMembers() {
    return start.records().getServersList().stream()
        .filter(ServerMembers::isMember)
        .toList();
  }

  @Override
  public OptionalLong restoreEpoch() {
    return start.restoreEpoch();
  }

  @Override
  public RestorePlan restorePlan() {
    return start.plan();
  }
}
