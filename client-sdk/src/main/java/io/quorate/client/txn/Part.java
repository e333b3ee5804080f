package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The part of a transaction in one region, by the routes at the time of its creation.
 *
 * @param number number within the transaction; 0 before the coordinator assigns one
 * @param writes ordered by {@link KeyWrite#sub}
 * @param reads ranges that must not have changed
 * @hidden
 */
@Internal
public record Part(int number, List<KeyWrite> writes, List<KeyRange> reads) {
  /** Maximum number of ranges in the record at the primary. Part of the protocol. */
  private static final int SPANS_MAX = 1024;

  public Part {
    writes = List.copyOf(writes);
    reads = List.copyOf(reads);
  }

  public static Part of(List<KeyWrite> writes, List<KeyRange> reads) {
    return new Part(0, writes, reads);
  }

  Part numbered(int as) {
    return new Part(as, writes, reads);
  }

  /** Returns this part with some of its writes. */
  Part keeping(Predicate<KeyWrite> kept) {
    return new Part(number, writes.stream().filter(kept).toList(), reads);
  }

  /** Returns whether this part writes the key. */
  public boolean writes(Bytes key) {
    return writes.stream().anyMatch(write -> write.key().equals(key));
  }

  /** Returns any key of the part, which selects the region. */
  public Bytes key() {
    return writes.isEmpty() ? reads.get(0).start() : writes.get(0).key();
  }

  /** Returns the smallest range that contains the whole part. */
  public KeyRange span() {
    Bytes start = key();
    Bytes end = writes.isEmpty() ? reads.get(0).end() : key().next();
    for (KeyWrite write : writes) {
      start = write.key().compareTo(start) < 0 ? write.key() : start;
      Bytes after = write.keys().end();
      end = KeyRange.compareEnds(after, end) > 0 ? after : end;
    }
    for (KeyRange read : reads) {
      start = read.start().compareTo(start) < 0 ? read.start() : start;
      end = KeyRange.compareEnds(read.end(), end) > 0 ? read.end() : end;
    }
    return KeyRange.of(start, end);
  }

  /** Returns the estimated size in a message in bytes. */
  public int weight() {
    int bytes = 64;
    for (KeyWrite write : writes) {
      bytes += write.weight();
    }
    for (KeyRange read : reads) {
      bytes += 16 + read.start().length() + read.end().length();
    }
    return bytes;
  }

  /** Returns a limited number of ranges that cover all locks. */
  static List<KeyRange> spans(List<Part> parts) {
    List<KeyRange> spans = new ArrayList<>();
    int each = (parts.size() + SPANS_MAX - 1) / SPANS_MAX;
    for (int i = 0; i < parts.size(); i += each) {
      KeyRange first = parts.get(i).span();
      KeyRange last = parts.get(Math.min(i + each, parts.size()) - 1).span();
      boolean further = KeyRange.compareEnds(last.end(), first.end()) > 0;
      spans.add(KeyRange.of(first.start(), further ? last.end() : first.end()));
    }
    return spans;
  }
}
