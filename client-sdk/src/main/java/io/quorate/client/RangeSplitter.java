package io.quorate.client;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Divides a range into parts with about equally many keys, without reading all keys. It halves the
 * pieces that contain a wanted border, and counts their keys. Used once.
 */
final class RangeSplitter {
  private static final int PARTS_MAX = 1_000;

  /** A border may be off by this fraction of a part. */
  private static final int PIECES_PER_PART = 16;

  private static final RangeOptions FIRST =
      RangeOptions.DEFAULT.withKeysOnly().withoutCount().withLimit(1);
  private static final RangeOptions LAST = FIRST.sortedBy(SortTarget.KEY, SortOrder.DESCENDING);

  /** @param before number of keys that precede the piece */
  private record Piece(KeyRange range, long before, long count) {}

  private final Snapshot snapshot;
  private final int parts;
  private final long total;

  private RangeSplitter(Snapshot snapshot, int parts, long total) {
    this.snapshot = snapshot;
    this.parts = parts;
    this.total = total;
  }

  static CompletableFuture<List<KeyRange>> split(Snapshot snapshot, KeyRange range, int parts) {
    if (parts < 1 || parts > PARTS_MAX) {
      throw new IllegalArgumentException(
          "the number of parts must be from 1 to " + PARTS_MAX + ": " + parts);
    }
    return snapshot
        .count(range)
        .thenCompose(total -> total < 2
            ? CompletableFuture.completedFuture(List.of(range))
            : new RangeSplitter(snapshot, (int) Math.min(parts, total), total).of(range));
  }

  private CompletableFuture<List<KeyRange>> of(KeyRange range) {
    return divide(new Piece(range, 0, total)).thenApply(pieces -> join(pieces, range));
  }

  private long partOf(long index) {
    return index * parts / total;
  }

  private CompletableFuture<List<Piece>> divide(Piece piece) {
    if (piece.count() <= total / parts / PIECES_PER_PART
        || partOf(piece.before()) == partOf(piece.before() + piece.count() - 1)) {
      return CompletableFuture.completedFuture(List.of(piece));
    }
    return key(piece, FIRST)
        .thenCombine(key(piece, LAST), RangeSplitter::middle)
        .thenCompose(middle -> divideAt(piece, middle));
  }

  private CompletableFuture<List<Piece>> divideAt(Piece piece, Bytes middle) {
    KeyRange lower = KeyRange.of(piece.range().start(), middle);
    KeyRange upper = KeyRange.of(middle, piece.range().end());
    return snapshot
        .count(lower)
        .thenCompose(count -> divide(new Piece(lower, piece.before(), count))
            .thenCombine(
                divide(new Piece(upper, piece.before() + count, piece.count() - count)),
                (left, right) -> Stream.concat(left.stream(), right.stream()).toList()));
  }

  private CompletableFuture<Bytes> key(Piece piece, RangeOptions end) {
    return snapshot
        .range(piece.range(), end)
        .thenApply(found -> found.kvs().get(0).key());
  }

  /** Returns a key above the first one, and not above the last one. */
  private static Bytes middle(Bytes first, Bytes last) {
    int common = Arrays.mismatch(first.unsafeArray(), last.unsafeArray());
    byte[] middle = Arrays.copyOf(last.unsafeArray(), common + 1);
    int low = common < first.length() ? Byte.toUnsignedInt(first.unsafeArray()[common]) : -1;
    middle[common] = (byte) ((low + Byte.toUnsignedInt(middle[common]) + 1) / 2);
    return Bytes.wrap(middle);
  }

  private List<KeyRange> join(List<Piece> pieces, KeyRange whole) {
    List<KeyRange> ranges = new ArrayList<>();
    Bytes start = whole.start();
    long part = 0;
    for (Piece piece : pieces) {
      if (partOf(piece.before()) > part) {
        ranges.add(KeyRange.of(start, piece.range().start()));
        start = piece.range().start();
        part = partOf(piece.before());
      }
    }
    ranges.add(KeyRange.of(start, whole.end()));
    return List.copyOf(ranges);
  }
}
