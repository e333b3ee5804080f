package io.quorate.placement.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.proto.AllocateIdsRequest;
import io.quorate.proto.ListStoresRequest;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MembersRequest;
import io.quorate.raft.storage.StalledWrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three PD members, of which one loses its data or has a disk that hangs. */
class MemberDiskFaultIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Several election timeouts. */
  private static final Duration ELECTIONS = Duration.ofSeconds(3);

  @TempDir
  Path directory;

  private final Map<Long, PlacementConfig> configs = new TreeMap<>();
  private final Map<Long, PlacementNode> running = new ConcurrentHashMap<>();

  @BeforeEach
  void startAll() throws IOException {
    ThreeMembers.in(directory).forEach(config -> configs.put(config.memberId(), config));
    configs.values().forEach(this::start);
    await().atMost(TIMEOUT).until(() -> running.values().stream().allMatch(this::knowsAllVoters));
  }

  @AfterEach
  void stopAll() {
    running.values().forEach(PlacementNode::close);
  }

  @Test
  void memberWithoutItsDataDoesNotStart() throws IOException {
    stop(3);
    PlacementConfig lost = config(3);

    Files.move(lost.dataDir().resolve("db"), directory.resolve("lost-db"));
    assertRefused(lost, "is missing");

    Files.move(lost.dataDir(), directory.resolve("lost"));
    assertRefused(lost, "has voted before");
    assertRefused(lost, "has voted before");
  }

  @Test
  void memberThatStartsEmptyWhileTheOthersAreDownStopsWhenOneReturns() throws IOException {
    List.of(1L, 2L, 3L).forEach(this::stop);
    Files.move(config(3).dataDir(), directory.resolve("lost"));
    PlacementNode empty = start(config(3));

    start(config(1));

    assertThat(empty.failure()).succeedsWithin(TIMEOUT).asString().contains("--rejoin");
  }

  @Test
  void rejoiningMemberVotesOnlyAfterItHasEverythingThatItAcknowledged() throws IOException {
    stop(3);
    long acknowledged = allocateId();
    List.of(1L, 2L).forEach(this::stop);
    Files.move(config(1).dataDir(), directory.resolve("lost"));

    start(config(3));
    PlacementNode rejoining = start(config(1).withRejoin(true));
    await().during(ELECTIONS).atMost(TIMEOUT).until(() -> leader().isEmpty());
    assertThat(rejoining.trouble()).contains("does not vote");

    start(config(2));
    await().atMost(TIMEOUT).until(() -> rejoining.trouble().isEmpty());
    List.of(1L, 2L).forEach(this::stop);
    start(config(1));
    assertThat(allocateId()).isGreaterThan(acknowledged);
  }

  @Test
  void leaderWithAStalledDiskIsReplacedAndRecovers() throws Exception {
    PlacementNode stalled =
        await().atMost(TIMEOUT).until(this::leader, Optional::isPresent).orElseThrow();

    StalledWrites hang = new StalledWrites(stalled.database());
    try (hang) {
      allocateId();

      await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
        assertThat(stalled.diskStall()).contains("stalled");
        assertThat(stalled.isLeading()).isFalse();
        assertThat(disks())
            .filteredOn(MemberDisk::getStalled)
            .extracting(MemberDisk::getMemberId)
            .contains(stalled.memberId());
      });
    }

    stop(stalled.memberId() % 3 + 1);
    allocateId();
  }

  private PlacementConfig config(long member) {
    return Objects.requireNonNull(configs.get(member));
  }

  private PlacementNode start(PlacementConfig config) {
    PlacementNode node = PlacementNode.start(config, new SimpleMeterRegistry());
    running.put(config.memberId(), node);
    return node;
  }

  private void stop(long member) {
    Objects.requireNonNull(running.remove(member)).close();
  }

  private void assertRefused(PlacementConfig config, String cause) {
    assertThatThrownBy(() -> start(config))
        .isInstanceOf(PlacementStartException.class)
        .hasMessageContaining(cause)
        .hasMessageContaining("--rejoin");
  }

  private boolean knowsAllVoters(PlacementNode member) {
    try (PlacementCaller caller = new PlacementCaller(member.address(), 0)) {
      return member.image().isFounded()
          && caller
                  .calls()
                  .members(MembersRequest.newBuilder().setWithState(true).build())
                  .getState()
                  .getKnownVotersCount()
              == 2;
    }
  }

  private Optional<PlacementNode> leader() {
    return running.values().stream().filter(PlacementNode::isLeading).findFirst();
  }

  private PlacementCaller callLeader() {
    PlacementNode leader = leader().orElseThrow();
    return new PlacementCaller(leader.address(), leader.image().clusterId());
  }

  /** Commits a record, and returns the id that it has assigned. */
  private long allocateId() {
    return await().atMost(TIMEOUT).ignoreExceptions().until(this::tryAllocateId, id -> id > 0);
  }

  private long tryAllocateId() {
    try (PlacementCaller caller = callLeader()) {
      return caller
          .calls()
          .withDeadlineAfter(2, TimeUnit.SECONDS)
          .allocateIds(AllocateIdsRequest.newBuilder()
              .setEnvelope(caller.envelope())
              .setCount(1)
              .build())
          .getLast();
    }
  }

  private List<MemberDisk> disks() {
    try (PlacementCaller caller = callLeader()) {
      return caller
          .calls()
          .listStores(
              ListStoresRequest.newBuilder().setEnvelope(caller.envelope()).build())
          .getMemberDisksList();
    }
  }
}
