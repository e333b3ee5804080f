package io.quorate.region.serve.watch;

import io.quorate.concurrent.Futures;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.watch.WatchRegistration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes new watches to their regions. A new watch first waits for the oracle's current state: only
 * this state includes every compaction acknowledged before the watch was requested, on whichever
 * store. A resumed watch was checked when it started. Thread-safe; never blocks.
 *
 * @param regions finds a region of this store
 */
public record WatchRouter(Oracle oracle, Function<RegionId, Optional<WatchAdmission>> regions)
    implements Consumer<WatchRegistration> {
  @Override
  public void accept(WatchRegistration ticket) {
    if (ticket.spec().resumed()) {
      enter(ticket);
      return;
    }
    Futures.onComplete(oracle.current(), (state, failure) -> {
      if (failure == null) {
        enter(ticket);
      } else {
        ticket.reject(new RegionError.Unavailable(
            "the compacted revision is unknown: " + failure.getMessage()));
      }
    });
  }

  /** Returns the router for a namespace, to which the regions of all others are missing. */
  public WatchRouter in(int namespace) {
    return new WatchRouter(
        oracle.in(namespace), id -> regions.apply(id).filter(region -> region.serves(namespace)));
  }

  private void enter(WatchRegistration ticket) {
    regions
        .apply(ticket.region())
        .ifPresentOrElse(
            region -> region.submit(ticket),
            () -> ticket.reject(new RegionError.RegionNotFound(
                ticket.region(), "region " + ticket.region() + " is not on this store")));
  }
}
