package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.Response;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowLeaderDiskTest {
  @TempDir
  Path directory;

  @Test
  void writeWaitsInTheQueueUntilTheDiskHasCaughtUp() {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.log.diskBehind = true;
      region.put("k");
      region.alarms.remove(0).run();
      assertThat(region.log.proposed()).isEmpty();
      assertThat(region.responses).isEmpty();

      region.log.diskBehind = false;
      region.alarms.remove(0).run();
      region.log.commit();

      assertThat(region.responses).singleElement().matches(Response::hasPut);
    }
  }
}
