package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PageReader;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RevisionFilter;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The waiters of one queue. Other keys under its prefix, such as data or the waiters of a longer
 * name, do not count. Immutable.
 *
 * @param range contains all waiters
 * @param prefixes prefixes that the id of a waiter follows directly
 * @param readWrite whether they wait for a read-write lock
 */
/*
 * The id of a waiter has its lease and a number, or only the lease, as in etcd's locks. The read-write lock "a" has the
 * same prefixes as the locks "a/r" and "a/w". So the waiters of these two kinds mark their ids, by inverting a bit of the
 * lease. A waiter without a mark counts for both kinds.
 */
record Waiters(KeyRange range, List<Bytes> prefixes, boolean readWrite) {
  private static final long READ_WRITE_MARK = 1;
  private static final long OTHER_MARK = 2;
  private static final int LEASE_DIGITS = 16;

  /** Returns the waiters of a lock, a semaphore or an election. */
  static Waiters under(Bytes prefix) {
    return new Waiters(KeyRange.prefix(prefix), List.of(prefix), /* readWrite= */ false);
  }

  /** Returns the key of a waiter, see {@link WaiterIds}. */
  Bytes key(Bytes prefix, long lease, long number) {
    String text = prefix.toUtf8();
    long otherMark = text.endsWith("/r/") || text.endsWith("/w/") ? OTHER_MARK : 0;
    return prefix.concat(KeyNames.id(lease ^ (readWrite ? READ_WRITE_MARK : otherMark), number));
  }

  boolean contains(KeyValue kv) {
    Bytes key = kv.key();
    return kv.lease() != 0
        && prefixes.stream()
            .anyMatch(prefix -> key.startsWith(prefix)
                && isId(key.slice(prefix.length(), key.length()), kv.lease()));
  }

  private boolean isId(Bytes id, long lease) {
    if (!KeyNames.isId(id)) {
      return id.toUtf8().equals(Long.toString(lease, 16));
    }
    long mark = HexFormat.fromHexDigitsToLong(id.toUtf8(), 0, LEASE_DIGITS) ^ lease;
    return mark != (readWrite ? OTHER_MARK : READ_WRITE_MARK);
  }

  /** Reads the last waiters that were created before a revision, the latest first. */
  CompletableFuture<RangeResult> lastBefore(KvClient client, long revision, int most) {
    return read(client, SortOrder.DESCENDING, new RevisionFilter(0, 0, 0, revision - 1), most);
  }

  /** Reads the first waiter. */
  CompletableFuture<RangeResult> first(KvClient client) {
    return read(client, SortOrder.ASCENDING, RevisionFilter.NONE, 1);
  }

  private CompletableFuture<RangeResult> read(
      KvClient client, SortOrder order, RevisionFilter filter, int most) {
    RangeOptions options = RangeOptions.DEFAULT
        .filtered(filter)
        .sortedBy(SortTarget.CREATE, order)
        .withLimit(most)
        .withoutCount();
    return client
        .range(range, options)
        .thenCompose(page -> page.kvs().stream().allMatch(this::contains)
            ? CompletableFuture.completedFuture(page)
            : collect(client, allKeys(client, filter, page.revision()), options, List.of()));
  }

  /** Omits the values, since keys that are no waiters can have large ones. */
  private PageReader allKeys(KvClient client, RevisionFilter filter, long revision) {
    return client.pages(
        range,
        RangeOptions.DEFAULT
            .filtered(filter)
            .at(revision)
            .withBelowCompacted()
            .withKeysOnly()
            .withoutCount());
  }

  /** Selects the waiters in one pass. A sorted page would cost the store one pass each. */
  private CompletableFuture<RangeResult> collect(
      KvClient client, PageReader pages, RangeOptions wanted, List<KeyValue> found) {
    return pages.next().thenCompose(page -> {
      if (page.isEmpty()) {
        return withValues(client, pages.revision(), found);
      }
      List<KeyValue> best = Stream.concat(found.stream(), page.get().kvs().stream())
          .filter(this::contains)
          .sorted(wanted.comparator())
          .limit(wanted.limit())
          .toList();
      return collect(client, pages, wanted, best);
    });
  }

  private static CompletableFuture<RangeResult> withValues(
      KvClient client, long revision, List<KeyValue> keys) {
    RangeOptions at = RangeOptions.DEFAULT.at(revision).withBelowCompacted();
    List<CompletableFuture<RangeResult>> reads =
        keys.stream().map(kv -> client.range(KeyRange.single(kv.key()), at)).toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> new RangeResult(
            revision, reads.stream().map(read -> read.join().kvs().get(0)).toList(), false, 0));
  }
}
