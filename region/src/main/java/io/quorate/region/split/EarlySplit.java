package io.quorate.region.split;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import io.quorate.region.storage.KeySizeHistogram;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether a busy region is split below its limits, to give work to a store that has no
 * region to lead. Small data stay in one region, where transactions and watches cost less. Not
 * thread-safe.
 *
 * @hidden
 */
@Internal
public final class EarlySplit {
  private static final int LOAD_DIVISOR = 20;
  private static final int SIZE_DIVISOR = 2;

  private final SplitLimits limits;
  private final LoadHistory load = new LoadHistory();
  private final SizeHistory size = new SizeHistory();

  public EarlySplit(SplitLimits usual) {
    this.limits = usual.divided(SIZE_DIVISOR, LOAD_DIVISOR);
  }

  /** Returns whether a live store must stay without a leader, although it may have one. */
  public static boolean hasTooFewRegions(List<StoreStatus> live) {
    long regions =
        live.stream().mapToLong(store -> store.getStats().getLeaderCount()).sum();
    return regions
        < live.stream()
            .filter(store -> store.getStore().getState() == StoreState.UP)
            .count();
  }

  /**
   * Adds the load since the last check. Returns a key that divides it, if the region has been busy
   * for long enough.
   */
  public Optional<Bytes> addLoad(KeyRange region, LoadSample.Window window, double seconds) {
    return load.look(region, window, seconds, limits);
  }

  /**
   * Returns whether the region has enough live data. After true, the caller splits it and drops
   * this object.
   *
   * @param measure scans the region; called only if the data may have grown enough
   */
  public boolean isLarge(long storedBytes, long keys, Supplier<KeySizeHistogram> measure) {
    if (!size.isDue(storedBytes, keys, limits)) {
      return false;
    }
    KeySizeHistogram live = measure.get();
    size.measured(live, storedBytes);
    return live.bytes() >= limits.bytes() || live.keys() >= limits.keys();
  }
}
