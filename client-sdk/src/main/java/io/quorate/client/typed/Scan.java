package io.quorate.client.typed;

import io.quorate.client.KvClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.Snapshot;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.client.call.ScanRanges;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects entries of a typed view: by default all of its range, in ascending key order. Immutable.
 */
public final class Scan<K> {
  private static final int DEFAULT_PAGE_ENTRIES = 1_000;

  private final Function<Layout<K, ?>, KeyRange> keys;
  private final RangeOptions options;

  /** Null to begin with the first key. */
  private final @Nullable Position<K> position;

  /**
   * The key after which a scan begins.
   *
   * @param tokenRevision revision of the token that has named the key; 0 without a token
   */
  private record Position<K>(Function<Layout<K, ?>, Bytes> key, long tokenRevision) {}

  private Scan(
      Function<Layout<K, ?>, KeyRange> keys, RangeOptions options, @Nullable Position<K> position) {
    this.keys = keys;
    this.options = options;
    this.position = position;
  }

  private Scan(Function<Layout<K, ?>, KeyRange> keys) {
    this(keys, RangeOptions.DEFAULT.withoutCount(), null);
  }

  /** Selects all keys of the view. */
  public static <K> Scan<K> all() {
    return new Scan<>(Layout::inOrder);
  }

  /** Selects the keys from one on and before another one. */
  public static <K> Scan<K> range(K from, K to) {
    return new Scan<>(layout -> layout.range(from, to));
  }

  /** Selects the keys that start with a text or with the elements of a tuple. */
  public static <K> Scan<K> startingWith(K key) {
    return new Scan<>(layout -> layout.startingWith(key));
  }

  /**
   * Selects the tuples whose last given element begins with a text: {@code ("bucket", "photos/")}
   * selects {@code ("bucket", "photos/1.jpg")}. For other keys it is {@link #startingWith}.
   */
  public static <K> Scan<K> withPrefix(K key) {
    return new Scan<>(layout -> layout.withPrefix(key));
  }

  /** Starts with the greatest key. */
  public Scan<K> descending() {
    return new Scan<>(keys, options.sortedBy(SortTarget.KEY, SortOrder.DESCENDING), position);
  }

  /** Sets the maximum number of entries, at least 1. Without it, only a page has a limit: 1,000. */
  public Scan<K> withLimit(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("the limit must be at least 1: " + entries);
    }
    return new Scan<>(keys, options.withLimit(entries), position);
  }

  /**
   * Begins after a key in the direction of the scan. The key need not exist, nor be in the range.
   */
  public Scan<K> afterKey(K key) {
    return new Scan<>(keys, options, new Position<>(layout -> layout.key(key), 0));
  }

  /**
   * Continues after the key of a {@linkplain Page#nextToken token}. Range, direction, limit and
   * revision stay those of this scan, so the token may come from an untrusted caller. The read
   * fails with an {@link IllegalArgumentException} if the key is outside the range.
   *
   * @throws IllegalArgumentException if the text is no token
   */
  public Scan<K> after(String token) {
    PageToken decoded = PageToken.decode(token);
    return new Scan<>(keys, options, new Position<>(layout -> decoded.key(), decoded.revision()));
  }

  /**
   * Reads at the revision of the token that {@link #after} has received, so that all pages show one
   * state. The sender of the token chooses that revision, and can so read deleted entries of the
   * range.
   *
   * <p>Once the revision is compacted, the read fails with a {@link RefusedException} with the code
   * {@code COMPACTED}. It fails with an {@link IllegalArgumentException} if the revision does not
   * exist yet.
   */
  public Scan<K> atTokenRevision() {
    if (position == null || position.tokenRevision() == 0) {
      throw new IllegalStateException("call after(token) before atTokenRevision()");
    }
    return new Scan<>(keys, options.at(position.tokenRevision()), position);
  }

  /**
   * Keeps the position that {@link Page#next} has set, and drops its revision. Such a scan never
   * expires, but its page may show a later state than the preceding one.
   */
  public Scan<K> atNewestRevision() {
    return new Scan<>(keys, options.at(0), position);
  }

  TxnOp.Range read(Layout<K, ?> layout) {
    KeyRange range = keys.apply(layout);
    if (position == null) {
      return new TxnOp.Range(range, options);
    }
    Bytes key = position.key().apply(layout);
    if (position.tokenRevision() > 0 && !range.contains(key)) {
      throw PageToken.invalid("is outside the range of this scan");
    }
    KeyRange rest = ScanRanges.after(KeyRange.ALL, key, options.order());
    return new TxnOp.Range(
        range.overlaps(rest) ? range.intersect(rest) : ScanRanges.NOTHING, options);
  }

  /** Returns the read that counts the entries. */
  TxnOp.Range count(Layout<K, ?> layout) {
    return new TxnOp.Range(
        read(layout).range(), RangeOptions.DEFAULT.at(options.revision()).withCountOnly());
  }

  /** Returns the number of entries of the scan, given that of its range. */
  long limited(long count) {
    return options.limit() == 0 ? count : Math.min(count, options.limit());
  }

  /** Returns the range to delete. Ignoring a limit or a revision would delete other keys. */
  KeyRange deleted(Layout<K, ?> layout) {
    if (options.limit() > 0 || options.revision() > 0) {
      throw new IllegalArgumentException(
          "a scan with a limit or a revision cannot be deleted as a range; use deleteAll for its keys");
    }
    return read(layout).range();
  }

  /** Divides the scan into parts at one revision, in its order. Each part has the scan's limit. */
  CompletableFuture<List<Scan<K>>> split(KvClient client, Layout<K, ?> layout, int parts) {
    KeyRange range = read(layout).range();
    CompletableFuture<Snapshot> state = options.revision() > 0
        ? CompletableFuture.completedFuture(client.snapshotAt(options.revision()))
        : client.snapshot();
    return state.thenCompose(snapshot -> snapshot.split(range, parts).thenApply(ranges -> {
      List<Scan<K>> scans = new ArrayList<>();
      for (KeyRange part : ranges) {
        scans.add(
            options.order() == SortOrder.DESCENDING ? 0 : scans.size(),
            new Scan<>(any -> part, options.at(snapshot.revision()), null));
      }
      return List.copyOf(scans);
    }));
  }

  <V> TypedOperation<?, Page<K, V>> page(Layout<K, V> layout) {
    KeyRange range = read(layout).range();
    return new TypedOperation<>(
        new TxnOp.Range(
            range, options.limit() > 0 ? options : options.withLimit(DEFAULT_PAGE_ENTRIES)),
        (RangeResult found) ->
            new Page<>(layout.entries(found.kvs()), found.revision(), next(range, found)),
        this::explain);
  }

  private RuntimeException explain(RefusedException refused) {
    if (refused.code() == RefusalCode.COMPACTED && options.revision() > 0) {
      return new RefusedException(
          RefusalCode.COMPACTED,
          refused.getMessage() + ": the scan of revision " + options.revision()
              + " has expired; start again at the first page, or continue with atNewestRevision()",
          refused.compacted());
    }
    return refused.code() == RefusalCode.FUTURE_REVISION
            && position != null
            && position.tokenRevision() == options.revision()
        ? PageToken.invalid("has a revision that this cluster has not reached")
        : refused;
  }

  private Optional<Scan<K>> next(KeyRange range, RangeResult found) {
    if (!found.more()) {
      return Optional.empty();
    }
    Bytes last = found.kvs().get(found.kvs().size() - 1).key();
    KeyRange rest = ScanRanges.after(range, last, options.order());
    return Optional.of(new Scan<>(layout -> rest, options.at(found.revision()), null));
  }
}
