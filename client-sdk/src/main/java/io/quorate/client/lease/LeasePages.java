package io.quorate.client.lease;

import io.quorate.api.Internal;
import io.quorate.auth.LeaseAccess;
import io.quorate.client.lease.LeaseClient.Page;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads all leases, or the keys of one, a page at a time, for a caller that must bound its memory.
 * Each call must follow the end of the one before. Futures complete on I/O threads.
 *
 * @hidden
 */
@Internal
public final class LeasePages<T> {
  /**
   * A lease whose keys have not been read yet.
   *
   * @param status without keys
   */
  public record OfLease(LeaseStatus status, LeasePages<Bytes> keys) {}

  private final LeaseCalls calls;
  private final Function<KeyRange, LeaseCalls.LeaseCall<Page<T>>> request;
  private final Deque<KeyRange> unread;

  LeasePages(
      LeaseCalls calls,
      List<KeyRange> ranges,
      Function<KeyRange, LeaseCalls.LeaseCall<Page<T>>> request) {
    this.calls = calls;
    this.request = request;
    this.unread = new ArrayDeque<>(ranges);
  }

  /** Returns the pages of all leases, in unsigned order of their ids. */
  public static LeasePages<ListedLease> ofAll(LeaseClient client) {
    return new LeasePages<>(client.calls(), List.of(LeaseKeys.ALL), client::listPage);
  }

  /** Looks a lease up. Its pages have all its keys, whatever prefix the client has. */
  public static CompletableFuture<OfLease> ofLease(LeaseClient client, long id) {
    return client
        .lookUp(id)
        .thenApply(found -> new OfLease(
            LeaseClient.status(id, found, List.of()),
            new LeasePages<>(
                client.calls(),
                found.getRangesList().stream().map(Wire::range).toList(),
                part -> client.keyPage(id, part))));
  }

  /**
   * Returns the search for the checks of permissions. Its futures complete on the client's callback
   * threads.
   */
  public static LeaseAccess.KeyFinder keyFinder(LeaseClient client) {
    return client::hasKeyWithin;
  }

  public boolean hasNext() {
    return !unread.isEmpty();
  }

  /** Reads the next page, which may be empty. Each page has the timeout of one request. */
  public CompletableFuture<List<T>> next() {
    return read(unread.remove(), System.nanoTime() + calls.timeout().toNanos());
  }

  /** Reads until a page is not empty, and returns whether there was one. */
  CompletableFuture<Boolean> hasAny() {
    return hasNext()
        ? next()
            .thenCompose(
                page -> page.isEmpty() ? hasAny() : CompletableFuture.completedFuture(true))
        : CompletableFuture.completedFuture(false);
  }

  /** Reads the remaining pages into one list. */
  CompletableFuture<List<T>> readAll(long deadline) {
    return readInto(new ArrayList<>(), deadline);
  }

  private CompletableFuture<List<T>> readInto(List<T> all, long deadline) {
    if (!hasNext()) {
      return CompletableFuture.completedFuture(all);
    }
    return read(unread.remove(), deadline).thenCompose(page -> {
      all.addAll(page);
      return readInto(all, deadline);
    });
  }

  private CompletableFuture<List<T>> read(KeyRange range, long deadline) {
    Duration left = Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    return calls.parts(range, left).thenCompose(parts -> {
      for (int i = parts.size() - 1; i > 0; i--) {
        unread.push(parts.get(i));
      }
      KeyRange first = parts.get(0);
      return calls
          .call(request.apply(first), left)
          .thenApply(page -> {
            if (!page.next().isEmpty()) {
              unread.push(KeyRange.of(page.next(), first.end()));
            }
            return page.items();
          })
          .exceptionallyCompose(failure -> LeaseClient.code(failure) == RefusalCode.SPANS_REGIONS
                  && deadline - System.nanoTime() > 0
              ? read(first, deadline)
              : CompletableFuture.failedFuture(failure));
    });
  }
}
