package io.quorate.client.kv;

import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.call.ScanRanges;
import io.quorate.client.wire.Messages;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the first page of a range in either key order: from the first region that has keys in it.
 * Thread-safe.
 *
 * @param options have the revision and the limit of the page
 * @param background whether the read yields to other requests
 */
record PageScan(
    RegionClient regions, RangeOptions options, boolean background, long deadlineNanos) {
  CompletableFuture<RangeResult> first(KeyRange range) {
    return range.isEmpty()
        ? CompletableFuture.completedFuture(
            new RangeResult(options.revision(), List.of(), false, 0))
        : regions
            .planFirst(range, options.order(), deadlineNanos)
            .thenCompose(piece -> read(piece.range(), range));
  }

  private CompletableFuture<RangeResult> read(KeyRange part, KeyRange range) {
    KeyRange rest = ScanRanges.after(range, part, options.order());
    boolean last = rest.isEmpty();
    return regions
        .execute(
            new RegionOperation.RangePart(
                part,
                Messages.page(part, options).setBackground(background).build(),
                /* respectsLocks= */ true),
            deadlineNanos)
        .thenCompose(page -> page.kvs().isEmpty() && !last
            ? first(rest)
            : CompletableFuture.completedFuture(
                new RangeResult(options.revision(), page.kvs(), page.more() || !last, 0)))
        .exceptionallyCompose(
            failure -> wasSplit(failure) ? first(range) : CompletableFuture.failedFuture(failure));
  }

  private boolean wasSplit(Throwable failure) {
    return CallResults.unwrap(failure) instanceof RefusedException refused
        && refused.code() == RefusalCode.SPANS_REGIONS
        && deadlineNanos - System.nanoTime() > 0;
  }
}
