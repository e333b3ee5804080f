package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A write whose entry takes longer than its attempts is logged once. */
class SlowWriteTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int ATTEMPT_MILLIS = 1_500;

  @TempDir
  Path directory;

  private static Request.Builder attempt(LoneRegion region, int number) {
    return region
        .request("")
        .setRequestId(number)
        .setTimeoutMs(ATTEMPT_MILLIS)
        .setSequence(7)
        .setNewestKnown(0)
        .setRepeated(number > 1);
  }

  private static void put(LoneRegion region, int attempt, String value) {
    region.handle(attempt(region, attempt)
        .setPut(PutRequest.newBuilder()
            .setKey(KEY.toByteString())
            .setValue(ByteString.copyFromUtf8(value))));
  }

  private static void timeOut(LoneRegion region) {
    region.nanos += TimeUnit.MILLISECONDS.toNanos(ATTEMPT_MILLIS);
    region.host.tick();
    assertThat(region.responses)
        .singleElement()
        .matches(response -> response.getRegionError().hasIndeterminate());
    region.responses.clear();
  }

  @Test
  void retriesTakeTheResultOfTheProposedAttempt() {
    try (LoneRegion region = new LoneRegion(directory)) {
      for (int attempt = 1; attempt < 10; attempt++) {
        put(region, attempt, "value");
        timeOut(region);
      }
      put(region, 10, "value");
      region.log.commit();

      assertThat(region.log.proposed()).containsExactly(1);
      assertThat(region.responses)
          .singleElement()
          .matches(response -> response.hasPut()
              && response.getRequestId() == 10
              && response.getRevision() == region.host.lastRevision());
    }
  }

  @Test
  void anotherWriteWithTheSameIdempotencyKeyDoesNotJoin() {
    try (LoneRegion region = new LoneRegion(directory)) {
      put(region, 1, "value");
      put(region, 2, "other");

      assertThat(region.log.proposed()).containsExactly(1, 1);
    }
  }

  /** Only the retry's own entry leaves a record that stops a delayed attempt. */
  @Test
  void theRetryOfAnAttemptThatChangedNothingIsLogged() {
    try (LoneRegion region = new LoneRegion(directory)) {
      DeleteRangeRequest missing = DeleteRangeRequest.newBuilder()
          .setRange(Wire.range(KeyRange.prefix(KEY)))
          .build();
      region.handle(attempt(region, 1).setDeleteRange(missing));
      timeOut(region);
      region.handle(attempt(region, 2).setDeleteRange(missing));
      assertThat(region.log.proposed()).hasSize(1);

      region.log.commit();
      assertThat(region.responses).isEmpty();
      region.log.commit();
      assertThat(region.responses).singleElement().matches(Response::hasDeleteRange);
    }
  }
}
