package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.Reservation;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.GetRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.mailbox.BatchEnd;
import io.quorate.region.serve.call.RegionRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A batch of large reads may take longer than their timeout. Some must still be served, or their
 * retries would fail in the same way.
 */
class ReadBurstTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int VALUE_BYTES = 1_000_000;

  private final List<Response> sent = new ArrayList<>();
  private LoneRegion region;

  @BeforeEach
  void fill(@TempDir Path directory) {
    region = new LoneRegion(directory);
    region.handle(region
        .request("")
        .setPut(PutRequest.newBuilder()
            .setKey(KEY.toByteString())
            .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))));
    region.log.commit();
  }

  @AfterEach
  void close() {
    region.close();
  }

  static Stream<Request> reads() {
    return Stream.of(
        Request.newBuilder()
            .setGet(GetRequest.newBuilder().setKey(KEY.toByteString()))
            .build(),
        Request.newBuilder()
            .setRange(RangeRequest.newBuilder().setRange(Wire.range(KeyRange.single(KEY))))
            .build());
  }

  /** Sends the read twice, with memory for one response. */
  private void readTwice(Request read, BiConsumer<Response, Reservation> sink) {
    MemoryPool pool = new MemoryPool("responses", VALUE_BYTES * 3 / 2, Duration.ofMinutes(1));
    for (int i = 0; i < 2; i++) {
      Reservation memory = new Reservation(pool);
      region.host.handle(
          new RegionRequest(region.request("").mergeFrom(read).build(), "", 0, 1, null, memory),
          response -> sink.accept(response, memory));
      region.log.endBarrier();
    }
  }

  @ParameterizedTest
  @MethodSource("reads")
  void responsesLeaveDuringABatchThatLacksMemory(Request read) {
    BatchEnd.after(() -> {
      readTwice(read, (response, memory) -> BatchEnd.run(() -> sent.add(response)));

      assertThat(sent)
          .singleElement()
          .matches(response -> response.getSerializedSize() > VALUE_BYTES);
    });
  }

  @ParameterizedTest
  @MethodSource("reads")
  void aReadDoesNotStartAfterItsDeadline(Request read) {
    List<Reservation> held = new ArrayList<>();
    readTwice(read, (response, memory) -> {
      sent.add(response);
      held.add(memory);
    });

    region.nanos += Duration.ofSeconds(61).toNanos();
    held.get(0).close();

    assertThat(sent)
        .extracting(response -> response.getRegionError().hasDeadlineExceeded())
        .containsExactly(false, true);
  }
}
