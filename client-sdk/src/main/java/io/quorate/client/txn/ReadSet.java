package io.quorate.client.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The keys and ranges that a transaction has read. Immutable. */
final class ReadSet {
  private final Set<Bytes> keys = new HashSet<>();
  private final List<KeyRange> ranges = new ArrayList<>();

  ReadSet(Collection<KeyRange> reads) {
    for (KeyRange read : reads) {
      if (read.isSingle()) {
        keys.add(read.start());
      } else {
        ranges.add(read);
      }
    }
  }

  boolean contains(Bytes key) {
    return keys.contains(key) || ranges.stream().anyMatch(range -> range.contains(key));
  }

  boolean overlaps(KeyRange other) {
    return other.isSingle()
        ? contains(other.start())
        : keys.stream().anyMatch(other::contains) || ranges.stream().anyMatch(other::overlaps);
  }
}
