package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.LogListener;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.SettledLeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real replicas call their listeners before they append, vote and stop. */
class LogListenerIT {
  private static final long GROUP = 1;
  private static final List<Long> EVERYWHERE = List.of(1L, 2L, 3L);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  Path directory;

  /** Records what the log says at each call. */
  private static final class Recorder implements LogListener {
    private final ReplicatedLog<?> log;
    private final long term;
    final List<Boolean> settledAtAppend = new CopyOnWriteArrayList<>();
    final List<Boolean> confirmsAtChange = new CopyOnWriteArrayList<>();

    Recorder(ReplicatedLog<?> log, long term) {
      this.log = log;
      this.term = term;
    }

    @Override
    public void beforeAppend() {
      settledAtAppend.add(log.settled().isPresent());
    }

    @Override
    public void beforeTermChange() {
      confirmsAtChange.add(log.confirms(term));
    }
  }

  private static Recorder listen(ReplicatedLog<?> log, long term) {
    Recorder recorder = new Recorder(log, term);
    log.setListener(recorder);
    return recorder;
  }

  @Test
  void proposalsChangesVotesAndStopsAreReported() {
    // No election begins by itself during the test.
    try (CounterCluster cluster = new CounterCluster(
        directory,
        3,
        config -> config.withTimeouts(
            Duration.ofSeconds(30), Duration.ofMillis(500), Duration.ofMillis(100)))) {
      cluster.create(GROUP, EVERYWHERE);
      long leader = cluster.leader(GROUP).id();
      ReplicatedLog<?> log = cluster.store(leader).log(GROUP);
      SettledLeader settled =
          await().atMost(TIMEOUT).until(log::settled, Optional::isPresent).orElseThrow();
      assertThat(settled.voters()).hasSize(3);
      long successor = leader % 3 + 1;
      long third = successor % 3 + 1;
      ReplicatedLog<?> follower = cluster.store(successor).log(GROUP);
      assertThat(follower.settled()).isEmpty();
      assertThat(follower.confirms(settled.term())).isTrue();

      Recorder ofLeader = listen(log, settled.term());
      cluster.add(GROUP, "n", 1);
      assertThat(ofLeader.settledAtAppend).containsExactly(false);
      assertThat(log.change(new MembershipChange(
              MembershipChange.Kind.REMOVE, CounterCluster.replica(third, GROUP))))
          .succeedsWithin(TIMEOUT);
      assertThat(ofLeader.settledAtAppend).containsExactly(false, false);
      await()
          .atMost(TIMEOUT)
          .until(() -> log.settled().filter(now -> now.voters().size() == 2).isPresent());

      assertThat(log.transferLeadership(follower.self())).succeedsWithin(TIMEOUT);
      await().atMost(TIMEOUT).until(() -> follower.leadership().leading());
      assertThat(ofLeader.confirmsAtChange).as("its vote").containsOnly(false);

      Recorder ofSuccessor = listen(follower, Long.MAX_VALUE);
      cluster.stop(successor);
      assertThat(ofSuccessor.confirmsAtChange).as("its stop").contains(false);
    }
  }
}
