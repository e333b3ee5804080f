package io.quorate.placement.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberDisk;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.SpaceConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three PD members whose disks are as full as the test says. */
class MemberDiskIT {
  private static final long GB = 1L << 30;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  Path directory;

  private final Map<Path, Long> available = new ConcurrentHashMap<>();
  private final List<PlacementNode> members = new ArrayList<>();

  private Optional<PlacementNode> leader() {
    return members.stream().filter(PlacementNode::isLeading).findFirst();
  }

  private void fill(long member) {
    available.put(Path.of("pd" + member), 0L);
  }

  private List<MemberDisk> disks() {
    PlacementNode leader = leader().orElseThrow();
    try (PlacementCaller caller =
        new PlacementCaller(leader.address(), leader.image().clusterId())) {
      ListStoresResponse stores = caller
          .calls()
          .listStores(
              ListStoresRequest.newBuilder().setEnvelope(caller.envelope()).build());
      return stores.getMemberDisksList();
    }
  }

  @Test
  void leaderWithFullDiskTransfersToAMemberWithSpace() throws Exception {
    SpaceConfig space = SpaceConfig.defaults()
        .withReader(
            data -> new DiskSpace(100 * GB, available.getOrDefault(data.getFileName(), 50 * GB)));
    try {
      for (PlacementConfig config : ThreeMembers.in(directory)) {
        members.add(PlacementNode.start(config.withSpace(space), new SimpleMeterRegistry()));
      }
      await().atMost(TIMEOUT).until(() -> leader().isPresent());
      long first = leader().orElseThrow().memberId();
      long second = first % 3 + 1;
      long third = second % 3 + 1;
      fill(second);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(disks())
              .hasSize(3)
              .allSatisfy(
                  disk -> assertThat(disk.getFull()).isEqualTo(disk.getMemberId() == second)));

      fill(first);
      await()
          .atMost(TIMEOUT)
          .until(() -> leader().filter(leader -> leader.memberId() == third).isPresent());

      fill(third);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> assertThat(disks())
              .hasSize(3)
              .allSatisfy(disk -> assertThat(disk.getFull()).isTrue()));
      assertThat(leader().orElseThrow().memberId()).as("nobody has room").isEqualTo(third);
    } finally {
      members.forEach(PlacementNode::close);
    }
  }
}
