package io.quorate.region.watch;

import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.WatchResponse;
import io.quorate.region.command.Refusal;
import java.util.function.Function;

/** Builds the final response of a watch. Pure. */
final class WatchCancelResponses {
  private WatchCancelResponses() {}

  /** The client has cancelled the watch. */
  static WatchResponse cancelled(WatchSpec watcher) {
    return to(watcher).setCancelled(true).build();
  }

  /** The watch can continue elsewhere, or here later. */
  static WatchResponse moved(WatchSpec watcher, RegionError where) {
    RegionError own = where instanceof RegionError.EpochMismatch mismatch
        ? new RegionError.EpochMismatch(
            mismatch.current().stream()
                .filter(region -> region.range().overlaps(watcher.range()))
                .toList(),
            mismatch.message())
        : where;
    return moved(watcher, Wire.error(own));
  }

  static WatchResponse moved(WatchSpec watcher, io.quorate.proto.RegionError where) {
    return to(watcher).setMoved(where).build();
  }

  /** The same for many watches. Their responses share one copy of the error. */
  static Function<WatchSpec, WatchResponse> allMoved(RegionError where) {
    io.quorate.proto.RegionError shared = Wire.error(where);
    return watcher -> to(watcher).setMoved(shared).build();
  }

  /** The next changes are already removed. Names the least revision that is still available. */
  static WatchResponse compacted(WatchSpec watcher, long least) {
    Refusal why = Refusal.compacted(least);
    return to(watcher)
        .setRefused(io.quorate.proto.Refusal.newBuilder()
            .setCode(why.code())
            .setMessage(why.message())
            .setCompacted(least))
        .build();
  }

  private static WatchResponse.Builder to(WatchSpec watcher) {
    return WatchResponse.newBuilder().setWatchId(watcher.id());
  }
}
