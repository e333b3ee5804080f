package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.region.storage.format.Head;
import io.quorate.region.storage.format.HeadHints;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the {@link HeadHints} of a leader. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class HintReader {
  /** A longer value costs more in the log than its lookup on the followers. */
  private static final int MAX_VALUE_BYTES = 512;

  /** Entries without hints after one whose heads were mostly too long, as the next will be. */
  private static final int PAUSE_ENTRIES = 15;

  private final AtomicInteger paused = new AtomicInteger();
  private final SharedStore store;
  private final RegionStore region;
  private final RocksView versions;

  HintReader(SharedStore store, RegionStore region, RocksView versions) {
    this.store = store;
    this.region = region;
    this.versions = versions;
  }

  /** Returns whether the next entry, with this many keys to look up, should have hints. */
  public boolean isWorthReading(int keys) {
    return keys >= store.layout().hintedPuts()
        && store.database().hasVersionsInPlace()
        && region.descriptor().peers().size() > 1
        && paused.getAndUpdate(left -> Math.max(0, left - 1)) == 0;
  }

  /** Blocks on disk I/O. */
  public HeadHints read(List<Bytes> keys) {
    return region
        .beginRead(region.descriptor().range())
        .run(() -> heads(keys))
        .orElse(HeadHints.NONE);
  }

  private HeadHints heads(List<Bytes> keys) {
    // Before the heads: apply changes the state after the data and the cache.
    RegionStore.State state = region.state();
    List<Bytes> owned =
        keys.stream().filter(state.descriptor().range()::contains).toList();
    StoredVersions stored = new StoredVersions(store.cache(), versions);
    stored.prefetchKeys(owned);
    Map<Bytes, Head> heads = new HashMap<>(2 * owned.size());
    for (Bytes key : owned) {
      Head head = stored.known(key);
      if (head != null
          && head.isSufficient()
          && head.version().value().length() <= MAX_VALUE_BYTES) {
        heads.put(key, head);
      }
    }
    if (4 * heads.size() < owned.size()) {
      paused.set(PAUSE_ENTRIES);
    }
    return new HeadHints(state.position().index(), heads);
  }
}
