package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.Priority;
import io.quorate.client.call.ScanRanges;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a range page by page in ascending or descending key order, all pages at one revision, over
 * any number of regions. Holds one page at a time. Not thread-safe: request the next page only
 * after the previous one has arrived.
 */
@Api
public final class PageReader {
  private final KvClient client;
  private Operation.Page next;
  private boolean done;

  PageReader(KvClient client, KeyRange range, RangeOptions options) {
    this.client = client;
    this.next = new Operation.Page(range, options);
    this.done = range.isEmpty();
  }

  /**
   * Returns the next page, which is never empty, or an empty result after the last page.
   *
   * @return fails with {@link QuorateException}; the same page can then be requested again
   */
  public CompletableFuture<Optional<RangeResult>> next() {
    return next(RequestOptions.DEFAULT);
  }

  /**
   * Same as {@link #next()}, with a priority.
   *
   * @hidden
   */
  public CompletableFuture<Optional<RangeResult>> next(Priority priority) {
    return next(RequestOptions.DEFAULT.withPriority(priority));
  }

  /** Same as {@link #next()}, but the future may complete on an I/O thread. */
  CompletableFuture<Optional<RangeResult>> nextDirect() {
    return next(RequestOptions.INLINE);
  }

  private CompletableFuture<Optional<RangeResult>> next(RequestOptions options) {
    return done
        ? CompletableFuture.completedFuture(Optional.empty())
        : CallResults.map(client.execute(next, options), this::advance);
  }

  private Optional<RangeResult> advance(RangeResult page) {
    List<KeyValue> kvs = page.kvs();
    long limit = next.options().limit();
    RangeOptions options = next.options().at(page.revision());
    done = kvs.isEmpty() || !page.more() || kvs.size() == limit;
    next = done
        ? new Operation.Page(next.range(), options)
        : new Operation.Page(
            ScanRanges.after(next.range(), kvs.get(kvs.size() - 1).key(), options.order()),
            options.withLimit(Math.max(0, limit - kvs.size())));
    return kvs.isEmpty()
        ? Optional.empty()
        : Optional.of(new RangeResult(page.revision(), kvs, !done, 0));
  }

  /** Returns the revision of all pages; 0 before the first page, unless the options name one. */
  public long revision() {
    return next.options().revision();
  }
}
