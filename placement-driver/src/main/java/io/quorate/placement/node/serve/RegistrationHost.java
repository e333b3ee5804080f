package io.quorate.placement.node.serve;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.registry.AddressClaim;
import io.quorate.proto.PlacementError;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers stores. A new store can take over the address of a lost one in several steps
 * ({@link AddressClaim}). Thread-safe; never blocks.
 */
final class RegistrationHost {
  private static final Logger LOG = LoggerFactory.getLogger(RegistrationHost.class);

  /** Two addresses may belong to two other stores, and each is released in at most three steps. */
  private static final int STEPS_MAX = 8;

  private final PlacementGroup group;

  RegistrationHost(PlacementGroup group) {
    this.group = group;
  }

  /**
   * Registers the store and returns its id.
   *
   * @param waited how long ago the store sent its first join request
   */
  void register(
      StoreDescriptor store, Duration waited, Consumer<PlacementError> refuse, LongConsumer done) {
    Optional<StoreDescriptor> twin = AddressClaim.withSameLoopback(group.image(), store);
    if (twin.isPresent()) {
      group.propose(
          new RegisterStore(AddressClaim.atPeerAddress(twin.get())),
          error -> refuse.accept(retriable(error)),
          result -> register(AddressClaim.atPeerAddress(store), waited, refuse, done, STEPS_MAX));
    } else {
      // Servers that start together meet each other's address only in the log.
      register(
          store,
          waited,
          error -> refuse.accept(
              AddressClaim.withSameLoopback(group.image(), store).isPresent()
                  ? retriable(error)
                  : error),
          done,
          STEPS_MAX);
    }
  }

  private void register(
      StoreDescriptor store,
      Duration waited,
      Consumer<PlacementError> refuse,
      LongConsumer done,
      int steps) {
    Optional<List<StoreStatus>> reported = group.registry().stores();
    if (reported.isEmpty()) {
      refuse.accept(group.notLeader());
      return;
    }
    AddressClaim claim = store.id().equals(StoreId.NONE)
        ? AddressClaim.judge(
            group.image(),
            store,
            heartbeatState(reported.get()),
            waited,
            group.registry().disconnectedAfter())
        : reported.get().stream()
            .filter(status -> status.getStore().getStoreId() == store.id().value())
            .findFirst()
            .map(status -> AddressClaim.judgeMove(store, status, waited))
            .orElseGet(AddressClaim.Free::new);
    switch (claim) {
      case AddressClaim.Taken taken ->
        refuse.accept(PlacementErrors.of(PlacementError.Code.INVALID, taken.message()));
      case AddressClaim.Undecided undecided ->
        refuse.accept(PlacementErrors.of(PlacementError.Code.BUSY, undecided.message()));
      case AddressClaim.Release release -> {
        LOG.info(
            "a new store takes over the address of a silent store: store={} address={}",
            release.from(),
            release.next());
        if (steps == 0) {
          refuse.accept(PlacementErrors.of(
              PlacementError.Code.BUSY,
              "the owner of the address changed during the registration; retry"));
          return;
        }
        group.propose(
            release.next(),
            error -> refuse.accept(retriable(error)),
            proposalResult -> register(store, waited, refuse, done, steps - 1));
      }
      default ->
        group.propose(new RegisterStore(store), refuse, proposalResult -> {
          if (proposalResult instanceof ProposalResult.Given given) {
            done.accept(given.value());
          }
        });
    }
  }

  /**
   * Returns the error for the new store if a step was rejected. The old store has changed in the
   * meantime, so a retry may succeed.
   */
  private static PlacementError retriable(PlacementError error) {
    return switch (error.getCode()) {
      case STALE, INVALID, UNKNOWN_STORE ->
        error.toBuilder().setCode(PlacementError.Code.BUSY).build();
      default -> error;
    };
  }

  private static Function<StoreId, AddressClaim.Contact> heartbeatState(List<StoreStatus> stores) {
    Map<StoreId, AddressClaim.Contact> byId = new HashMap<>();
    stores.forEach(status -> byId.put(
        new StoreId(status.getStore().getStoreId()),
        new AddressClaim.Contact(status.hasStats(), Duration.ofMillis(status.getSilenceMs()))));
    // Treat a store that was registered after the list was created as just seen.
    return id -> byId.getOrDefault(id, new AddressClaim.Contact(false, Duration.ZERO));
  }
}
