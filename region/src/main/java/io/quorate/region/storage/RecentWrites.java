package io.quorate.region.storage;

import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Remembers which keys the last writes of a replica have changed, to find outdated hints. Apply
 * thread only.
 */
final class RecentWrites {
  private static final int MAX_WRITES = 4;
  private static final int MAX_KEYS = 1_024;

  /** @param index of the write's last entry */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Write(long index, int[] sortedHashes) {}

  private final List<Write> writes = new ArrayList<>(0);
  private int keys;

  /** All changes by later entries are known. */
  private long since;

  RecentWrites(long startedIndex) {
    since = startedIndex;
  }

  /** Called when any key may have changed up to this index. */
  void reset(long index) {
    writes.clear();
    keys = 0;
    since = index;
  }

  void add(long index, Collection<Bytes> written) {
    int[] hashes = new int[written.size()];
    int next = 0;
    for (Bytes key : written) {
      hashes[next++] = key.hashCode();
    }
    Arrays.sort(hashes);
    writes.add(new Write(index, hashes));
    keys += hashes.length;
    while (writes.size() > MAX_WRITES || keys > MAX_KEYS) {
      Write oldest = writes.remove(0);
      keys -= oldest.sortedHashes().length;
      since = oldest.index();
    }
  }

  /** Returns whether it is certain that no stored entry after the index has written the key. */
  boolean isUnchanged(Bytes key, long index) {
    for (int i = writes.size() - 1; i >= 0 && writes.get(i).index() > index; i--) {
      if (Arrays.binarySearch(writes.get(i).sortedHashes(), key.hashCode()) >= 0) {
        return false;
      }
    }
    return index >= since;
  }
}
