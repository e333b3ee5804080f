package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.ControlCodec;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads that were admitted before a split of their region, while their ReadIndex completes after
 * it.
 */
class ReadAcrossSplitTest {
  private static final Bytes SPLIT_KEY = Bytes.utf8("m");

  @TempDir
  Path directory;

  @Test
  void getOfAKeyMovedByASplitIsRefused() {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.get("cut off");
      region.get("stays");
      assertThat(region.responses).isEmpty();
      assertThat(region.log.waiting()).isPositive();
      region.log.apply(ControlCodec.encode(new Split(
          region.host.descriptor().epoch(),
          List.of(new Split.NewRegion(SPLIT_KEY, new RegionId(2), List.of(21L))))));
      assertThat(region.host.descriptor().range().start()).isEqualTo(SPLIT_KEY);
      while (region.log.waiting() > 0) {
        region.log.endBarrier();
      }

      // The new region may already have written the key, which only its leader knows.
      assertThat(region.responses).hasSize(2);
      assertThat(region.responses.get(0).getRegionError().hasEpochMismatch()).isTrue();
      assertThat(region.responses.get(1).hasGet()).isTrue();
    }
  }
}
