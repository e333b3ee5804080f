package io.quorate.store.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.memory.MemoryPool;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Envelope;
import io.quorate.proto.Operation;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.RangeResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.TxnRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class TouchedRangesTest {
  private static final Request DELETION = Request.newBuilder()
      .setDeleteRange(DeleteRangeRequest.newBuilder().setRange(Wire.range(KeyRange.ALL)))
      .build();
  private static final Response REFUSED = Response.newBuilder()
      .setRefusal(Refusal.newBuilder().setCode(RefusalCode.FUTURE_REVISION))
      .build();

  /** Returns "fits", "refused", or the response to a request that must not run. */
  private static Object reserve(Request request, Function<RangeRequest, Response> region) {
    CompletableFuture<Object> result = new CompletableFuture<>();
    new TouchedRanges(
            (from, read, sink) -> sink.accept(region.apply(read.getRange())),
            Envelope.getDefaultInstance(),
            request,
            new MemoryPool("ranges", 1 << 20, Duration.ZERO))
        .check(
            () -> result.complete("fits"),
            response ->
                result.complete(response.getRefusal().getTooLarge() ? "refused" : response));
    return result.getNow("no result");
  }

  private static Response count(long keys) {
    return Response.newBuilder()
        .setRange(RangeResponse.newBuilder().setCount(keys))
        .build();
  }

  @Test
  void aDeletionRunsOnlyIfItsKeysWereCountedAndFit() {
    Response timeout = Response.newBuilder()
        .setRegionError(Wire.error(new RegionError.DeadlineExceeded("late")))
        .build();

    assertThat(reserve(DELETION, range -> count(10))).isEqualTo("fits");
    assertThat(reserve(DELETION, range -> count(1_000_000))).isEqualTo("refused");
    assertThat(reserve(DELETION, range -> timeout)).isEqualTo(timeout);
    assertThat(reserve(DELETION, range -> REFUSED)).isEqualTo(REFUSED);
  }

  @Test
  void aRefusedCountLeavesTheOutcomeOfAnEarlierAttemptUnknown() {
    Response response =
        (Response) reserve(DELETION.toBuilder().setRepeated(true).build(), range -> REFUSED);

    assertThat(response.getRegionError().hasIndeterminate()).isTrue();
  }

  @Test
  void aRangeAtAnUnknownRevisionIsMeasuredAtTheNewestOne() {
    Request txn = Request.newBuilder()
        .setTxn(TxnRequest.newBuilder()
            .addFailure(Operation.newBuilder()
                .setRange(
                    RangeRequest.newBuilder().setRange(Wire.range(KeyRange.ALL)).setRevision(99))))
        .build();

    assertThat(reserve(txn, range -> range.getRevision() > 0 ? REFUSED : count(0)))
        .isEqualTo("fits");
  }
}
