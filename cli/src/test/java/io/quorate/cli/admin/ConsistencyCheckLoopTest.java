package io.quorate.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.admin.ConsistencyCheckLoop.Results;
import io.quorate.client.placement.Located;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.proto.RegionCheck;
import io.quorate.proto.ReplicaCheck;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict of {@code region check --wait}. */
class ConsistencyCheckLoopTest {
  private static final long REPLICA = 2;

  /** Each word is the state of one follower in one report of PD. */
  @ParameterizedTest
  @CsvSource({
    "equal, true",
    "differs, false",
    "waiting, false",
    "down, false",
    "equal-down, false",
    "waiting equal, true",
    "waiting differs, false",
    "down equal, true",
    "down differs, false",
    "equal-down equal, true",
    "differs equal, false",
    "differs-down equal, false",
    "equal waiting, true"
  })
  void aRegionPassesOnlyIfEveryReplicaHasReportedTheSameData(String reports, boolean passes) {
    Located decisive = Stream.of(reports.split(" "))
        .map(ConsistencyCheckLoopTest::report)
        .reduce(ConsistencyCheckLoop::decisive)
        .orElseThrow();

    assertThat(new Results(List.of(report("equal"), decisive), Set.of()).passed())
        .isEqualTo(passes);
  }

  @Test
  void aRegionWithoutAReportFails() {
    assertThat(new Results(List.of(report("equal")), Set.of(7L)).passed()).isFalse();
  }

  private static Located report(String state) {
    RegionCheck.Builder check = RegionCheck.newBuilder().setIndex(10);
    if (state.startsWith("differs")) {
      check.addFailed(ReplicaCheck.getDefaultInstance());
    } else if (!state.startsWith("equal")) {
      check.addWaitingReplicas(REPLICA);
    }
    return new Located(
        new RegionDescriptor(new RegionId(1), KeyRange.ALL, new RegionEpoch(1, 1), List.of()),
        Optional.empty(),
        1,
        0,
        0,
        state.endsWith("down") ? List.of(REPLICA) : List.of(),
        List.of(),
        Optional.of(check.build()));
  }
}
