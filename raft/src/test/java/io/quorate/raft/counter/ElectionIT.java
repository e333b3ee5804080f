package io.quorate.raft.counter;

import static io.quorate.raft.counter.CounterCluster.replica;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import io.quorate.raft.GroupId;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.MembershipChange.Kind;
import io.quorate.raft.storage.LostLogStore;
import io.quorate.raft.storage.PeerIds;
import io.quorate.raft.storage.SharedLogStorage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.WriteBatch;

/** Replicas that missed changes or lost their data vote whenever that is safe, and only then. */
class ElectionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final GroupId GROUP = new GroupId(1);
  private static final List<Long> VOTERS = List.of(1L, 2L, 3L);
  private static final PeerIds PEERS = new PeerIds(CounterCluster.CLUSTER);

  @TempDir
  Path directory;

  private CounterCluster cluster(int size) {
    return new CounterCluster(
        directory,
        size,
        config -> config.withTimeouts(
            Duration.ofMillis(600), Duration.ofMillis(200), Duration.ofMillis(100)));
  }

  /** The state machine is of the kind that PD uses. */
  @Test
  void voterThatMissedAMoveElectsTheNewMember() {
    try (CounterCluster cluster = cluster(4)) {
      cluster.create(1, VOTERS);
      cluster.add(1, "n", 1);
      cluster.stop(3);
      cluster.store(4).start(GROUP, replica(4, 1));
      change(cluster, Kind.ADD_LEARNER, 4);
      change(cluster, Kind.PROMOTE, 4);
      change(cluster, Kind.REMOVE, 1);
      cluster.stop(1);
      cluster.add(1, "n", 1);
      cluster.kill(2);

      cluster.restart(3, List.of(1L));

      await().atMost(TIMEOUT).until(() -> cluster.store(3).counters(1).value("n") == 2);
      assertThat(cluster.add(1, "n", 1)).isEqualTo(3);
    }
  }

  /** The leader on store 2 has failed after it sent the end of the change only to store 1. */
  @Test
  void leavingVoterHelpsToEndAJointConfiguration() {
    try (CounterCluster cluster = cluster(4)) {
      LogEntry joint = configuration(2, List.of(2L, 3L, 4L));
      joint.setOldPeers(peers(VOTERS));
      cluster.stop(2);
      startWith(cluster.store(1), List.of(joint, configuration(3, List.of(2L, 3L, 4L))));
      startWith(cluster.store(3), List.of(joint));
      startWith(cluster.store(4), List.of(joint));

      assertThat(cluster.add(1, "n", 1)).isEqualTo(1);
    }
  }

  @Test
  void leavingVoterAloneHasTheLastEntriesOfAJointChange() {
    try (CounterCluster cluster = cluster(4)) {
      LogEntry joint = configuration(2, List.of(2L, 3L, 4L));
      joint.setOldPeers(peers(VOTERS));
      LogEntry between = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
      between.setId(new LogId(3, 1));
      cluster.stop(2);
      startWith(cluster.store(1), List.of(joint, between, configuration(4, List.of(2L, 3L, 4L))));
      startWith(cluster.store(3), List.of(joint));
      startWith(cluster.store(4), List.of(joint));

      assertThat(cluster.add(1, "n", 1)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatLostEntriesElectsOnlyACandidateThatHasThem(boolean refilledWithOlderState) {
    try (CounterCluster cluster = cluster(3)) {
      new LostLogStore(cluster.store(2).database()).enable();
      commitOnFirstTwoAndEmptyTheSecond(cluster);
      if (refilledWithOlderState) {
        cluster.store(2).seed(CounterCluster.seedOf(1, VOTERS));
      }
      cluster.store(3).start(GROUP, replica(3, 1));
      cluster.store(2).start(GROUP, replica(2, 1)).campaign();

      awaitProblem(cluster.store(2), "refused the candidate " + replica(3, 1) + ": its log ends");
      assertThat(cluster.leaderNow(1)).isEmpty();

      cluster.stop(3);
      cluster.restart(1, List.of(1L));
      assertThat(cluster.add(1, "n", 1)).isEqualTo(2);
    }
  }

  @Test
  void emptyReplicaOfAnEarlierReleaseAbstains() {
    try (CounterCluster cluster = cluster(3)) {
      commitOnFirstTwoAndEmptyTheSecond(cluster);
      cluster.store(3).start(GROUP, replica(3, 1));
      cluster.store(2).start(GROUP, replica(2, 1));

      awaitProblem(cluster.store(2), "refuses all candidates: it has no data");
      await().during(Duration.ofSeconds(2)).until(() -> cluster.leaderNow(1).isEmpty());
    }
  }

  /** Leaves store 1 stopped, and the replicas of the other two not running. */
  private static void commitOnFirstTwoAndEmptyTheSecond(CounterCluster cluster) {
    VOTERS.forEach(store -> cluster.store(store).seed(CounterCluster.seedOf(1, VOTERS)));
    cluster.store(2).start(GROUP, replica(2, 1));
    cluster.store(1).start(GROUP, replica(1, 1)).campaign();
    cluster.add(1, "n", 1);
    cluster.stop(1);
    cluster.stop(2);
    CounterStore second = cluster.open(2);
    try (WriteBatch batch = new WriteBatch()) {
      second.host().empty(batch, GROUP);
      second.database().write(batch);
    }
  }

  private static void awaitProblem(CounterStore store, String start) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(
                store.host().recovery().voteState(GROUP).orElseThrow().problem())
            .startsWith(start));
  }

  private static void change(CounterCluster cluster, Kind kind, long store) {
    await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
      cluster
          .leader(1)
          .log(1)
          .change(new MembershipChange(kind, replica(store, 1)))
          .join();
      return true;
    });
  }

  private static void startWith(CounterStore store, List<LogEntry> entries) {
    store.seed(CounterCluster.seedOf(1, VOTERS));
    SharedLogStorage log = new SharedLogStorage(store.database(), GROUP, PEERS);
    LogStorageOptions options = new LogStorageOptions();
    options.setConfigurationManager(new ConfigurationManager());
    log.init(options);
    assertThat(log.appendEntries(entries)).isEqualTo(entries.size());
    log.shutdown();
    store.start(GROUP, replica(store.id(), 1));
  }

  private static LogEntry configuration(long index, List<Long> voters) {
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(index, 1));
    entry.setPeers(peers(voters));
    return entry;
  }

  private static List<PeerId> peers(List<Long> stores) {
    return stores.stream().map(store -> PEERS.toPeer(replica(store, 1))).toList();
  }
}
