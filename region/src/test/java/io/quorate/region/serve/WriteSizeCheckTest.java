package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Wire;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteSizeCheckTest {
  private static final int KEYS = 100;

  private LoneRegion region;

  @BeforeEach
  void fill(@TempDir Path directory) {
    region = new LoneRegion(directory);
    for (int i = 0; i < KEYS; i++) {
      region.put("key" + i);
      region.log.commit();
    }
  }

  @AfterEach
  void close() {
    region.close();
  }

  private Request.Builder deletion(DeleteRangeRequest.Builder options) {
    return region.request("").setDeleteRange(options.setRange(Wire.range(KeyRange.ALL)));
  }

  private Response send(Request.Builder request) {
    region.responses.clear();
    region.handle(request);
    if (region.responses.isEmpty()) {
      region.log.commit();
    }
    return region.responses.get(0);
  }

  @Test
  void aDeletionMayHaveExactlyMaxKeys() {
    Response refused = send(deletion(DeleteRangeRequest.newBuilder().setMaxKeys(KEYS - 1)));
    Response done = send(deletion(DeleteRangeRequest.newBuilder().setMaxKeys(KEYS)));

    assertThat(refused.getRefusal().getTooLarge()).isTrue();
    assertThat(done.getDeleteRange().getDeleted()).isEqualTo(KEYS);
  }

  @Test
  void aResultIsMeasuredOnlyUpToTheLimitOfItsSender() {
    Request.Builder request = deletion(DeleteRangeRequest.newBuilder().setPrevious(true));

    Response refused = send(request.setMaxResultBytes(1_000));
    Response done = send(request.setMaxResultBytes(1_000_000));

    assertThat(refused.getRefusal().getMessage()).containsPattern("needs at least 1\\d{3} bytes");
    assertThat(done.getDeleteRange().getPreviousCount()).isEqualTo(KEYS);
  }
}
