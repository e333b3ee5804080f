package io.quorate.region.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Response;
import io.quorate.raft.LogException;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Split;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a replica closes, every pending response and future is completed exactly once. */
class ClosedReplicaTest {
  private static final Bytes MIDDLE = Bytes.utf8("m");

  @TempDir
  Path directory;

  @Test
  void pendingRequestsCompleteOnce() {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.put("before");
      region.log.commit();
      region.responses.clear();
      region.oracle.beSilent(true);
      region.get("a get waits for its barrier");
      region.put("a put waits for its revision");
      region.range(RangeRequest.newBuilder().setSerializable(true).setRevision(2));
      region.range(RangeRequest.newBuilder());
      assertThat(region.responses).isEmpty();

      region.host.close();
      assertThat(region.responses).hasSize(4).allMatch(Response::hasRegionError);

      region.log.endBarrier();
      region.oracle.respondToAll();
      assertThat(region.responses).as("late answers are dropped").hasSize(4);
    }
  }

  @Test
  void aWriteThatWasProposedHasAnUnknownOutcome() {
    try (LoneRegion region = new LoneRegion(directory)) {
      region.put("proposed");
      assertThat(region.log.proposed()).hasSize(1);
      region.host.close();
      assertThat(region.responses).hasSize(1);
      assertThat(region.responses.get(0).getRegionError().hasIndeterminate()).isTrue();
    }
  }

  @Test
  void futuresFail() {
    try (LoneRegion region = new LoneRegion(directory)) {
      CompletableFuture<?> split = region.host.split(split(region));
      CompletableFuture<?> check = region.host.check(1);
      assertThat(split).isNotDone();
      assertThat(check).isNotDone();
      region.host.close();
      Stream.of(
              split,
              check,
              region.host.split(split(region)),
              region.host.check(1),
              region.host.merge(new MergeStep.Abort(1)),
              region.host.takeLoad(),
              region.host.transferLeadership(region.host.descriptor().peers().get(0)))
          .forEach(future -> assertThat(future)
              .isCompletedExceptionally()
              .failsWithin(Duration.ZERO)
              .withThrowableThat()
              .withCauseInstanceOf(LogException.class));
    }
  }

  @Test
  void aWriteThatArrivesAfterTheLeadershipIsTurnedAwayAtOnce() {
    try (LoneRegion region = new LoneRegion(directory)) {
      // The deletion would change nothing in the current state, so it is first treated as a read.
      region.oracle.beSilent(true);
      region.delete("key");
      region.oracle.beSilent(false);
      region.put("key");
      region.log.commit();
      region.responses.clear();
      region.host.post(() -> {
        region.oracle.respondToAll();
        region.log.endBarrier();
        region.log.stopLeading();
      });
      assertThat(region.responses).hasSize(1);
      assertThat(region.responses.get(0).getRegionError().hasNotLeader()).isTrue();
    }
  }

  private static Split split(LoneRegion region) {
    return new Split(
        region.host.descriptor().epoch(),
        List.of(new Split.NewRegion(MIDDLE, new RegionId(2), List.of(21L))));
  }
}
