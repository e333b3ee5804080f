package io.quorate.client.kv;

import io.quorate.client.RefusedException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.RegionClient;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.txn.ForeignLock;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import io.quorate.proto.ScanLocksRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Lists the locks in a range, several regions at a time. Created for one request. Thread-safe. */
public record LockScan(RegionClient regions, long deadlineNanos) {
  private static final int PARALLEL_REGIONS = 16;

  /** Returns the locks in the order of the regions, at most so many. */
  public CompletableFuture<List<ForeignLock>> scan(KeyRange range, int most) {
    return regions.plan(range, deadlineNanos).thenCompose(pieces -> scan(pieces, most));
  }

  private CompletableFuture<List<ForeignLock>> scan(List<Piece> pieces, int most) {
    int count = Math.min(PARALLEL_REGIONS, pieces.size());
    CompletableFuture<List<ForeignLock>> first = CompletableFuture.completedFuture(List.of());
    for (Piece piece : pieces.subList(0, count)) {
      first =
          first.thenCombine(scanOne(piece.range(), most), (all, more) -> joined(all, more, most));
    }
    return first.thenCompose(found -> found.size() == most || count == pieces.size()
        ? CompletableFuture.completedFuture(found)
        : scan(pieces.subList(count, pieces.size()), most - found.size())
            .thenApply(rest -> joined(found, rest, most)));
  }

  private CompletableFuture<List<ForeignLock>> scanOne(KeyRange range, int most) {
    ScanLocksRequest body =
        ScanLocksRequest.newBuilder().setRange(Wire.range(range)).setLimit(most).build();
    return regions
        .execute(
            new ComposedOperation<>(
                RequestKind.SCAN_LOCKS,
                range.start(),
                range,
                /* writes= */ false,
                /* respectsLocks= */ false,
                body.getSerializedSize(),
                request -> request.setScanLocks(body),
                Response.BodyCase.SCAN_LOCKS,
                Response::getScanLocks),
            deadlineNanos)
        .thenApply(
            response -> response.getLocksList().stream().map(ForeignLock::of).toList())
        .exceptionallyCompose(
            failure -> CallResults.unwrap(failure) instanceof RefusedException refused
                    && refused.code() == RefusalCode.SPANS_REGIONS
                ? scan(range, most)
                : CompletableFuture.failedFuture(failure));
  }

  private static List<ForeignLock> joined(
      List<ForeignLock> first, List<ForeignLock> second, int most) {
    return Stream.concat(first.stream(), second.stream()).limit(most).toList();
  }
}
