package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import io.quorate.raft.LogException;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.WriteDelay;
import io.quorate.raft.storage.StalledSyncs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group commits while the log of one of its replicas waits for the disk. */
class SlowDiskIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String NAME = "n".repeat(4 << 10);

  /** Entries with this name that just exceed the memory for log entries. */
  private static final int ENTRIES = 24;

  /** More entries than a learner may lack at its promotion. */
  private static final int FAR_BEHIND = 18;

  @TempDir
  Path directory;

  private CounterCluster cluster;

  @BeforeEach
  void start() {
    cluster = new CounterCluster(
        directory, 4, config -> config.withMaxEntryBytes(8 << 10).withMemory(256 << 10));
    cluster.create(1, List.of(1L, 2L, 3L));
    cluster.add(1, "first", 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void leaderRefusesProposalsWhenTheyFillItsMemory() {
    CounterStore leader = cluster.leader(1);
    ReplicatedLog<Long> log = leader.log(1);
    StalledSyncs stalled = new StalledSyncs(leader.database());
    try (stalled) {
      assertThatThrownBy(() -> {
            for (int i = 0; i < ENTRIES; i++) {
              log.propose(Counters.add(NAME, 1), log.leadership().term())
                  .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
          })
          .cause()
          .isInstanceOfSatisfying(
              LogException.class,
              busy -> assertThat(busy.kind()).isEqualTo(LogException.Kind.BUSY));
      assertThat(log.proposalDelay()).hasValue(WriteDelay.LEADER_DISK);
    }

    await().atMost(TIMEOUT).until(() -> !log.shouldDelayProposals());
    assertThat(cluster.add(1, NAME, 1)).isEqualTo(ENTRIES);
  }

  @Test
  void proposalsWaitForALearnerUntilItHasCaughtUp() {
    ReplicaId learner = CounterCluster.replica(4, 1);
    CounterStore fourth = cluster.store(4);
    fourth.start(new GroupId(1), learner);
    ReplicatedLog<Long> log = cluster.leader(1).log(1);
    log.change(new MembershipChange(MembershipChange.Kind.ADD_LEARNER, learner)).join();
    await().atMost(TIMEOUT).until(() -> fourth.counters(1).value("first") == 1);

    StalledSyncs stalled = new StalledSyncs(fourth.database());
    try (stalled) {
      await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> {
        // Short entries let the learner fall behind within its send window. Only long ones exceed
        // the rate that proposals always keep.
        if (cluster.add(1, "n", 1) > FAR_BEHIND) {
          cluster.add(1, NAME, 1);
        }
        return log.shouldDelayProposals();
      });
    }

    await().atMost(TIMEOUT).until(() -> !log.shouldDelayProposals());
    assertThat(log.change(new MembershipChange(MembershipChange.Kind.PROMOTE, learner)))
        .succeedsWithin(TIMEOUT);
  }
}
