package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.WriteDelay;
import io.quorate.region.serve.call.RegionRequest;
import io.quorate.region.serve.call.StageTimes;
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
      StageTimes times = new StageTimes(0);
      Request put = region
          .request("k")
          .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();
      region.host.handle(new RegionRequest(put, "", 0, 1, times), region.responses::add);
      region.alarms.remove(0).run();
      assertThat(region.log.proposed()).isEmpty();
      assertThat(region.responses).isEmpty();

      region.log.diskBehind = false;
      region.alarms.remove(0).run();
      region.log.commit();

      assertThat(region.responses).singleElement().matches(Response::hasPut);
      assertThat(times.delays(0)).containsOnlyKeys(WriteDelay.LEADER_DISK);
      assertThat(times.delays(1_000)).as("the delay has ended").isEqualTo(times.delays(0));
    }
  }
}
