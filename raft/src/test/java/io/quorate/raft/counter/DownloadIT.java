package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.Snapshots;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disturbs a learner in the middle of its snapshot. */
class DownloadIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final GroupId GROUP = new GroupId(1);
  private static final List<Long> VOTERS = List.of(1L, 2L, 3L);
  private static final long LEARNER = 4;

  @TempDir
  Path directory;

  private final Map<Long, ChunkedJournal> journals = new HashMap<>();
  private final CompletableFuture<Void> proceed = new CompletableFuture<>();
  private CounterCluster cluster;
  private long sender;

  @BeforeEach
  void beginADownload() {
    cluster = new CounterCluster(directory, 4, UnaryOperator.identity());
    VOTERS.forEach(store -> cluster.store(store).seed(CounterCluster.seedOf(1, VOTERS)));
    for (long store = 1; store <= LEARNER; store++) {
      cluster
          .store(store)
          .start(
              GROUP,
              CounterCluster.replica(store, 1),
              journal(store),
              Snapshots.ranges(journal(store)));
    }
    cluster.store(1).log(1).campaign();
    sender = cluster.leader(1).id();
    ReplicatedLog<Long> log = cluster.store(sender).log(1);
    Random random = new Random(1);
    // More than the buffers of a connection take.
    for (int i = 0; i < 48; i++) {
      byte[] entry = new byte[256 << 10];
      random.nextBytes(entry);
      log.propose(entry, log.leadership().term()).join();
    }
    CompletableFuture<Void> begun = new CompletableFuture<>();
    journal(LEARNER).afterChunk = stored -> {
      if (stored == 2) {
        begun.complete(null);
        proceed.join();
      }
    };
    log.change(new MembershipChange(
            MembershipChange.Kind.ADD_LEARNER, CounterCluster.replica(LEARNER, 1)))
        .join();
    await().atMost(TIMEOUT).until(begun::isDone);
  }

  @AfterEach
  void close() {
    proceed.complete(null);
    cluster.close();
  }

  @Test
  void continuesAfterANewLeaderAndABrokenConnection() {
    transferLeadership();
    cluster.partition().breakDownloads();
    proceed.complete(null);

    awaitLearner();

    assertThat(journal(LEARNER).downloads).hasValue(1);
    assertThat(journal(sender).continued).hasValue(1);
  }

  @Test
  void beginsAgainWithTheNewLeaderIfTheSenderHasDied() {
    transferLeadership();
    cluster.kill(sender);
    cluster.partition().breakDownloads();
    proceed.complete(null);

    awaitLearner();

    assertThat(journal(LEARNER).downloads).hasValue(2);
  }

  @Test
  void endsWithItsReplicaDuringAGap() {
    int before = journal(LEARNER).abandoned.get();
    cluster.store(sender).isolate();
    cluster.partition().breakDownloads();
    proceed.complete(null);

    cluster.store(LEARNER).host().stop(GROUP);

    assertThat(journal(LEARNER).abandoned).hasValueGreaterThan(before);
    assertThat(journal(LEARNER).entries()).isEmpty();
  }

  private void transferLeadership() {
    long next = sender % 3 + 1;
    await()
        .atMost(TIMEOUT)
        .until(() -> journal(next).appliedIndex() == journal(sender).appliedIndex());
    cluster
        .store(sender)
        .log(1)
        .transferLeadership(CounterCluster.replica(next, 1))
        .join();
    await()
        .atMost(TIMEOUT)
        .until(() -> cluster
            .store(LEARNER)
            .log(1)
            .leadership()
            .leader()
            .filter(leader -> leader.store() != sender)
            .isPresent());
    cluster.add(1, "after the snapshot", 1);
  }

  private void awaitLearner() {
    await()
        .atMost(TIMEOUT)
        .until(() ->
            journal(LEARNER).entries().equals(journal(cluster.leader(1).id()).entries()));
  }

  private ChunkedJournal journal(long store) {
    return journals.computeIfAbsent(store, any -> new ChunkedJournal());
  }
}
