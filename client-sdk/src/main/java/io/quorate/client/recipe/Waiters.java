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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The waiters of one queue. Other keys under its prefix, such as data or the waiters of a longer
 * name, do not count. Immutable.
 *
 * @param range contains all waiters
 * @param prefixes prefixes that the id of a waiter follows directly
 */
record Waiters(KeyRange range, List<Bytes> prefixes) {
  /**
   * The lease and a random number, see {@link WaiterIds}; or only the lease, as in etcd's locks.
   */
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}|-?[0-9a-f]{1,16}");

  static Waiters under(Bytes prefix) {
    return new Waiters(KeyRange.prefix(prefix), List.of(prefix));
  }

  boolean contains(KeyValue kv) {
    Bytes key = kv.key();
    return kv.lease() != 0
        && prefixes.stream()
            .anyMatch(prefix -> KeyRange.prefix(prefix).contains(key)
                && isId(key.slice(prefix.length(), key.length()).toUtf8(), kv.lease()));
  }

  private static boolean isId(String id, long lease) {
    return ID.matcher(id).matches() && (id.indexOf('-') > 0 || id.equals(Long.toString(lease, 16)));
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
